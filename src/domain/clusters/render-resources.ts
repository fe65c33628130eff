/**
 * Renders a template's cluster, sets, machines, weighted patches and manifests for review, with contents redacted. Use
 * `printTemplate` for output that can be synced.
 */
import { withWantedBackups } from './backup-interval';
import { redactConfig } from '../machine-config/secrets/redact-config';
import { isManaged, type ClusterSpec, type MachineSetSpec, type MachineSpec } from './cluster-spec';
import { listMachineSets } from './list-machine-sets';
import { listTenantPatches, type TenantPatchDraft } from './list-tenant-patches';
import { withoutAbsent } from '../shared/records';

export interface RenderedResource {
  readonly kind: 'Cluster' | 'MachineSet' | 'Machine' | 'ConfigPatch' | 'Manifest' | 'HealthCheck';
  /** The resource name, unique within its kind and cluster. */
  readonly name: string;
  readonly spec: Readonly<Record<string, unknown>>;
}

export function renderResources(spec: ClusterSpec): RenderedResource[] {
  return [
    clusterResource(withWantedBackups(spec)),
    ...listMachineSets(spec).map(({ name, replicas }) => machineSetResource(findSet(spec, name), replicas)),
    ...spec.machines.map(machineResource),
    ...listTenantPatches(spec).map(patchResource),
    ...spec.manifests.map(({ name, mode, content }): RenderedResource => ({
      kind: 'Manifest',
      name,
      spec: { mode, content: redactConfig(content) },
    })),
    ...(spec.healthChecks ?? []).map(({ name, content, intervalSeconds }): RenderedResource => ({
      kind: 'HealthCheck',
      name,
      spec: { intervalSeconds, content: redactConfig(content) },
    })),
  ];
}

function findSet({ controlPlane, workers }: ClusterSpec, name: string): MachineSetSpec {
  return workers.find((set) => set.name === name) ?? controlPlane;
}

function clusterResource(spec: ClusterSpec): RenderedResource {
  const { name, labels, annotations, talosVersion, kubernetesVersion, features } = spec;
  const { systemExtensions, kernelArgs, follows, maintenanceWindow, upgradeOrder } = spec;
  return {
    kind: 'Cluster',
    name,
    spec: withoutAbsent({
      managed: isManaged(spec),
      talosVersion,
      kubernetesVersion,
      follows,
      maintenanceWindow,
      upgradeOrder,
      ttlSeconds: spec.ttlSeconds,
      labels,
      annotations,
      features,
      systemExtensions,
      kernelArgs,
    }),
  };
}

function machineSetResource(set: MachineSetSpec, replicas: number): RenderedResource {
  const { name, patches: _, ...rest } = set;
  return { kind: 'MachineSet', name, spec: withoutAbsent({ ...rest, replicas }) };
}

function machineResource({ machineId, patches: _, ...rest }: MachineSpec): RenderedResource {
  return { kind: 'Machine', name: machineId, spec: withoutAbsent({ ...rest }) };
}

function patchResource({ setName, machineId, name, weight, content }: TenantPatchDraft): RenderedResource {
  const target = machineId ?? setName ?? 'cluster';
  return {
    kind: 'ConfigPatch',
    name: `${weight}-${target}-${name}`,
    spec: withoutAbsent({ weight, machineSet: setName, machine: machineId, content: redactConfig(content) }),
  };
}
