/** Builds the planner's snapshot of a cluster from stored rows and fresh probe results. */
import { hasCrashingComponent } from '../../../domain/machines/component-runs';
import { completedRotations } from '../../../domain/machine-config/secrets/rotate-cas';
import { needsGatewayPort, usesGatewayPort } from '../../../domain/clusters/gateway-ports';
import { machineHostname } from '../../../domain/clusters/machine-hostname';
import { readInstallation } from '../../../domain/machines/installation';
import type { MarkKind } from '../../../domain/machines/machine-marks';
import { isRequestedRepair } from '../../../domain/machines/repair';
import type {
  ClusterSnapshot,
  ClusterView,
  MachineSetView,
  MachineView,
} from '../../../domain/planner/model/cluster-snapshot';
import { isRetried } from '../../../domain/planner/observe/changes/config-status';
import { readDeparture } from '../../../domain/planner/observe/supply/read-departure';
import { AVAILABLE } from '../../../domain/planner/status/available-condition';
import type { Hold } from '../../../domain/shared/hold';
import { STANDBY_TENANT_ID } from '../../../domain/standbys/standby';
import {
  chooseConfigInput,
  goodInput,
  inputHash,
  onlyLacksChain,
  onlyTogglesAutoscaler,
  membersOf,
  type ConfigSettings,
  type SecretlessInput,
} from '../config/machine-config-inputs';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import { kubernetesOf } from '../upgrades/machine-kubernetes';
import { manifestsOf, viewManifests } from '../manifests/manifest-records';
import {
  hasProvenPatches,
  revertOf,
  sparesNewMachines,
  withFeaturesInForce,
} from '../config/reverted-patches';
import { awaitsConversion, rowsForMachine } from '../config/conversion-inputs';
import { mayServeChain } from '../config/rotation-inputs';
import { unregistered, wantedImage } from '../provision/wanted-image';
import { agentsOutdatedSince } from '../../../domain/konnectivity/agent-settling';
import { usesKonnectivity } from '../../../domain/konnectivity/konnectivity';
import { pickClusterColumns } from '../../../domain/planner/model/stored/columns';
import { hasWorkingRelease } from '../config/successor-inputs';

export function buildSnapshot(rows: ClusterRows, settings: ConfigSettings, now: Date): ClusterSnapshot {
  const { cluster, sets, requests } = rows;
  return {
    now,
    ...(settings.startupLimitMs !== undefined && { startupLimitMs: settings.startupLimitMs }),
    ...(settings.platformNetworks && { platformNetworks: settings.platformNetworks }),
    ...(settings.upgradesInPlace && { upgradesInPlace: true }),
    ...(settings.backupsOff && { backupsOff: true }),
    providerRoom: rows.providerRoom,
    cluster: clusterViewOf(rows, settings, now),
    sets: sets.map((set) => {
      const revert = revertOf(rows, set.id);
      return {
        ...set,
        ...(revert && { revert }),
        ...(sparesNewMachines(rows, set.id) && { sparesNewMachines: true }),
        ...(set.sourceKind === 'managed' && hasProvenPatches(rows, set.id) && { hasProvenPatches: true }),
      };
    }),
    requests,
    setAside: rows.setAside,
    quotas: rows.quotas,
    sizes: rows.sizes,
    machines: rows.machines
      .flatMap((machine) => machineViewOf(rows, machine, settings))
      .map((machine) => ({ ...machine, departure: readDeparture(rows, machine) })),
    wanted: sets.flatMap((set) =>
      set.wantedMachineIds.map((machineId) => ({
        machineId,
        setId: set.id,
        hostname: machineHostname([cluster.name], machineId),
        availability: rows.named.find((n) => n.machineId === machineId)?.availability ?? ('absent' as const),
      })),
    ),
    unregistered: unregistered(rows, settings.imageFactory),
    manifests: viewManifests(manifestsOf(rows, settings), cluster.manifests),
    remediations: rows.remediations,
    affiliatesCleaned: cluster.affiliatesCleaned,
  };
}

function clusterViewOf(rows: ClusterRows, settings: ConfigSettings, now: Date): ClusterView {
  const { cluster } = rows;
  return {
    ...pickClusterColumns(cluster),
    id: cluster.id,
    name: cluster.name,
    managed: cluster.managed,
    unprotectedUpgrade: cluster.unprotectedUpgrade,
    generation: cluster.generation,
    spec: cluster.spec,
    maintenance: cluster.maintenance,
    hasSecrets: cluster.hasSecrets,
    hiddenNodes: cluster.hiddenNodes,
    strays: cluster.strays,
    freeze: cluster.freeze,
    workingRelease: cluster.workingRelease,
    isTalosWithdrawn: cluster.isTalosWithdrawn,
    // Nothing waits for a backup without this status, so a cluster has it before its first one.
    backup: cluster.backup ?? (settings.hasBackupStore === true ? { failures: 0 } : undefined),
    move: cluster.move,
    caRotation: cluster.caRotation,
    standby: cluster.tenantId === STANDBY_TENANT_ID || undefined,
    rotations: completedRotations(cluster.secretsRevision),
    // The members that a conversion has yet to replace may have no konnectivity.
    mayServeChain: mayServeChain({ ...rows, cluster: { ...withFeaturesInForce(rows), isConverting: false } }),
    // The reconciler sets this after it has tried to write the journal.
    unrecorded: undefined,
    wasReady: wasReady(cluster),
    konnectivity: usesKonnectivity(withFeaturesInForce(rows)),
    agentsOutdatedSince: agentsOutdatedSince(cluster.conditions),
    availableSince: availableSince(cluster),
    alarm: cluster.verdict?.alarm ?? undefined,
    hasLostWorkers: cluster.verdict?.workers?.loss ? true : undefined,
    needsGatewayPort: needsGatewayPort(cluster, membersOf(rows), settings.clusterPorts, now) || undefined,
  };
}

function availableSince({ conditions }: ClusterRow): Date | undefined {
  const available = conditions.find((c) => c.type === AVAILABLE && c.status === 'True');
  return available && new Date(available.lastTransitionTime);
}

export function wasReady(cluster: ClusterRow): boolean {
  return ['Ready', 'Upgrading', 'Updating', 'Scaling', 'Degraded'].includes(cluster.state);
}

const markersOf = (input: SecretlessInput): Pick<MachineView, 'renamesNodeMask' | 'keepsRetiring'> => ({
  renamesNodeMask: input.renamesNodeMask,
  keepsRetiring: input.keepsRetiring && true,
});

const needsNoWindow = (
  rows: ClusterRows,
  set: MachineSetView,
  machine: MachineRow,
  settings: ConfigSettings,
  input: SecretlessInput,
): boolean =>
  rows.cluster.spec.maintenanceWindow !== undefined &&
  (onlyTogglesAutoscaler(rowsForMachine(rows, set, machine), machine, settings, input) ||
    onlyLacksChain(rows, set, machine, settings));

function machineViewOf(
  rows: ClusterRows,
  machine: MachineRow,
  settings: ConfigSettings,
): Omit<MachineView, 'departure'>[] {
  const set = rows.sets.find((s) => s.id === machine.setId);
  if (set === undefined) {
    return [];
  }
  const { input, newPatches } = chooseConfigInput(rows, set, machine, settings);
  const desiredConfigHash = inputHash(input);
  const { wanted, missing } = wantedImage(rows.cluster, settings.imageFactory, set.name, machine);
  const marks = rows.marks.filter((m) => m.machineId === (machine.requestId ?? machine.id));
  const marked = (kind: MarkKind): Hold | undefined => marks.find((m) => m.kind === kind);
  const [repairAsked] = marks.flatMap(({ kind, ...hold }) =>
    isRequestedRepair(kind) ? { ...hold, kind } : [],
  );
  const lock = marked('lock');
  const kept = marked('keep');
  const replacementAsked = marked('replace');
  const drainSkipAsked = marked('skip-drain');
  const isLocked = rows.cluster.spec.machines.some((m) => m.machineId === machine.id && m.locked);
  const { configRejection } = machine;
  const { cluster } = rows;
  const lacksPort = cluster.gatewayPortOnDemand === true && cluster.gatewayPort === undefined;
  return [
    {
      ...machine,
      configRejection: configRejection && !isRetried(configRejection, cluster) ? configRejection : undefined,
      role: set.role,
      kubernetes: kubernetesOf(rows, set.role, machine),
      installation: readInstallation(machine),
      locked: isLocked || lock !== undefined,
      kept,
      replacementAsked,
      repairAsked,
      drainSkipAsked,
      desiredConfigHash,
      ...markersOf(input),
      newPatches,
      awaitsConversion: awaitsConversion(cluster, machine) || undefined,
      hasWorkingRelease: hasWorkingRelease(cluster, set.role, machine) || undefined,
      needsNoWindow:
        (machine.configHash !== desiredConfigHash && needsNoWindow(rows, set, machine, settings, input)) ||
        undefined,
      goodConfigHash: mayRevert(machine, newPatches)
        ? inputHash(goodInput(rows, set, machine, settings))
        : undefined,
      wantedSchematic: wanted,
      awaitsImage: missing && true,
      awaitsGatewayPort: (lacksPort && usesGatewayPort(cluster, { ...machine, role: set.role })) || undefined,
    },
  ];
}

const mayRevert = (
  { configRejection, history }: MachineRow,
  newPatches: MachineView['newPatches'],
): boolean =>
  configRejection?.rolledBack ??
  configRejection?.rejectedAtOnce ??
  configRejection?.needsReboot ??
  (newPatches === 'due' && hasCrashingComponent(history));
