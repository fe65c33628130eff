import { RECONNECT_MS, type MachineHistory } from '../../../machines/machine-history';
import type { ClusterSnapshot } from '../../model/cluster-snapshot';

type Break = keyof Pick<MachineHistory, 'resumedAt' | 'linkOutageAt' | 'heldUpAt'>;

/**
 * Whether work that began at `since` has reached its time limit. A limit that ran out while Quorate or its link was down
 * says nothing about the work, which gets some more time once the machines are probed again.
 */
export function hasTimedOut(
  { now, machines }: ClusterSnapshot,
  since: Date,
  limitMs: number,
  breaks: readonly Break[] = ['resumedAt', 'linkOutageAt'],
): boolean {
  const isOlder = (at: Date | undefined, ms: number): boolean =>
    at === undefined || now.getTime() - at.getTime() >= ms;
  const graceMs = Math.min(limitMs, RECONNECT_MS);
  return (
    isOlder(since, limitMs) &&
    machines.every(({ gone, history }) => gone || breaks.every((kind) => isOlder(history[kind], graceMs)))
  );
}
