/** Decides when a probe gives a silent machine's API server more time, so that a slow one does not count as down. */
import { OUTAGE_PROBES } from '../../../machines/machine-outages';
import type { MachineView } from '../../model/cluster-snapshot';

type Probed = Pick<MachineView, 'history' | 'facts'>;

const isSilent = ({ history }: Probed): boolean => history.silentSince !== undefined;

/** It answers without a member list, for example because it has just left etcd. */
const runsNoEtcd = ({ facts }: Probed): boolean =>
  facts !== undefined && facts.contact !== 'unreachable' && facts.etcd === undefined;

/**
 * Waits only while no etcd member answers, because a long probe would make its member list too old to act on.
 * Once the silence is confirmed, only some probes wait, so that they do not hold up a repair.
 */
export function awaitsSlowApi(machine: Probed, members: readonly Probed[]): boolean {
  const { silence } = machine.history.outages ?? {};
  return (
    members.includes(machine) &&
    isSilent(machine) &&
    members.every((member) => isSilent(member) || runsNoEtcd(member)) &&
    (silence?.confirmed !== true || silence.probes % OUTAGE_PROBES === 0)
  );
}
