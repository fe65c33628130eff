/** Finds empty values that talosctl refuses in a patch. They must be checked there, because merging drops them. */
import { identityOf, isMap, valueAt, type ConfigMap, type ConfigValue } from '../config-document';
import { shapeAt, shapeBelow } from '../schema/document-fields';
import type { FieldShape } from '../schema/field-shape';
import type { Finding } from './config-rules';

/** Document kinds that need a CEL selector. In Talos, a patch with an empty selector erases the earlier one. */
const SELECTORS = new Map([
  ['ExistingVolumeConfig', 'discovery.volumeSelector'],
  ['LinkAliasConfig', 'selector'],
  ['RawVolumeConfig', 'provisioning.diskSelector'],
  ['SwapVolumeConfig', 'provisioning.diskSelector'],
  ['UserVolumeConfig', 'provisioning.diskSelector'],
]);

/** Lists a patch's empty enum values and selectors. `earlier` is the document that the patch merges into. */
export function checkEmptyValues(patch: ConfigMap, earlier: ConfigMap): Finding[] {
  const { kind } = identityOf(patch);
  // Talos accepts an empty enum value in the v1alpha1 document, where enums are plain strings.
  const enums = kind === '' ? [] : emptyEnums(patch, shapeAt(kind, []), kind);
  const at = SELECTORS.get(kind);
  const erases =
    at !== undefined && isEmptySelector(valueAt(patch, at)) && Boolean(valueAt(earlier, `${at}.match`));
  return [...enums, ...(erases ? [`${kind}.${at}`] : [])].map((path) => ({
    path,
    code: 'CONFIG_VALUE_INVALID',
    reason: 'must not be empty',
    remedy: 'Set a value, or remove the field to keep the earlier one.',
  }));
}

const isEmptySelector = (value: ConfigValue | undefined): boolean =>
  isMap(value) && Object.values(value).every((inner) => inner === '' || inner === null);

function emptyEnums(value: ConfigValue, shape: FieldShape | undefined, path: string): string[] {
  if (isMap(value)) {
    return Object.entries(value).flatMap(([key, inner]) =>
      emptyEnums(inner, shapeBelow(shape, key), `${path}.${key}`),
    );
  }
  return value === '' && shape?.kind === 'one-of' ? [path] : [];
}
