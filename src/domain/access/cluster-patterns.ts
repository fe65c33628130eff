/** A role reaches a cluster by its ID, or by a pattern of names such as `pr-*`, which also covers later and deleted clusters. */
import type { NamedCluster } from './principal';

/** No cluster has this ID, so a release that knows no patterns takes one for a deleted cluster, which grants nothing. */
const PATTERN_ID = '00000000-0000-0000-0000-000000000000';

const PREFIX = /^[a-z0-9][-a-z0-9]{0,61}\*$/;
const NAME = /^[a-z0-9][-a-z0-9]{0,62}$/;

export const PREFIX_RULE = 'a prefix must be the beginning of a cluster name followed by one *, such as pr-*';

export const isPrefix = (text: string): boolean => PREFIX.test(text);

/** Only a login that is limited to one cluster has a pattern without `*`. Undefined if no cluster can match the text. */
export const patternOf = (text: string): NamedCluster | undefined =>
  isPrefix(text) || NAME.test(text) ? { id: PATTERN_ID, name: text } : undefined;

export const isPattern = ({ id }: NamedCluster): boolean => id === PATTERN_ID;

function matches(pattern: string, name: string): boolean {
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}

/** Whether one of the patterns covers a name, or all the names of another pattern. */
export const coversName = (granted: readonly NamedCluster[], name: string): boolean =>
  granted.some((one) => isPattern(one) && matches(one.name, name));

/** Whether the list grants the cluster, or everything that the pattern does. */
export const covers = (granted: readonly NamedCluster[], wanted: NamedCluster): boolean =>
  coversName(granted, wanted.name) || (!isPattern(wanted) && granted.some(({ id }) => id === wanted.id));

/** The flag for an advised command. A shell would expand a prefix without quotes. */
export const clusterFlag = (names: readonly string[]): string =>
  names.some(isPrefix) ? `--cluster '${names.join(',')}'` : `--cluster ${names.join(',')}`;
