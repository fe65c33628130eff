/** Decides when a probe gives a silent machine's API server more time, so that a slow one does not count as down. */
import { OUTAGE_PROBES } from '../../../machines/machine-outages';
import type { MachineView } from '../../model/cluster-snapshot';

type Probed = Pick<MachineView, 'history'>;

/**
 * Waits only while every etcd member is silent, because a long probe would make another's member list too old to act on.
 * Once the silence is confirmed, only some probes wait, so that they do not hold up a repair.
 */
export function awaitsSlowApi(machine: Probed, members: readonly Probed[]): boolean {
  const { silence } = machine.history.outages ?? {};
  return (
    members.includes(machine) &&
    members.every(({ history }) => history.silentSince !== undefined) &&
    (silence?.confirmed !== true || silence.probes % OUTAGE_PROBES === 0)
  );
}
