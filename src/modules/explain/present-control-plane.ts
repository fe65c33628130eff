/** Converts a managed control plane to its API form, with the verdict on each action. */
import { confirmedPower } from '../../domain/machines/machine-presence';
import type { Objection } from '../../domain/planner/disruption/operator-requests';
import type { ClusterSnapshot, MachineView } from '../../domain/planner/model/cluster-snapshot';
import { isLeader } from '../../domain/planner/observe/health/machine-health';
import { observeMembership } from '../../domain/planner/observe/etcd/observe-membership';
import {
  checkDefragmentation,
  checkMachineAction,
  checkOperatorRestore,
} from '../../domain/planner/status/check-actions';
import { withTenant } from '../../domain/planner/status/advised-commands';
import { findWaysOut } from '../../domain/planner/status/ways-out';
import type { PowerState } from '../../domain/providers/power';
import { headcount } from '../../domain/quorum/etcd-membership';
import { optionalTimeOf } from '../../platform/http/names';
import { presentBackup } from '../backups/backups.schemas';
import type { OperationKind } from '../../domain/operations/step-table';
import { isVisibleToStaff, type OperationRow } from '../operations/operation.repository';
import { presentOperation } from '../operations/operations.schemas';
import type { ClusterMachineRow } from '../clusters/cluster-rows';
import { presentCluster, presentClusterMachine } from '../clusters/clusters.schemas';
import { PLANE_ACTIONS, PLANE_MACHINE_ACTIONS, type ControlPlaneView } from './control-plane.schemas';
import {
  judged,
  refuseBackup,
  refuseOthersPause,
  refuseRole,
  type Viewer,
} from '../clusters/evaluate-cluster-actions';
import { presentExplain } from './explain.schemas';
import type { ControlPlaneState } from './control-plane.query';
import { servingMembers } from '../../domain/planner/observe/etcd/observe-etcd-space';
import { refuseMaintenance, refuseWhileDeleting } from '../../domain/clusters/refuse-maintenance';
import { refuseSecondReplacement } from '../../domain/planner/status/refuse-replacement';
import type { Refusal } from '../../domain/shared/refusal';

const ACCESS = {
  defragment: { resource: 'control-plane', verb: 'defragment' },
  'back-up': { resource: 'backup', verb: 'create' },
  pause: { resource: 'cluster', verb: 'pause' },
  resume: { resource: 'cluster', verb: 'resume' },
  restore: { resource: 'backup', verb: 'restore' },
} as const;

export function presentControlPlane(state: ControlPlaneState, viewer: Viewer): ControlPlaneView {
  const { row, snapshot, machines, operations, backups } = state;
  const refuseNow = (action: keyof typeof ACCESS): Refusal | undefined =>
    action === 'defragment'
      ? (refuseMaintenance(row, running(state, 'defragment')) ??
        refusalOf('ACTION_REFUSED', checkDefragmentation(snapshot)))
      : action === 'restore'
        ? refusalOf('RESTORE_REFUSED', checkOperatorRestore(snapshot))
        : action === 'back-up'
          ? refuseBackup(row)
          : refuseOthersPause(row, viewer.principal.role);
  return {
    tenant: viewer.tenant.name,
    cluster: presentCluster(row, viewer),
    machines: machines.map((machine) => presentMachine(state, machine, viewer)),
    etcd: presentEtcd(snapshot),
    move: presentMove(snapshot),
    explain: presentExplain(state, viewer),
    operations: operations.filter(isVisibleToStaff).map((one) => presentOperation(one, viewer.principal)),
    backups: backups.map(presentBackup),
    waysOut: presentWaysOut(snapshot, viewer),
    ...judged(
      PLANE_ACTIONS,
      (action) => refuseRole(viewer, viewer.principal.role, ACCESS[action]) ?? refuseNow(action),
    ),
  };
}

function presentMove({ cluster: { move } }: ClusterSnapshot): ControlPlaneView['move'] {
  if (move === undefined) {
    return null;
  }
  const { to, state, message = null, by, reason, at } = move;
  return { to, converts: move.converts === true, state, message, by, reason, at: at.toISOString() };
}

const mayRepair = (viewer: Viewer): boolean =>
  refuseRole(viewer, viewer.principal.role, { resource: 'cluster-machine', verb: 'repair' }) === undefined;

const presentWaysOut = (snapshot: ClusterSnapshot, viewer: Viewer): ControlPlaneView['waysOut'] =>
  (mayRepair(viewer) ? findWaysOut(snapshot) : []).map(
    ({ machine = null, backup = null, command, ...way }) => ({
      ...way,
      machine,
      backup,
      command: withTenant(command, viewer.tenant.name),
    }),
  );

const running = ({ operations }: ControlPlaneState, kind: OperationKind): OperationRow | undefined =>
  operations.find((one) => one.kind === kind && one.finishedAt === null);

const refusalOf = (code: string, no: Objection | undefined): Refusal | undefined =>
  no && { code, reason: no.message };

function presentMachine(
  state: ControlPlaneState,
  machine: ClusterMachineRow,
  viewer: Viewer,
): ControlPlaneView['machines'][number] {
  const { row, snapshot, providers } = state;
  const { id, name, ready, talosVersion, message, marks, createdAt } = presentClusterMachine(machine, viewer);
  const probed = snapshot.machines.find(({ requestId }) => requestId === id);
  const actions = judged(PLANE_MACHINE_ACTIONS, (action) => {
    const isRepair = action !== 'remediate';
    return (
      refuseRole(viewer, viewer.principal.role, {
        resource: 'cluster-machine',
        verb: isRepair ? 'repair' : action,
      }) ??
      refuseWhileDeleting(row) ??
      refusalOf(
        isRepair ? 'ACTION_REFUSED' : 'REPLACEMENT_REFUSED',
        checkMachineAction(snapshot, name, action),
      ) ??
      (isRepair
        ? refuseMaintenance(row, running(state, 'repair'))
        : refuseSecondReplacement(row, machine, state.requestedReplacements))
    );
  });
  return {
    id,
    name,
    state: machine.state,
    ready,
    talosVersion,
    message,
    marks,
    createdAt,
    provider: providers.get(id) ?? '',
    zone: probed?.failureDomain ?? null,
    power: probed === undefined ? 'absent' : powerOf(probed),
    probedAt: optionalTimeOf(probed === undefined ? null : lastProbeOf(probed, state.idleProbedAt)),
    ...actions,
    mayOverride:
      mayRepair(viewer) &&
      running(state, 'repair') === undefined &&
      checkMachineAction(snapshot, name, 'power-cycle')?.isOverridable === true,
  };
}

function lastProbeOf({ gone, factsAt }: MachineView, idleProbedAt: Date | undefined): Date | null {
  if (factsAt === undefined) {
    return null;
  }
  return !gone && idleProbedAt !== undefined && idleProbedAt > factsAt ? idleProbedAt : factsAt;
}

function powerOf(machine: MachineView): PowerState {
  const { gone, facts, history } = machine;
  if (gone) {
    return 'absent';
  }
  const responds = facts !== undefined && history.silentSince === undefined;
  return responds ? 'running' : (confirmedPower(machine) ?? 'unknown');
}

function presentEtcd(snapshot: ClusterSnapshot): ControlPlaneView['etcd'] {
  const membership = observeMembership(snapshot);
  if (!membership.known) {
    return null;
  }
  const { n: voters, healthy, quorum } = headcount(membership.members);
  // The other members name a leader whose Talos API is unreachable.
  const named = servingMembers(snapshot).map(({ etcd }) => etcd.leaderId);
  const leaderId = snapshot.machines.find(isLeader)?.facts?.etcd?.memberId ?? named[0];
  const members = membership.members.map(({ id, machineId, isLearner, health }) => {
    const machine = snapshot.machines.find((m) => m.id === machineId);
    const { alarms = [], sizeBytes = null, usedBytes = null } = machine?.facts?.etcd ?? {};
    const role: 'learner' | 'leader' | 'follower' = isLearner
      ? 'learner'
      : id === leaderId
        ? 'leader'
        : 'follower';
    return {
      id,
      machine: machine?.hostname ?? null,
      role,
      health,
      alarms: [...alarms],
      sizeBytes,
      usedBytes,
    };
  });
  return { voters, healthy, quorum, members };
}
