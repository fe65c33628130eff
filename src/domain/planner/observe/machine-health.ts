/** Predicates over one machine's state. */
import type { MachineView } from '../model/cluster-snapshot';

/** Whether the machine has, or may have, a config: a response can be lost, as can the record in a platform restore. */
export const hasConfig = ({
  configAppliedAt,
  configSent,
  facts,
  history,
}: Pick<MachineView, 'configAppliedAt' | 'configSent' | 'facts' | 'history'>): boolean =>
  configAppliedAt !== undefined ||
  configSent === true ||
  facts?.contact === 'configured' ||
  history.memberId !== undefined;

/** Talos reports `ready` while it has no static pod statuses, so a control-plane machine also needs its API server. */
export function isMachineReady({ facts }: MachineView): boolean {
  return (
    facts?.contact === 'configured' &&
    facts.stage === 'running' &&
    facts.ready === true &&
    facts.nodeReady !== false &&
    facts.kubernetesReady !== false
  );
}

export const isLeader = ({ facts }: MachineView): boolean =>
  facts?.etcd?.leaderId !== undefined && facts.etcd.leaderId === facts.etcd.memberId;
