/** The values in force of a cluster's template fields, defaults included. */
import { wantedBackupSeconds } from '../clusters/backup-interval';
import {
  type ClusterSpec,
  type MachineSetSpec,
  type MachineSource,
  type MachineSpec,
} from '../clusters/cluster-spec';
import { setPath } from '../clusters/set-path';
import { usesKonnectivity } from '../konnectivity/konnectivity';
import type { MaintenanceWindow } from '../clusters/maintenance-window';
import { assertNever } from '../shared/assert-never';
import { resourcesOf } from '../sizes/size-tiers';
import { namesBackupInterval } from './read/read-features';
import { printDuration } from './read/read-seconds';
import { namedVersion, type VersionPart } from '../versions/resolve-versions';
import { FEATURE_NAMES, FEATURES, type FeatureName, type FeatureWhere } from './feature-table';
import { given, ofEntries, orDefault, type FieldValue, type FieldValues } from './field-value';
import { listPoolSettings } from './pool-table';

export interface ClusterState {
  readonly spec: ClusterSpec;
  readonly deletionProtection: boolean;
  readonly konnectivityDefault: boolean;
}

/** The fields of each document, by its path. */
export function listTemplateFields(cluster: ClusterState): Map<string, FieldValues> {
  const { controlPlane, workers, machines } = cluster.spec;
  return new Map([
    ['Cluster', ofCluster(cluster)],
    ...[controlPlane, ...workers].map((set) => [setPath(set), ofSet(set)] as const),
    ...machines.map((machine) => [`Machine[${machine.machineId}]`, ofMachine(machine)] as const),
  ]);
}

function ofCluster(cluster: ClusterState): FieldValues {
  const { spec } = cluster;
  return {
    'kubernetes.version': ofVersion(spec, 'kubernetesVersion'),
    'talos.version': ofVersion(spec, 'talosVersion'),
    ttl: given(spec.ttlSeconds && printDuration(spec.ttlSeconds)),
    ...ofFeatures(cluster),
    upgradeOrder: orDefault(spec.upgradeOrder, 'normal'),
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

function ofFeatures({ spec, deletionProtection, konnectivityDefault }: ClusterState): FieldValues {
  const seconds = wantedBackupSeconds(spec);
  const interval = seconds === 0 ? 'off' : printDuration(seconds);
  const isProtectionNamed = spec.features.deletionProtection !== undefined;
  const ofCluster: Record<FeatureWhere<{ whenAbsent: null }>, FieldValues[string]> = {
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
  const fields: FieldValues = { ...others, 'backupConfiguration.interval': backupIntervalSeconds };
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

function ofSet(set: MachineSetSpec): FieldValues {
  return {
    ...ofSource(set.source),
    'bootstrapSpec.clusterUUID': given(set.bootstrapSpec?.clusterUUID),
    'bootstrapSpec.snapshot': given(set.bootstrapSpec?.snapshot),
    ...listPoolSettings(set),
    ...ofDocument(set),
  };
}

function ofSource(source: MachineSource): FieldValues {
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

const ofMachine = (machine: MachineSpec): FieldValues => ({
  locked: orDefault(machine.locked || undefined, false),
  'install.disk': given(machine.installDisk),
  'install.diskSelector': given(machine.installDiskSelector),
  ...ofDocument(machine),
});

type Common = Pick<MachineSpec, 'labels' | 'annotations' | 'patches' | 'systemExtensions' | 'kernelArgs'>;

function ofDocument({ labels, annotations, patches, systemExtensions, kernelArgs }: Common): FieldValues {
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
): FieldValues {
  const fields = list.flatMap((item): [string, FieldValue | undefined][] => [
    [`${path}[${item.name}]`, { content: item.content }],
    ...Object.entries(settingsOf(item)).map(([key, text]): [string, FieldValue | undefined] => [
      `${path}[${item.name}].${key}`,
      given(text),
    ]),
  ]);
  return { ...Object.fromEntries(fields), [path]: { items: list.map(({ name }) => name), isOrder: true } };
}
