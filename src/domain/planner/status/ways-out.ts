/** Lists what a platform operator can do to end an outage of a managed control plane. Each action is accepted now. */
import { confirmedPower } from '../../machines/machine-presence';
import { quorumOf } from '../../quorum/etcd-membership';
import { formatTime } from '../../shared/format-time';
import { activeMachines, type ClusterSnapshot, type MachineView } from '../model/cluster-snapshot';
import { hasConfig } from '../observe/health/machine-health';
import { detectQuorumLoss, doubtLoss } from '../observe/etcd/quorum-loss';
import { restartingMachine } from '../remediation/plan-repair';
import { checkMachineAction, checkOperatorRestore } from './check-actions';

export const WAYS_OUT = ['power-cycle', 'override-power-cycle', 'restore'] as const;

/** The planner does not know the tenant's name, so the API fills it in. */
export const TENANT_FLAG = '--tenant TENANT';

export const withTenant = (text: string, tenant: string): string =>
  text.replaceAll(TENANT_FLAG, () => `--tenant ${tenant}`);

export interface WayOut {
  readonly action: (typeof WAYS_OUT)[number];
  readonly machine?: string;
  readonly backup?: string;
  /** Whole sentences, which say what the action risks or loses. */
  readonly message: string;
  readonly command: string;
}

/** A power cycle comes first, because it keeps the data. */
export function findWaysOut(snapshot: ClusterSnapshot): readonly WayOut[] {
  const { cluster, machines } = snapshot;
  const isRepairing = machines.some(({ repairAsked }) => repairAsked !== undefined);
  if (!cluster.managed || isRepairing) {
    return [];
  }
  const loss = detectQuorumLoss(snapshot);
  const members = activeMachines(snapshot).filter((m) => m.role === 'control-plane' && hasConfig(m));
  const mayRegainQuorum = loss === undefined || members.length >= quorumOf(loss.voters);
  if (mayRegainQuorum && restartingMachine(snapshot) !== undefined) {
    return [];
  }
  const hung = members.filter(
    ({ facts, history }) => facts?.contact === 'unreachable' && history.healthyAt !== undefined,
  );
  return [
    ...(mayRegainQuorum ? hung.flatMap((machine) => powerCycle(snapshot, machine)) : []),
    ...(loss === undefined || doubtLoss(snapshot) !== undefined ? [] : restore(snapshot)),
  ];
}

function powerCycle(snapshot: ClusterSnapshot, view: MachineView): WayOut[] {
  const { hostname: machine } = view;
  const command = `quorate cluster platform power-cycle ${snapshot.cluster.name} ${machine} ${TENANT_FLAG} --reason WHY`;
  const no = checkMachineAction(snapshot, machine, 'power-cycle');
  if (no === undefined) {
    const message =
      confirmedPower(view) === 'stopped'
        ? `${machine} is stopped. Starting it keeps its data.`
        : `${machine} does not respond. A power cycle keeps its data.`;
    return [{ action: 'power-cycle', machine, message, command }];
  }
  const message = `${machine} does not respond, but the Kubernetes API may still depend on it. A power cycle keeps its data, and may interrupt the API.`;
  return no.isOverridable === true
    ? [{ action: 'override-power-cycle', machine, message, command: `${command} --override` }]
    : [];
}

function restore(snapshot: ClusterSnapshot): WayOut[] {
  const { name, backup } = snapshot.cluster;
  const { newest } = backup ?? {};
  return newest === undefined || checkOperatorRestore(snapshot) !== undefined
    ? []
    : [
        {
          action: 'restore',
          backup: newest.id,
          message: `etcd has lost its quorum. Restoring the newest verified backup loses the changes since ${formatTime(newest.takenAt)}.`,
          command: `quorate cluster platform restore ${name} ${TENANT_FLAG} --reason WHY`,
        },
      ];
}
