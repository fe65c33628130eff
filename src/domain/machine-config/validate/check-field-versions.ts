/** Finds fields that the target Talos version does not have yet. */
import { isMap, type ConfigValue } from '../config-document';
import { shapeBelow } from '../schema/document-fields';
import type { FieldShape } from '../schema/field-shape';
import type { TalosContract } from '../../versions/talos-contract';
import type { Finding } from './finding';

export function checkFieldVersions(
  value: ConfigValue,
  shape: FieldShape | undefined,
  path: readonly string[],
  contract: TalosContract,
): Finding[] {
  if (value === null || shape === undefined) {
    return [];
  }
  if (shape.since > contract) {
    const remedy = 'Remove it, or upgrade Talos first.';
    return [
      { path: path.join('.'), code: 'CONFIG_KEY_UNKNOWN', reason: `needs Talos 1.${shape.since}`, remedy },
    ];
  }
  const children =
    shape.kind !== 'any' && (isMap(value) || Array.isArray(value)) ? Object.entries(value) : [];
  return children.flatMap(([key, inner]) =>
    checkFieldVersions(inner, shapeBelow(shape, key), [...path, key], contract),
  );
}
