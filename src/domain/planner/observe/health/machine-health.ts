/** Checks of a single machine's health and state. */
import { worksWhileBooting } from '../../../machines/evaluate-machine-health';
import type { MachineView } from '../../model/cluster-snapshot';

/** Whether the machine has or may have a config. Its response may have been lost, or the record in a platform restore. */
export const hasConfig = ({
  installation,
  facts,
  history,
}: Pick<MachineView, 'installation' | 'facts' | 'history'>): boolean =>
  installation !== 'Unconfigured' || facts?.contact === 'configured' || history.memberId !== undefined;

/** Whether a machine is ready. On a control plane its API server must be too: Talos reports `ready` before it has pods. */
export function isMachineReady(machine: MachineView): boolean {
  const { facts } = machine;
  return (
    facts?.contact === 'configured' &&
    facts.stage === 'running' &&
    facts.ready === true &&
    facts.nodeReady !== false &&
    facts.kubernetesReady !== false &&
    !awaitsPodsAfterRestart(machine)
  );
}

/** A kubelet that has reported no pod statuses for this long may never do so, for lack of a serving certificate. */
const POD_STATUS_LIMIT_MS = 2 * 60_000;

/** Talos also reports `ready` just after a kubelet restart, when it has no pod statuses. That does not end their outage. */
function awaitsPodsAfterRestart({ repair, history, facts, factsAt }: MachineView): boolean {
  const outage = history.outages?.pods;
  if (outage?.confirmed !== true || factsAt === undefined) {
    return false;
  }
  const restarts = [
    repair?.action === 'RestartKubelet' ? repair.at.getTime() : NaN,
    Date.parse(facts?.services?.['kubelet']?.since ?? ''),
  ];
  return restarts.some(
    (at) => at > outage.since.getTime() && Math.abs(factsAt.getTime() - at) < POD_STATUS_LIMIT_MS,
  );
}

/** Whether the machine would be ready, if its boot did not wait for an extension service. */
export const lacksOnlyExtension = ({ facts, role }: MachineView): boolean => worksWhileBooting(facts, role);

export const isLeader = ({ facts }: MachineView): boolean =>
  facts?.etcd?.leaderId !== undefined && facts.etcd.leaderId === facts.etcd.memberId;

/** The machine is gone only by its provider's word, which may be wrong, and has not been removed from etcd. */
export const mayReturn = ({ gone, destroyed, removal }: MachineView): boolean =>
  gone && destroyed !== true && removal?.leftAt === undefined;
