/** A Node gets each taint of its pool once. One that has been removed since stays removed, because an agent may own it. */
import { printTaint, type NodeTaint, type Taint } from './labels-and-taints';

/** What a Node's annotations say about Quorate's last update. A Node that has just registered has neither. */
export interface WrittenTaints {
  readonly keys: readonly string[] | undefined;
  /** Each as `key=value:Effect`. Release 0.5.0 recorded only the keys. */
  readonly taints: readonly string[] | undefined;
}

export interface PoolTaints {
  readonly wanted: readonly Taint[];
  /** The keys of those that the pool got after the machine's config, so that its kubelet does not register them. */
  readonly newerKeys: readonly string[];
  /** The keys of all taints that a kubelet may have registered. */
  readonly formerKeys: readonly string[];
}

/** Returns the Node's new taints, or undefined if they stay. */
export function updateTaints(
  current: readonly NodeTaint[],
  written: WrittenTaints,
  { wanted, newerKeys, formerKeys }: PoolTaints,
): NodeTaint[] | undefined {
  const has = (taint: Taint): boolean => current.some((one) => printTaint(one) === printTaint(taint));
  const wasGiven = (taint: Taint): boolean =>
    written.taints?.includes(printTaint(taint)) ??
    // Another value or effect on the Node shows that the template has changed the taint.
    (current.every(({ key }) => key !== taint.key) &&
      (written.keys?.includes(taint.key) ?? !newerKeys.includes(taint.key)));
  const added = wanted.filter((taint) => !has(taint) && !wasGiven(taint));
  const isReplaced = ({ key }: NodeTaint): boolean =>
    added.some((one) => one.key === key) ||
    ((written.keys ?? formerKeys).includes(key) && wanted.every((one) => one.key !== key));
  return added.length === 0 && !current.some(isReplaced)
    ? undefined
    : [...current.filter((one) => !isReplaced(one)), ...added];
}
