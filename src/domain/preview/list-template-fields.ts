/** The values in force of a cluster's template fields, defaults included. */
import { wantedBackupSeconds } from '../backups/backup-interval';
import {
  type ClusterSpec,
  type MachineSetSpec,
  type MachineSource,
  type MachineSpec,
  type RollingStrategy,
  RepairPolicy,
} from '../clusters/cluster-spec';
import { DEFAULT_MAX_UNHEALTHY } from '../clusters/cluster-spec';
import { REPAIR_SECONDS } from '../templates/read/read-pool-settings';
import { setPath } from '../clusters/set-path';
import { usesKonnectivity } from '../konnectivity/konnectivity';
import type { MaintenanceWindow } from '../maintenance/maintenance-window';
import { assertNever } from '../shared/assert-never';
import { resourcesOf } from '../sizes/size-tiers';
import { namesBackupInterval } from '../templates/read/read-features';
import { DRAIN_SECONDS } from '../templates/read/read-machine-set';
import { printDuration } from '../templates/read/read-seconds';
import { namedVersion, type VersionPart } from '../version/resolve-versions';
import { FEATURE_NAMES, FEATURES, type FeatureName, type FeatureWhere } from '../templates/feature-table';

export interface ClusterState {
  readonly spec: ClusterSpec;
  readonly deletionProtection: boolean;
  readonly konnectivityDefault: boolean;
}

export interface FieldValue {
  readonly text?: string;
  readonly items?: readonly string[];
  readonly fields?: Readonly<Record<string, FieldValue | undefined>>;
  /** Compared but never shown, because it may hold secrets. */
  readonly content?: string;
  /** The template does not set the field. */
  readonly isDefault?: true;
  /** Free text, which is not shown when its whole document is added or removed. */
  readonly isPrivate?: true;
  /** Only the order of the items counts. Each item is a field of its own. */
  readonly isOrder?: true;
}

type Fields = Record<string, FieldValue | undefined>;
type Plain = string | number | boolean;

const given = (value: Plain | undefined): FieldValue | undefined =>
  value === undefined ? undefined : { text: String(value) };
const orDefault = (value: Plain | undefined, fallback: Plain): FieldValue =>
  given(value) ?? { text: String(fallback), isDefault: true };

/** The fields of each document, by its path. */
export function listTemplateFields(cluster: ClusterState): Map<string, Fields> {
  const { controlPlane, workers, machines } = cluster.spec;
  return new Map([
    ['Cluster', ofCluster(cluster)],
    ...[controlPlane, ...workers].map((set) => [setPath(set), ofSet(set)] as const),
    ...machines.map((machine) => [`Machine[${machine.machineId}]`, ofMachine(machine)] as const),
  ]);
}

function ofCluster(cluster: ClusterState): Fields {
  const { spec } = cluster;
  return {
    'kubernetes.version': ofVersion(spec, 'kubernetesVersion'),
    'talos.version': ofVersion(spec, 'talosVersion'),
    ...ofFeatures(cluster),
    maintenanceWindow: spec.maintenanceWindow && ofWindow(spec.maintenanceWindow),
    ...ofContents('kubernetes.manifests', spec.manifests, ({ mode }) => ({ mode })),
    ...ofContents('kubernetes.healthchecks', spec.healthChecks ?? [], ({ intervalSeconds }) => ({
      interval: printDuration(intervalSeconds),
    })),
    ...ofDocument(spec),
  };
}

function ofVersion(spec: ClusterSpec, part: VersionPart): FieldValue {
  const named = namedVersion(spec, part);
  return { text: named === spec[part] ? `v${named}` : `v${named} (now v${spec[part]})` };
}

function ofFeature({ features }: ClusterSpec, name: FeatureName): FieldValue | undefined {
  const { whenAbsent, isExplicit } = FEATURES[name];
  const value = features[name];
  if (whenAbsent === null) {
    return undefined;
  }
  if (typeof value === 'object') {
    return { items: value };
  }
  return isExplicit ? orDefault(value, whenAbsent) : given(value ?? whenAbsent);
}

function ofFeatures({ spec, deletionProtection, konnectivityDefault }: ClusterState): Fields {
  const seconds = wantedBackupSeconds(spec);
  const interval = seconds === 0 ? 'off' : printDuration(seconds);
  const isProtectionNamed = spec.features.deletionProtection !== undefined;
  const ofCluster: Record<FeatureWhere<{ whenAbsent: null }>, Fields[string]> = {
    konnectivity: orDefault(spec.features.konnectivity, usesKonnectivity({ spec, konnectivityDefault })),
    deletionProtection: {
      text: `${String(deletionProtection)}${isProtectionNamed ? '' : ' (not in the template)'}`,
    },
    backupIntervalSeconds: orDefault(namesBackupInterval(spec) ? interval : undefined, interval),
  };
  const { backupIntervalSeconds, ...others } = {
    ...Object.fromEntries(FEATURE_NAMES.map((name) => [name, ofFeature(spec, name)])),
    ...ofCluster,
  };
  const fields: Fields = { ...others, 'backupConfiguration.interval': backupIntervalSeconds };
  return Object.fromEntries(Object.entries(fields).map(([key, value]) => [`features.${key}`, value]));
}

const ofWindow = ({
  days,
  start,
  durationSeconds,
  timeZone,
  excludedDates,
}: MaintenanceWindow): FieldValue => ({
  fields: {
    days: { items: days },
    start: given(start),
    timeZone: given(timeZone),
    duration: given(printDuration(durationSeconds)),
    excludedDates: excludedDates.length === 0 ? undefined : { items: excludedDates },
  },
});

function ofSet(set: MachineSetSpec): Fields {
  const parallelism = (strategy: RollingStrategy | undefined): FieldValue =>
    orDefault(strategy?.maxParallelism, 1);
  const drain = set.drainTimeoutSeconds && printDuration(set.drainTimeoutSeconds);
  return {
    ...ofSource(set.source),
    'bootstrapSpec.clusterUUID': given(set.bootstrapSpec?.clusterUUID),
    'bootstrapSpec.snapshot': given(set.bootstrapSpec?.snapshot),
    'updateStrategy.rolling.maxParallelism': parallelism(set.updateStrategy),
    'upgradeStrategy.rolling.maxParallelism': parallelism(set.upgradeStrategy),
    'deleteStrategy.rolling.maxParallelism': set.deleteStrategy?.isUnset
      ? given('no limit')
      : parallelism(set.deleteStrategy),
    drainTimeout: orDefault(drain, printDuration(DRAIN_SECONDS.default)),
    maxSurge: orDefault(set.maxSurge, 1),
    ...ofRepair(set.repair),
    ...ofEntries('nodeLabels', set.nodeLabels),
    ...ofEntries('nodeTaints', set.nodeTaints),
    ...ofDocument(set),
  };
}

const ofRepair = ({ enabled, afterSeconds, maxUnhealthy }: RepairPolicy = {}): Fields => ({
  'repair.enabled': orDefault(enabled, true),
  'repair.after': orDefault(
    afterSeconds && printDuration(afterSeconds),
    printDuration(REPAIR_SECONDS.default),
  ),
  'repair.maxUnhealthy': orDefault(maxUnhealthy, DEFAULT_MAX_UNHEALTHY),
});

function ofSource(source: MachineSource): Fields {
  switch (source.kind) {
    case 'managed':
      return { 'managed.provider': given(source.provider), 'managed.size': ofSize(source) };
    case 'machines':
      return { machines: { items: source.machineIds } };
    case 'class':
      return {
        'machineClass.name': given(source.className),
        ...(source.autoscale
          ? {
              'machineClass.autoscale.min': given(source.autoscale.min),
              'machineClass.autoscale.max': given(source.autoscale.max),
            }
          : { 'machineClass.size': given(source.size) }),
      };
    default:
      return assertNever(source);
  }
}

/** An operator can redefine a size, so its name alone may not change. */
function ofSize(source: Extract<MachineSource, { kind: 'managed' }>): FieldValue | undefined {
  const resources = resourcesOf(source);
  if (resources === undefined) {
    return given(source.size);
  }
  const { machines, shape, etcdQuotaBytes } = resources;
  const gib = (bytes: number): string => `${Number((bytes / 2 ** 30).toFixed(2))} GiB`;
  return given(
    `${source.size} (${machines} x ${shape.cpus} CPU, ${gib(shape.memoryBytes)} memory, ${gib(shape.diskBytes)} disk; etcd ${gib(etcdQuotaBytes)})`,
  );
}

const ofMachine = (machine: MachineSpec): Fields => ({
  locked: orDefault(machine.locked || undefined, false),
  'install.disk': given(machine.installDisk),
  'install.diskSelector': given(machine.installDiskSelector),
  ...ofDocument(machine),
});

type Common = Pick<MachineSpec, 'labels' | 'annotations' | 'patches' | 'systemExtensions' | 'kernelArgs'>;

const ofEntries = (key: string, texts: Common['labels'] = {}): Fields =>
  Object.fromEntries(
    Object.entries(texts).map(([name, text]) => [`${key}.${name}`, { text, isPrivate: true }]),
  );

function ofDocument({ labels, annotations, patches, systemExtensions, kernelArgs }: Common): Fields {
  return {
    ...ofEntries('labels', labels),
    ...ofEntries('annotations', annotations),
    systemExtensions: systemExtensions && { items: systemExtensions },
    kernelArgs: kernelArgs && { items: kernelArgs, isPrivate: true },
    ...ofContents('patches', patches, ({ idOverride }) => ({ idOverride })),
  };
}

function ofContents<T extends { readonly name: string; readonly content: string }>(
  path: string,
  list: readonly T[],
  settingsOf: (item: T) => Record<string, string | undefined>,
): Fields {
  const fields = list.flatMap((item): [string, FieldValue | undefined][] => [
    [`${path}[${item.name}]`, { content: item.content }],
    ...Object.entries(settingsOf(item)).map(([key, text]): [string, FieldValue | undefined] => [
      `${path}[${item.name}].${key}`,
      given(text),
    ]),
  ]);
  return { ...Object.fromEntries(fields), [path]: { items: list.map(({ name }) => name), isOrder: true } };
}
