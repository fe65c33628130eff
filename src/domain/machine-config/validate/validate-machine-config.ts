/** Validates a config for a Talos version, like `talosctl validate --mode metal`. */
import { DomainError, type Violation } from '../../shared/errors';
import {
  describeDocument,
  identityOf,
  isV1Alpha1,
  parseConfigDocuments,
  type ConfigMap,
} from '../config-document';
import { checkShape } from './check-shape';
import { checkConflicts } from './config-conflicts';
import { checkTogether, checkV1Alpha1 } from './config-rules';
import type { Finding } from './finding';
import { checkValues } from './config-value-rules';
import { checkDocumentValues } from './document-value-rules';
import { FIRST_CONTRACT_WITH_GAPS, kindSince, shapeAt } from '../schema/document-fields';
import { talosContract, type TalosContract } from '../../versions/talos-contract';

/** The types of newer fields are checked only on template sync, so that they never block a stored cluster. */
const LAST_ENFORCED: TalosContract = FIRST_CONTRACT_WITH_GAPS - 1;

/** Lists a machine config's errors. Their paths are dotted, and start with the document kind except in v1alpha1. */
export function validateMachineConfig(yaml: string, talosVersion: string): Violation[] {
  try {
    return validateDocuments(parseConfigDocuments(yaml), talosVersion);
  } catch (error) {
    if (error instanceof DomainError) {
      return [{ path: '', code: error.code, reason: error.message, remedy: 'Correct the YAML.' }];
    }
    throw error;
  }
}

export function validateDocuments(documents: readonly ConfigMap[], talosVersion: string): Finding[] {
  const contract = talosContract(talosVersion);
  const kinds = documents.map((d) => identityOf(d).kind);
  return [
    ...documents.flatMap((d) => checkDocument(d, contract, kinds)),
    ...checkDoubles(documents),
    ...checkPresence(documents),
    ...checkTogether(documents),
    ...checkConflicts(documents),
  ];
}

function checkDocument(document: ConfigMap, contract: TalosContract, kinds: readonly string[]): Finding[] {
  if (isV1Alpha1(document)) {
    return [
      ...checkShape(document, shapeAt('', []), [], { isComplete: true, upTo: LAST_ENFORCED }),
      ...checkV1Alpha1(document, kinds),
      ...checkValues(document, contract),
    ];
  }
  const { apiVersion, kind } = identityOf(document);
  const since = kindSince(kind) ?? (maybeLater(kind, contract) ? contract : undefined);
  if (apiVersion === 'v1alpha1' && since !== undefined && since <= contract) {
    return checkFieldsOf(document, kind, contract);
  }
  const reason =
    since === undefined || apiVersion !== 'v1alpha1' ? 'unknown document kind' : `needs Talos 1.${since}`;
  return [{ path: kind, code: 'CONFIG_KIND_UNKNOWN', reason, remedy: 'Remove the document.' }];
}

const maybeLater = (kind: string, contract: TalosContract): boolean =>
  contract >= FIRST_CONTRACT_WITH_GAPS && kind.endsWith('Config');

function checkFieldsOf(document: ConfigMap, kind: string, contract: TalosContract): Finding[] {
  const shape = shapeAt(kind, []);
  if (shape?.kind !== 'fields' || shape.since > LAST_ENFORCED) {
    return [];
  }
  const isComplete = contract < FIRST_CONTRACT_WITH_GAPS;
  return [
    ...checkShape(document, shape, [kind], { isComplete, anyCase: true, upTo: LAST_ENFORCED }),
    ...checkDocumentValues(document, kind, shape, isComplete),
  ];
}

function checkDoubles(documents: readonly ConfigMap[]): Finding[] {
  const names = documents.map((d) => describeDocument(identityOf(d)));
  return [...new Set(names.filter((name, i) => names.indexOf(name) !== i))].map((name) => ({
    path: name,
    code: 'CONFIG_DOCUMENT_DUPLICATE',
    reason: 'duplicate document',
    remedy: 'Keep one.',
  }));
}

function checkPresence(documents: readonly ConfigMap[]): Finding[] {
  return documents.some(isV1Alpha1)
    ? []
    : [
        {
          path: '',
          code: 'CONFIG_FIELD_MISSING',
          reason: 'the v1alpha1 document is missing',
          remedy: 'Add machine and cluster.',
        },
      ];
}
