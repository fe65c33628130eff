import type { ConfigFeatures } from '../../domain/templates/config-features';
import {
  DEFAULT_PARALLELISM,
  type AutoscaleRange,
  type ClusterSpec,
} from '../../domain/clusters/cluster-spec';
import type { MarkKind } from '../../domain/machines/machine-marks';
import { aliasesOf } from '../../domain/providers/placement';
import { AbandonedMachines } from '../../domain/moves/lost-site';
import { resourcesOf, type ChosenSize, type MachineShape } from '../../domain/sizes/size-tiers';
import type {
  MachineSetView,
  PlannedSettings,
  RemediationView,
  SetSupply,
} from '../../domain/planner/model/cluster-snapshot';
import type {
  ClusterRow,
  ClusterRows,
  MarkRow,
  NamedMachineRow,
  PatchRow,
} from '../../reconcile/cluster/cluster-rows';
import { machineOf } from './machine-row';
import type { ClusterRecords } from './read-cluster-records';
import { given, readColumns, readColumn, readNullable } from './json-columns';
import { sizesOf } from './size-rows';
import { Turnover } from '../../domain/clusters/turnover';
import { requestsOf, wasReshaped } from './request-rows';
import { resolveSelectors } from './resolve-selectors';
import { moveOf } from './move-row';
import { StoredVerdict } from '../../domain/planner/model/verdict';
import { ChangeReport } from '../../domain/planner/model/change-report';
import { RunningVersions } from '../../domain/versions/running-versions';
import { GrowthLimit } from '../../domain/planner/model/autoscaling-view';
import { ASKED_FOR } from '../../domain/planner/observe/health/unhealthy-machines';
import { withoutKeptSuccessors } from './kept-successor-rows';
import { haltedResize } from '../../domain/planner/observe/changes/standing-failures';
import { pickPoolSettings } from '../../domain/templates/pool-table';
import { CLUSTER_COLUMNS } from '../../domain/planner/model/stored/columns';
import { maintenanceOf, caRotationOf, backupOf } from './cluster-views';
import { Conditions } from '../../domain/shared/condition';
import { StuckObjects } from '../../domain/planner/model/cluster-plan';
import { Strays } from '../../domain/planner/model/stored/etcd';
import { SchematicAnswers } from '../../domain/schematic/schematic-answers';
import { ManifestRecords } from '../../domain/planner/model/stored/manifests';
import { RevertedSets } from '../../domain/planner/model/stored/machine-config';
import { OperationSteps } from '../../domain/operations/operation-step';

type ClusterRecord = ClusterRecords['cluster'];
type SetRecord = ClusterRecords['sets'][number];

export const rowsOf = (stored: ClusterRecords): ClusterRows =>
  withoutKeptSuccessors(decode(resolveSelectors(stored)));

function decode(records: ClusterRecords): ClusterRows {
  const { cluster: record, sets, requestSets, machines, operations, projections, patches } = records;
  const marks = records.marks.map(markOf);
  const cluster = clusterOf(records);
  // After a resize has halted, the control plane keeps its size, also in a repair.
  const kept = haltedResize(cluster)?.halt;
  const supplies = suppliesOf(records, kept?.shape);
  const requests = new Map(records.requests.map((request) => [request.id as string | null, request]));
  return {
    cluster,
    sets: sets.map((set) =>
      setOf(
        kept && set.sourceKind === 'managed' ? { ...set, replicas: kept.replicas } : set,
        isRetired(record, set),
        settingsOf(record, set),
        supplies,
        requestSets.find((rs) => rs.machineSetId === set.id),
      ),
    ),
    requests: requestsOf(records, supplies, marks, kept !== undefined),
    machines: machines.map((m) => machineOf(m, requests.get(m.requestId), records)),
    sizes: sizesOf(records.sizes),
    withdrawnTalos: records.withdrawals.map(({ version }) => version),
    named: namedOf(records),
    remediations: records.remediations.map(remediationOf),
    marks,
    patches: patches.map(patchOf),
    projections: projections.map(
      ({ id, setName, name, role, managed, state, ready, message, conditions, ...versions }) => ({
        id,
        setName,
        name,
        role: role as 'control-plane' | 'worker',
        managed,
        state,
        ready,
        ...given('talosVersion', versions.talosVersion),
        ...given('kubernetesVersion', versions.kubernetesVersion),
        message,
        conditions: readColumn({ id, conditions }, 'conditions', Conditions),
      }),
    ),
    operations: operations.map(({ id, kind, generation, state, steps, message, createdAt, machineId }) => ({
      id,
      kind,
      ...given('machineId', machineId),
      generation,
      state,
      steps: readColumn({ id, steps }, 'steps', OperationSteps),
      message,
      createdAt,
    })),
  };
}

function clusterOf(records: ClusterRecords): ClusterRow {
  const { cluster: r, secretsRevision } = records;
  return {
    ...readColumns(r, CLUSTER_COLUMNS),
    hasSecrets: secretsRevision !== null,
    secretsRevision: secretsRevision ?? 0,
    secretsPending: records.secretsPending === true || undefined,
    providerCaRevision: records.providerCaRevision || undefined,
    id: r.id,
    tenantId: r.tenantId,
    name: r.name,
    talosName: r.talosName ?? undefined,
    managed: r.managed,
    ...exposureOf(r),
    ...configOf(r),
    ...lastGoodOf(r),
    embeddedDiscovery: r.embeddedDiscovery,
    maintenance: maintenanceOf(r),
    createdWithTalos: r.createdWithTalos,
    unprotectedUpgrade: records.operations.some(({ waivesBackup }) => waivesBackup),
    ...(r.awaitsReady === true && { awaitsReady: true }),
    generation: r.generation,
    observedGeneration: r.observedGeneration,
    spec: r.spec as unknown as ClusterSpec,
    state: r.state,
    conditions: readColumn(r, 'conditions', Conditions),
    explain: r.explain as unknown as ClusterRow['explain'],
    stuck: readColumn(r, 'stuck', StuckObjects),
    verdict: readNullable(r, 'verdict', StoredVerdict),
    changeReport: readNullable(r, 'changeReport', ChangeReport),
    runningVersions: readNullable(r, 'runningVersions', RunningVersions),
    endpointHost: r.endpointHost,
    ...networkOf(r),
    issuer: r.issuer ?? undefined,
    workingRelease: undefined,
    isTalosWithdrawn: undefined,
    backup: backupStatusOf(records),
    move: moveOf(records),
    abandoned: readNullable(r, 'abandoned', AbandonedMachines),
    affiliatesCleaned: records.affiliatesCleaned,
    freeze: records.freezes[0],
    strays: readColumn(r, 'strayMembers', Strays),
    schematics: readColumn(r, 'schematics', SchematicAnswers),
    manifests: readColumn(r, 'manifests', ManifestRecords),
    caRotation: caRotationOf(r, secretsRevision ?? 0),
  };
}

const exposureOf = (
  r: ClusterRecord,
): Pick<ClusterRow, 'hiddenNodes' | 'konnectivityDefault' | 'isConverting'> => ({
  hiddenNodes: r.hiddenNodes,
  konnectivityDefault: r.konnectivityDefault,
  ...(Boolean(r.conversion) && { isConverting: true }),
});

const configOf = (
  r: ClusterRecord,
): Pick<ClusterRow, 'configRevision' | 'platformConfigId' | 'observedPlatformConfigId'> => ({
  configRevision: r.configRevision,
  platformConfigId: r.platformConfigId ?? undefined,
  observedPlatformConfigId: r.observedPlatformConfigId ?? undefined,
});

const lastGoodOf = (
  r: ClusterRecord,
): Pick<ClusterRow, 'goodConfigRevision' | 'goodPatches' | 'goodFeatures' | 'revertedSets'> => ({
  goodConfigRevision: r.goodConfigRevision,
  goodPatches:
    r.goodPatches === null ? undefined : (r.goodPatches as unknown as ClusterRecords['patches']).map(patchOf),
  goodFeatures: (r.goodFeatures as ConfigFeatures | null) ?? undefined,
  revertedSets: readNullable(r, 'revertedSets', RevertedSets),
});

const networkOf = (
  r: ClusterRecord,
): Pick<ClusterRow, 'gatewayPort' | 'gatewayPortTriedAt' | 'gatewayPortOnDemand'> => ({
  gatewayPort: r.gatewayPort ?? undefined,
  gatewayPortTriedAt: r.gatewayPortTriedAt ?? undefined,
  gatewayPortOnDemand: r.gatewayPortOnDemand || undefined,
});

/** A cluster's first backup gives it a backup status as soon as it starts. */
function backupStatusOf({ cluster, runningBackups: [running] }: ClusterRecords): ClusterRow['backup'] {
  return cluster.backup === null && running === undefined
    ? undefined
    : { ...backupOf(cluster), ...given('runningSince', running?.startedAt) };
}

const patchOf = (p: ClusterRecords['patches'][number]): PatchRow => ({
  ...given('machineSetId', p.machineSetId),
  ...given('machineId', p.machineId),
  name: p.name,
  weight: p.weight,
  origin: p.origin as PatchRow['origin'],
  content: p.content,
});

function markOf({ machineId, kind, by, at, reason, isOverride }: ClusterRecords['marks'][number]): MarkRow {
  return { machineId, kind: kind as MarkKind, by, at, reason, ...(isOverride === true && { isOverride }) };
}

/** Finds each set's provider. A managed set keeps the one that its alias named at first, until it is moved. */
function suppliesOf(
  { sets, requestSets, providers, classes }: ClusterRecords,
  keptShape: MachineShape | undefined,
): Map<string, SetSupply> {
  const supplies = new Map<string, SetSupply>();
  for (const set of sets) {
    const source = set.source as { provider?: string; className?: string };
    if (set.sourceKind === 'managed' && source.provider !== undefined) {
      const providerId =
        requestSets.find(({ machineSetId }) => machineSetId === set.id)?.providerId ??
        providers.find((p) => aliasesOf(p).includes(source.provider ?? ''))?.id;
      const tier = resourcesOf(set.source as unknown as ChosenSize);
      if (providerId !== undefined && tier !== undefined) {
        supplies.set(set.id, { providerId, shape: keptShape ?? tier.shape });
      }
    }
    if (set.sourceKind === 'class' && source.className !== undefined) {
      const found = classes.find((one) => one.name === source.className);
      if (found !== undefined && found.providerId !== null) {
        supplies.set(set.id, {
          providerId: found.providerId,
          shape: found.shape as unknown as MachineShape,
          className: found.name,
          ...(typeof found.defaultQuota === 'number' && { offeredClass: found.name }),
        });
      }
    }
  }
  return supplies;
}

/** A machine set that was removed from the template keeps its row until its machines are gone. */
function isRetired(cluster: ClusterRecord, { name, role }: SetRecord): boolean {
  const { workers } = cluster.spec as unknown as ClusterSpec;
  return role === 'worker' && !workers.some((set) => set.name === name);
}

type Settings = PlannedSettings &
  Pick<MachineSetView, 'upgradeParallelism' | 'updateParallelism' | 'turnover'>;

function settingsOf(cluster: ClusterRecord, set: SetRecord): Settings {
  const { workers } = cluster.spec as unknown as ClusterSpec;
  const {
    upgradeStrategy,
    updateStrategy,
    deleteStrategy: _inTurnover,
    drainTimeoutSeconds: _inColumn,
    ...planned
  } = pickPoolSettings(workers.find((one) => one.name === set.name) ?? {});
  return {
    ...planned,
    upgradeParallelism: upgradeStrategy?.maxParallelism ?? DEFAULT_PARALLELISM,
    updateParallelism: updateStrategy?.maxParallelism ?? DEFAULT_PARALLELISM,
    ...given('turnover', readNullable(set, 'turnover', Turnover)),
  };
}

function setOf(
  set: SetRecord,
  retired: boolean,
  settings: Settings,
  supplies: ReadonlyMap<string, SetSupply>,
  requestSet: { id: string; replicas: number; shape: unknown } | undefined,
): MachineSetView {
  const supply = supplies.get(set.id);
  const {
    machineIds = [],
    unselectedIds,
    autoscale,
  } = set.source as { machineIds?: string[]; unselectedIds?: string[]; autoscale?: AutoscaleRange };
  return {
    id: set.id,
    name: set.name,
    role: set.role as MachineSetView['role'],
    sourceKind: set.sourceKind as MachineSetView['sourceKind'],
    replicas: set.replicas,
    ...(autoscale && {
      autoscale,
      ...given('growthLimit', readNullable(set, 'growthLimit', GrowthLimit)),
      ...given('volumeHolders', set.volumeHolders as string[] | null),
    }),
    retired,
    ...settings,
    ...(set.drainTimeoutSeconds !== null && { drainLimitMs: set.drainTimeoutSeconds * 1000 }),
    wantedMachineIds: machineIds,
    ...(unselectedIds && { unselectedIds }),
    ...(supply && { supply }),
    ...(requestSet && {
      requestSet: {
        id: requestSet.id,
        replicas: requestSet.replicas,
        reshaped: wasReshaped(set, supplies, requestSet.shape),
      },
    }),
  };
}

function remediationOf(r: ClusterRecords['remediations'][number]): RemediationView {
  return {
    id: r.id,
    setId: r.machineSetId,
    requestId: r.requestId,
    hostname: r.hostname,
    attempt: r.attempt,
    startedAt: r.startedAt,
    ...given('replacementRequestId', r.replacementRequestId),
    ...given('endedAt', r.endedAt),
    ...(r.reason === ASKED_FOR && { isRequested: true }),
  };
}

/** Looks up the machines that a template lists by ID. Only the tenant's own machines without a request can be listed. */
function namedOf({ cluster, sets, named }: ClusterRecords): NamedMachineRow[] {
  const ids = sets.flatMap((set) => (set.source as { machineIds?: string[] }).machineIds ?? []);
  return ids.map((machineId) => {
    const machine = named.find((m) => m.id === machineId);
    if (machine === undefined) {
      return { machineId, availability: 'absent' };
    }
    if (machine.clusterId === cluster.id) {
      return { machineId, availability: 'allocated' };
    }
    return {
      machineId,
      availability: machine.clusterId === null && machine.requestId === null ? 'free' : 'taken',
    };
  });
}
