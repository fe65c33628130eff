/** Finds empty values that talosctl refuses in a patch. They must be checked there, because merging drops them. */
import { identityOf, isMap, type ConfigMap, type ConfigValue } from '../config-document';
import { shapeAt, shapeBelow } from '../schema/document-fields';
import type { FieldShape } from '../schema/field-shape';
import type { Finding } from './finding';

/** Lists a patch's empty enum values. */
export function checkEmptyValues(patch: ConfigMap): Finding[] {
  const { kind } = identityOf(patch);
  // Talos accepts an empty enum value in the v1alpha1 document, where enums are plain strings.
  return (kind === '' ? [] : emptyEnums(patch, shapeAt(kind, []), kind)).map((path) => ({
    path,
    code: 'CONFIG_VALUE_INVALID',
    reason: 'must not be empty',
    remedy: 'Set a value, or remove the field to keep the earlier one.',
  }));
}

function emptyEnums(value: ConfigValue, shape: FieldShape | undefined, path: string): string[] {
  if (isMap(value)) {
    return Object.entries(value).flatMap(([key, inner]) =>
      emptyEnums(inner, shapeBelow(shape, key), `${path}.${key}`),
    );
  }
  return value === '' && shape?.kind === 'one-of' ? [path] : [];
}
