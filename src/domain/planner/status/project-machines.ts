/** Builds the tenant's view of a cluster's machines: their names and status only. */
import type { BegunDeparture, DepartureReason } from '../../machines/departure';
import { evaluateMachineConditions } from '../../machines/evaluate-machine-health';
import { assertNever } from '../../shared/assert-never';
import type { ConditionDraft } from '../../shared/condition';
import { compareVersions } from '../../versions/parse-version';
import type { MachineProjection } from '../model/cluster-plan';
import type {
  ClusterSnapshot,
  MachineRequestView,
  MachineSetView,
  MachineView,
  SetAsideMachine,
} from '../model/cluster-snapshot';
import { describeInstallTrouble } from '../observe/health/describe-installation';
import { isLeader, isMachineReady } from '../observe/health/machine-health';
import type { ConditionReason } from '../../shared/condition-names';
import { describeServices, describeVolumes, withWaits } from '../observe/health/describe-waits';
import { volumesCondition } from './volume-status';
import { describeInstalledImage } from './describe-installed-image';
import { HALT_CAUSES } from './causes/halt-causes';
import { isBeingRemoved } from '../observe/supply/read-departure';
import { REMOVAL_CAUSES } from './causes/removal-causes';

export function projectMachines(snapshot: ClusterSnapshot): MachineProjection[] {
  return snapshot.sets.flatMap((set) => {
    const machines = snapshot.machines.filter((m) => m.setId === set.id && !m.gone);
    const requests = snapshot.requests.filter((r) => r.setId === set.id);
    const served = new Set(machines.map((m) => m.requestId));
    const lost = new Set(snapshot.machines.filter((m) => m.gone).map((m) => m.requestId));
    const leaving = new Set(requests.filter(isBeingRemoved).map((r) => r.id));
    const waiting = requests.filter((r) => !served.has(r.id));
    return [
      ...machines.map((m) => fromMachine(snapshot, set, m, leaving)),
      ...waiting.map((r) => fromRequest(set, r, lost)),
      ...(set.role === 'control-plane' ? (snapshot.setAside ?? []).map((one) => fromSetAside(set, one)) : []),
    ];
  });
}

function fromMachine(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  machine: MachineView,
  leaving: ReadonlySet<string>,
): MachineProjection {
  const isLeaving = machine.requestId !== undefined && leaving.has(machine.requestId);
  const version = machine.facts?.talosVersion;
  const [kubernetesVersion] = Object.values(machine.facts?.kubernetesVersions ?? {}).sort(compareVersions);
  const conditions = [
    exists('True', 'Exists', 'the machine exists at the provider'),
    ...evaluateMachineConditions(machine.facts, set.role),
  ];
  const departure = departureCondition(snapshot, machine);
  const ready = !isLeaving && isMachineReady(machine);
  return {
    // Identify the machine by its request's ID, which is the same before and after the provider creates it.
    id: machine.requestId ?? machine.id,
    setName: set.name,
    name: machine.hostname,
    role: set.role,
    managed: set.sourceKind === 'managed',
    state: isLeaving ? 'Deleting' : describe(machine),
    ready,
    ...(version === undefined ? {} : { talosVersion: version }),
    ...(kubernetesVersion === undefined ? {} : { kubernetesVersion }),
    message: ready ? '' : describeUnready(snapshot, machine, departure ?? worstOf(conditions)),
    conditions: [
      ...conditions,
      ...waitConditions(snapshot, machine),
      ...installedConditions(snapshot, machine),
      ...(isLeader(machine) ? [LEADS] : []),
      ...(departure ? [departure] : []),
    ],
  };
}

const describeUnready = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
  cause: ConditionDraft | undefined,
): string =>
  describeInstallTrouble(snapshot, machine) ?? (cause ? withWaits(cause.message, snapshot, machine) : '');

/** A machine has these conditions only while they are false. They do not affect its health. */
function waitConditions(snapshot: ClusterSnapshot, machine: MachineView): ConditionDraft[] {
  const message = describeServices(snapshot, machine);
  const volumes = describeVolumes(snapshot, machine);
  return [
    ...(message === undefined
      ? []
      : [{ type: 'ServicesStarted', status: 'False', reason: 'ServiceWaiting', message } as const]),
    ...(volumes === undefined ? [] : [volumesCondition(volumes)]),
  ];
}

/** A machine has this condition between its installer and its reboot. It does not affect its health. */
function installedConditions(snapshot: ClusterSnapshot, machine: MachineView): ConditionDraft[] {
  const message = describeInstalledImage(snapshot, machine);
  return message === undefined
    ? []
    : [{ type: 'UpgradeInstalled', status: 'True', reason: 'AwaitsReboot', message }];
}

const CAUSES: Readonly<Record<DepartureReason, string>> = {
  ScaleDown: 'its pool shrinks',
  Roll: 'workers of another class or pool take its place',
  Replacement: 'its replacement was requested',
  Repair: 'it was unhealthy',
  Autoscaler: 'the autoscaler does not need it',
};

const STAGES: Readonly<Record<BegunDeparture['state'], string>> = {
  Waiting: 'waiting to leave',
  Draining: 'being drained',
  Stranded: 'down with its data, and waiting to leave',
  Wiping: 'being wiped',
  Returning: 'returning to service once its Node is Ready',
};

/** Names the state of a worker's departure. It does not affect the machine's health. */
function departureCondition(
  { cluster }: ClusterSnapshot,
  { departure }: MachineView,
): ConditionDraft | undefined {
  if (departure.state === 'InService' || cluster.deleteRequestedAt !== undefined) {
    return undefined;
  }
  const { state, reason } = departure;
  const cause = state === 'Returning' ? 'its removal was withdrawn' : CAUSES[reason];
  return { type: 'Departure', status: 'True', reason: state, message: `${STAGES[state]}, because ${cause}` };
}

/** The machine condition that marks the etcd leader. It does not affect the machine's health. */
const LEADS: ConditionDraft = {
  type: 'EtcdLeader',
  status: 'True',
  reason: 'Leads',
  message: 'this member is the etcd leader',
};

const exists = (
  status: ConditionDraft['status'],
  reason: ConditionReason,
  message: string,
): ConditionDraft => ({
  type: 'Exists',
  status,
  reason,
  message,
});

const worstOf = (conditions: readonly ConditionDraft[]): ConditionDraft | undefined =>
  conditions.find((c) => c.status === 'False') ?? conditions.find((c) => c.status === 'Unknown');

function describe(machine: MachineView): string {
  switch (machine.facts?.contact) {
    case undefined:
      return 'Booting';
    case 'maintenance':
      return machine.installation !== 'ConfigApplied' ? 'AwaitingConfig' : 'Installing';
    case 'unreachable':
      return machine.installation !== 'ConfigApplied'
        ? 'Booting'
        : machine.upgrade !== undefined && machine.upgrade.failure === undefined
          ? 'Upgrading'
          : machine.history.healthyAt === undefined
            ? 'Installing'
            : 'Unreachable';
    case 'foreign':
      return 'Foreign';
    case 'configured':
      if (machine.upgrade !== undefined && machine.upgrade.failure === undefined) {
        return machine.upgrade.kind === 'upgrade' ? 'Upgrading' : 'Rebooting';
      }
      return isMachineReady(machine) ? 'Running' : capitalised(machine.facts.stage ?? 'unknown');
    default:
      return assertNever(machine.facts as never);
  }
}

const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

const fromSetAside = (
  set: MachineSetView,
  { requestId, hostname, hasVolumes }: SetAsideMachine,
): MachineProjection => ({
  id: requestId,
  setName: set.name,
  name: hostname,
  role: set.role,
  managed: set.sourceKind === 'managed',
  state: 'Deleting',
  ready: false,
  message: (hasVolumes ? REMOVAL_CAUSES.LocalVolumes : HALT_CAUSES.Kept).summary,
  conditions: [exists('True', 'Exists', 'the machine exists at the provider')],
});

function fromRequest(
  set: MachineSetView,
  request: MachineRequestView,
  lost: ReadonlySet<string | undefined>,
): MachineProjection {
  const isLost = lost.has(request.id);
  const state = isBeingRemoved(request)
    ? 'Deleting'
    : isLost
      ? 'Lost'
      : request.phase === 'Pending'
        ? 'Requested'
        : request.phase === 'Failed'
          ? 'Failed'
          : 'Provisioning';
  return {
    id: request.id,
    setName: set.name,
    name: request.name,
    role: set.role,
    managed: set.sourceKind === 'managed',
    state,
    ready: false,
    message: isLost ? 'the provider no longer has the machine' : '',
    conditions: [
      isLost
        ? exists('False', 'MachineGone', 'the provider no longer has the machine')
        : exists('False', 'NotMadeYet', 'the provider has not created the machine yet'),
    ],
  };
}
