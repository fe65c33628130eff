/**
 * Config rules checked only on template sync. The reconciler skips them, so a new rule never blocks a stored cluster.
 */
import { identityOf, isV1Alpha1, valueAt, type ConfigMap } from '../config-document';
import { REFUSED_ON_WORKERS } from '../control-plane-settings';
import { FIRST_CONTRACT_WITH_GAPS, shapeAt } from '../schema/document-fields';
import { talosContract } from '../../versions/talos-contract';
import { BREAKING_RULES } from './breaking-rules';
import { checkApiServerDocuments } from './check-api-server-documents';
import { checkFieldVersions } from './check-field-versions';
import { checkShape } from './check-shape';
import type { Finding } from './finding';
import { DOCUMENT_RULES } from './document-rules';
import { compileRules, type RuleContext } from './field-rule';
import { FLAG_RULES } from './flag-rules';
import { INTERFACE_RULES } from './interface-rules';
import { TALOS_FLAG_RULES } from './talos-flag-rules';
import { V1ALPHA1_RULES } from './v1alpha1-rules';

/** Checks the fields against the table of each minor version. `validateDocuments` checks the types of older fields. */
function checkFields({ document, contract }: RuleContext): Finding[] {
  const { kind } = identityOf(document);
  const shape = shapeAt(kind, []);
  const path = kind === '' ? [] : [kind];
  // A kind that is too new is reported as such, and not field by field.
  if (shape === undefined || shape.since > contract) {
    return [];
  }
  return contract < FIRST_CONTRACT_WITH_GAPS
    ? checkFieldVersions(document, shape, path, contract)
    : checkShape(document, shape, path, { isComplete: false, upTo: contract });
}

function checkRole({ document, main }: RuleContext): Finding[] {
  const { kind } = identityOf(document);
  const remedy = 'Move it to a patch of the ControlPlane document.';
  return valueAt(main, 'machine.type') === 'worker' && REFUSED_ON_WORKERS.includes(kind)
    ? [
        {
          path: kind,
          code: 'CONFIG_VALUE_INVALID',
          reason: 'is allowed only on control-plane machines',
          remedy,
        },
      ]
    : [];
}

const CHECKS = [
  checkFields,
  checkRole,
  compileRules([...V1ALPHA1_RULES, ...INTERFACE_RULES, ...DOCUMENT_RULES, ...FLAG_RULES]),
  compileRules([...BREAKING_RULES, ...TALOS_FLAG_RULES], 'CONFIG_BREAKS_CLUSTER'),
];

export function admitDocuments(documents: readonly ConfigMap[], talosVersion: string): Finding[] {
  const shared = { main: documents.find(isV1Alpha1) ?? {}, contract: talosContract(talosVersion) };
  return [
    ...documents.flatMap((document) => CHECKS.flatMap((check) => check({ ...shared, document }))),
    ...(valueAt(shared.main, 'machine.type') === 'worker' ? [] : checkApiServerDocuments(documents)),
  ];
}
