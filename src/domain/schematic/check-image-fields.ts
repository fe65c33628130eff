/** Checks a template's `systemExtensions` and `kernelArgs` against the Image Factory. */
import { isManaged, type ClusterSpec } from '../clusters/cluster-spec';
import type { Violation, CheckVerdict } from '../shared/errors';
import { suggestKey } from '../yaml/suggest-key';
import { newNameOf } from './former-names';

interface ImageField {
  readonly path: string;
  readonly extensions: readonly string[];
}

const NONE: CheckVerdict = { violations: [], warnings: [] };

/** Lists the non-empty `systemExtensions` and `kernelArgs` fields. */
export function listImageFields(spec: ClusterSpec): ImageField[] {
  const documents = [
    { path: 'Cluster', of: spec },
    { path: 'ControlPlane', of: spec.controlPlane },
    ...spec.workers.map((of) => ({ path: `Workers[${of.name}]`, of })),
    ...spec.machines.map((of) => ({ path: `Machine[${of.machineId}]`, of })),
  ];
  return documents.flatMap(({ path, of: { systemExtensions: extensions = [], kernelArgs = [] } }) => [
    ...(extensions.length > 0 ? [{ path: `${path}.systemExtensions`, extensions }] : []),
    ...(kernelArgs.length > 0 ? [{ path: `${path}.kernelArgs`, extensions: [] }] : []),
  ]);
}

/** `known` is the result of `ExtensionCatalogue.list`. */
export function checkImageFields(
  spec: ClusterSpec,
  known: readonly string[] | 'none' | 'unknown',
): CheckVerdict {
  const fields = listImageFields(spec);
  if (fields.length === 0) {
    return NONE;
  }
  if (known === 'none') {
    const reason = 'system extensions and kernel arguments require an Image Factory, and none is configured';
    const remedy = 'Remove the field, or ask the platform operator to set IMAGE_FACTORY_URL.';
    return {
      ...NONE,
      violations: fields.map(({ path }) => ({ path, code: 'FIELD_UNAVAILABLE', reason, remedy })),
    };
  }
  const warnings = warnOfControlPlane(spec, fields);
  if (known === 'unknown') {
    const [first] = fields.filter(({ extensions }) => extensions.length > 0);
    const reason = 'The Image Factory is unreachable, so these extensions could not be verified.';
    const remedy = 'Check their names. Machines get their image once the factory is reachable.';
    const unchecked = first && { path: first.path, code: 'EXTENSIONS_UNCHECKED', reason, remedy };
    return { violations: [], warnings: [...warnings, ...(unchecked ? [unchecked] : [])] };
  }
  const names = new Set(known);
  const violations: Violation[] = [];
  for (const field of fields) {
    for (const [index, name] of field.extensions.entries()) {
      const path = `${field.path}[${index}]`;
      const newName = newNameOf(name);
      if (names.has(name)) {
        continue;
      }
      if (newName !== undefined && names.has(newName)) {
        const reason = `The Image Factory installs ${newName} in place of ${name}.`;
        warnings.push({ path, code: 'EXTENSION_RENAMED', reason, remedy: `Use ${newName}.` });
      } else {
        violations.push(unknownExtension(path, name, spec.talosVersion, known));
      }
    }
  }
  return { violations, warnings };
}

function unknownExtension(
  path: string,
  name: string,
  talosVersion: string,
  known: readonly string[],
): Violation {
  const bare = name.slice(name.lastIndexOf('/') + 1);
  const near = known.find((one) => one.endsWith(`/${bare}`)) ?? suggestKey(name, known);
  return {
    path,
    code: 'EXTENSION_UNKNOWN',
    reason: `Unknown system extension ${JSON.stringify(name.slice(0, 80))} for Talos ${talosVersion}.`,
    remedy:
      near === undefined
        ? 'Use one that the Image Factory lists, such as siderolabs/iscsi-tools.'
        : `Did you mean ${near}?`,
  };
}

function warnOfControlPlane(spec: ClusterSpec, fields: readonly ImageField[]): Violation[] {
  const isOurs = isManaged(spec);
  return fields
    .filter(({ path }) => isOurs && path.startsWith('Cluster.'))
    .map(({ path }) => ({
      path,
      code: 'IMAGE_WORKERS_ONLY',
      reason: 'This applies to workers only: managed control planes run platform images.',
      remedy: 'Move it to the Workers documents.',
    }));
}
