/**
 * Prints a spec as a template that parses back to the same spec, so that syncing an export changes nothing. Long
 * contents go into separate files.
 */
import { Document } from 'yaml';
import type {
  ClusterSpec,
  HealthCheckSpec,
  MachineSetSpec,
  MachineSource,
  MachineSpec,
  PatchSpec,
} from '../clusters/cluster-spec';
import type { MaintenanceWindow } from '../clusters/maintenance-window';
import { assertNever } from '../shared/assert-never';
import { namedVersion } from '../versions/resolve-versions';
import { namesBackupInterval } from './read/read-features';
import { printDuration, printInterval, printSeconds } from './read/read-seconds';
import { printWithComments } from './carry-comments';
import { ContentFiles } from './content-files';
import { pickFeatures } from './feature-table';
import { printPoolSettings } from './pool-table';
import type { ManifestSpec } from '../manifest/manifest-spec';
import { withoutAbsent } from '../shared/records';

export interface PrintedTemplate {
  readonly template: string;
  /** File contents by path, relative to the template. */
  readonly files: Readonly<Record<string, string>>;
}

type Fields = Record<string, unknown>;

/** @param written is the text of the latest sync, whose comments are kept. */
export function printTemplate(spec: ClusterSpec, written = ''): PrintedTemplate {
  const files = new ContentFiles(contentsOf(spec));
  const documents = [
    clusterDocument(spec, files),
    setDocument(spec.controlPlane, files),
    ...spec.workers.map((set) => setDocument(set, files)),
    ...spec.machines.map((machine) => machineDocument(machine, files)),
  ].map(toDocument);
  return { template: printWithComments(documents, written).join('---\n'), files: files.written };
}

function contentsOf(spec: ClusterSpec): string[] {
  const sets = [spec, spec.controlPlane, ...spec.workers, ...spec.machines];
  return [
    ...sets.flatMap(({ patches }) => patches).map(({ content, written = content }) => written),
    ...[...spec.manifests, ...(spec.healthChecks ?? [])].map(({ content }) => content),
  ];
}

function toDocument(fields: Fields): Document {
  return new Document(withoutAbsent(fields), {
    version: '1.2',
    compat: 'yaml-1.1',
    aliasDuplicateObjects: false,
  });
}

const unlessEmpty = <T extends object>(value: T): T | undefined =>
  Object.keys(value).length === 0 ? undefined : value;

function clusterDocument(spec: ClusterSpec, files: ContentFiles): Fields {
  return {
    kind: 'Cluster',
    name: spec.name,
    ...metadata(spec),
    ttl: spec.ttlSeconds && printDuration(spec.ttlSeconds),
    kubernetes: withoutAbsent({
      version: `v${namedVersion(spec, 'kubernetesVersion')}`,
      manifests: unlessEmpty(spec.manifests.map((manifest) => printManifest(manifest, files))),
      healthchecks: unlessEmpty((spec.healthChecks ?? []).map((check) => printHealthCheck(check, files))),
    }),
    talos: { version: `v${namedVersion(spec, 'talosVersion')}` },
    features: printFeatures(spec),
    upgradeOrder: spec.upgradeOrder,
    maintenanceWindow: spec.maintenanceWindow && printWindow(spec.maintenanceWindow),
    patches: printPatches(spec.patches, files),
    ...overrides(spec),
  };
}

const printWindow = ({ days, start, timeZone, durationSeconds, excludedDates }: MaintenanceWindow): Fields =>
  withoutAbsent({
    days,
    start,
    timeZone,
    duration: printSeconds(durationSeconds),
    excludedDates: unlessEmpty(excludedDates),
  });

function setDocument(set: MachineSetSpec, files: ContentFiles): Fields {
  const isControlPlane = set.role === 'control-plane';
  return {
    kind: isControlPlane ? 'ControlPlane' : 'Workers',
    name: isControlPlane ? undefined : set.name,
    ...metadata(set),
    ...printSource(set.source),
    bootstrapSpec: set.bootstrapSpec,
    ...printPoolSettings(set),
    patches: printPatches(set.patches, files),
    ...overrides(set),
  };
}

function machineDocument(machine: MachineSpec, files: ContentFiles): Fields {
  const install = withoutAbsent({ disk: machine.installDisk, diskSelector: machine.installDiskSelector });
  return {
    kind: 'Machine',
    name: machine.machineId,
    ...metadata(machine),
    locked: machine.locked || undefined,
    install: unlessEmpty(install),
    patches: printPatches(machine.patches, files),
    ...overrides(machine),
  };
}

const metadata = ({ labels, annotations }: Pick<MachineSpec, 'labels' | 'annotations'>): Fields => ({
  labels: unlessEmpty(labels),
  annotations: unlessEmpty(annotations),
});

const overrides = ({
  systemExtensions,
  kernelArgs,
}: Pick<MachineSpec, 'systemExtensions' | 'kernelArgs'>): Fields => ({ systemExtensions, kernelArgs });

function printSource(source: MachineSource): Fields {
  switch (source.kind) {
    case 'managed':
      return { managed: { enabled: true, provider: source.provider, size: source.size } };
    case 'machines':
      return { machines: source.machineIds };
    case 'class':
      return {
        machineClass: {
          name: source.className,
          ...(source.autoscale
            ? { autoscale: { min: source.autoscale.min, max: source.autoscale.max } }
            : { size: source.size }),
        },
      };
    default:
      return assertNever(source);
  }
}

function printFeatures(spec: ClusterSpec): Fields | undefined {
  const isSwitch = ({ isExplicit, whenAbsent }: { isExplicit: boolean; whenAbsent: unknown }): boolean =>
    !isExplicit && whenAbsent === false;
  const switches = pickFeatures(spec.features, isSwitch);
  const { backupIntervalSeconds = 0, ...others } = pickFeatures(spec.features, (rules) => !isSwitch(rules));
  return unlessEmpty(
    withoutAbsent({
      ...Object.fromEntries(
        Object.entries(spec.features).filter(([name, value]) => name in switches && value === true),
      ),
      ...others,
      backupConfiguration: namesBackupInterval(spec)
        ? { interval: printInterval(backupIntervalSeconds) }
        : undefined,
    }),
  );
}

const printPatches = (patches: readonly PatchSpec[], files: ContentFiles): Fields[] | undefined =>
  unlessEmpty(
    patches.map(({ name, idOverride, content, written = content }) =>
      withoutAbsent({ name, idOverride, ...files.place('inline', 'patches', name, written) }),
    ),
  );

const printManifest = ({ name, mode, content }: ManifestSpec, files: ContentFiles): Fields => ({
  name,
  mode,
  ...files.place('inline', 'manifests', name, content),
});

const printHealthCheck = (
  { name, content, intervalSeconds }: HealthCheckSpec,
  files: ContentFiles,
): Fields => ({
  name,
  interval: printSeconds(intervalSeconds),
  ...files.place('job', 'healthchecks', name, content),
});
