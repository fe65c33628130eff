import { sortKeys } from '../shared/sort-keys';
import {
  describeDocument,
  identityOf,
  isMap,
  isV1Alpha1,
  type ConfigMap,
  type ConfigValue,
} from './config-document';

/** Lists the fields in which two configs differ, without their values. Other documents than v1alpha1 count as one field. */
export function changedFields(before: readonly ConfigMap[], after: readonly ConfigMap[]): string[] {
  return changed(merged(before), merged(after), []).sort();
}

const merged = (documents: readonly ConfigMap[]): ConfigMap => ({
  ...documents.find(isV1Alpha1),
  ...Object.fromEntries(
    documents.filter((one) => !isV1Alpha1(one)).map((one) => [describeDocument(identityOf(one)), [one]]),
  ),
});

function changed(
  before: ConfigValue | undefined,
  after: ConfigValue | undefined,
  path: readonly string[],
): string[] {
  if (JSON.stringify(sortKeys(before)) === JSON.stringify(sortKeys(after))) {
    return [];
  }
  // Tenants read the paths, and deeper keys under `machine` may be the platform's hosts, such as registry mirrors.
  const depth = path[0] === 'cluster' ? 4 : 3;
  return isMap(before) && isMap(after) && path.length < depth
    ? Object.keys({ ...before, ...after }).flatMap((key) => changed(before[key], after[key], [...path, key]))
    : [path.join('.')];
}
