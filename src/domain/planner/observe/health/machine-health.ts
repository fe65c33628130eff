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
    // Talos also reports `ready` just after a kubelet restart, when it has no pod statuses. That does not end their outage.
    machine.history.outages?.pods?.confirmed !== true
  );
}

/** Whether the machine would be ready, if its boot did not wait for an extension service. */
export const lacksOnlyExtension = ({ facts, role }: MachineView): boolean => worksWhileBooting(facts, role);

export const isLeader = ({ facts }: MachineView): boolean =>
  facts?.etcd?.leaderId !== undefined && facts.etcd.leaderId === facts.etcd.memberId;

/** The machine is gone only by its provider's word, which may be wrong, and has not been removed from etcd. */
export const mayReturn = ({ gone, destroyed, removal }: MachineView): boolean =>
  gone && destroyed !== true && removal?.leftAt === undefined;
