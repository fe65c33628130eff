/** Whether planned work explains a control-plane machine's outage. Each kind of work does so for a limited time. */
import type { ConfigChange } from '../../../machines/config-change';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { CONFIG_CHANGE_LIMIT_MS } from '../../observe/changes/observe-config-change';
import { isUpgrading } from '../../observe/changes/observe-talos-versions';
import { isStartupOverdue } from '../../observe/health/unhealthy-machines';
import { REPAIR_WAIT_MS } from '../../remediation/plan-repair';
import { COMPONENT_LIMIT_MS } from '../../upgrades/plan-kubernetes-upgrade';
import { UPGRADE_LIMIT_MS } from '../../../shared/upgrade-limit';
import { ageMs, DEFRAGMENT_LIMIT_MS } from '../../etcd/upkeep-round';

type Work = readonly [startedAt: Date | undefined, limitMs: number];

/** A rollback is part of the change that it undoes, and gets no time of its own. */
const beganAt = ({ sentAt, undoesSentAt }: ConfigChange): Date =>
  undoesSentAt === undefined ? sentAt : new Date(undoesSentAt);

/** The member serves nothing meanwhile, so its API server's requests pile up. */
export const isDefragmenting = (
  { cluster: { etcdUpkeep }, now }: ClusterSnapshot,
  { history }: MachineView,
): boolean =>
  etcdUpkeep?.pending !== undefined &&
  etcdUpkeep.pending === history.memberId &&
  ageMs(etcdUpkeep, now) < DEFRAGMENT_LIMIT_MS;

function workOn(snapshot: ClusterSnapshot, machine: MachineView): readonly Work[] {
  const { upgrade, kubernetes, configChange, repair, repairAsked } = machine;
  return [
    [isUpgrading(machine) ? upgrade?.sentAt : undefined, UPGRADE_LIMIT_MS],
    [kubernetes.sent?.failure === undefined ? kubernetes.sent?.sentAt : undefined, COMPONENT_LIMIT_MS],
    [configChange && beganAt(configChange), CONFIG_CHANGE_LIMIT_MS],
    [repairAsked && repair?.request && repair.at, REPAIR_WAIT_MS[repair?.action ?? 'Reboot']],
    [
      isDefragmenting(snapshot, machine) ? snapshot.cluster.etcdUpkeep?.updatedAt : undefined,
      DEFRAGMENT_LIMIT_MS,
    ],
  ];
}

/** When the planned work on a machine must end. Undefined if there is none, or the machine failed before it began. */
export function plannedUntil(snapshot: ClusterSnapshot, machine: MachineView): Date | undefined {
  const failedAt = machine.history.outages?.machine?.since;
  const ends = workOn(snapshot, machine).flatMap(([startedAt, limitMs]) =>
    startedAt === undefined || startedAt > (failedAt ?? startedAt) ? [] : startedAt.getTime() + limitMs,
  );
  const end = Math.max(0, ...ends);
  return end > snapshot.now.getTime() ? new Date(end) : undefined;
}

/** Whether a new or wiped machine is still within its startup time. */
export function isStarting(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const { history, configAppliedAt, firstSeenAt, resetSentAt } = machine;
  const starts = [configAppliedAt, firstSeenAt, resetSentAt, snapshot.cluster.bootstrappedAt];
  return (
    (history.healthyAt === undefined || history.milestones !== undefined) &&
    starts.some((since) => since !== undefined && !isStartupOverdue(snapshot, machine, since))
  );
}
