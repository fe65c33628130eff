/** A machine's COSI resources, computed on request: Talos's YAML, plus protobuf for simple ones. */
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { discoveredVolumes, diskViews, systemDiskOf } from '../storage/disks';
import { unmetConditions } from '../machine-health';
import { NETWORK_RESOURCES } from './network-resources';
import { defineResource, type ResourceView, type ResourceType } from './resource-definitions';
import type { Machine, Stage } from '../machine-environment';
import { platformOf, schematicTextOf } from '../lifecycle/running-image';
import { systemVolumes } from '../storage/system-volumes';
import { userVolumes } from '../storage/user-volumes';
import { enforcesSelinux } from '../machine-record';

const STAGES: Readonly<Record<Stage, number>> = {
  booting: 1,
  installing: 2,
  maintenance: 3,
  running: 4,
  rebooting: 5,
  'shutting down': 6,
  resetting: 7,
  upgrading: 8,
};

const texts = (...values: readonly string[]): Uint8Array => {
  const writer = new BinaryWriter();
  values.forEach((value, index) => value !== '' && writer.uint32(((index + 1) << 3) | 2).string(value));
  return writer.finish();
};

export async function machineStatus(machine: Machine): Promise<ResourceView[]> {
  const unmet = await unmetConditions(machine);
  const writer = new BinaryWriter();
  writer.uint32(8).int32(STAGES[machine.stage]);
  const inner = writer.uint32(18).fork();
  if (unmet.length === 0) {
    inner.uint32(8).bool(true);
  }
  for (const condition of unmet) {
    inner.uint32(18).bytes(texts(condition.name, condition.reason));
  }
  inner.join();
  const status = { ready: unmet.length === 0, unmetConditions: unmet };
  return [{ id: 'machine', spec: { stage: machine.stage, status }, proto: writer.finish() }];
}

const discovered = ({ config, world, record }: Machine): Affiliate[] =>
  config === undefined ? [] : world.discovery.listedBy(record.ref, config);

async function affiliates(machine: Machine): Promise<ResourceView[]> {
  return discovered(machine).map((affiliate) => ({
    id: affiliate.nodeId,
    spec: describe(affiliate, { nodename: affiliate.nodename }),
  }));
}

async function members(machine: Machine): Promise<ResourceView[]> {
  return discovered(machine).map((affiliate) => ({
    id: affiliate.nodename || affiliate.hostname,
    spec: describe(affiliate, {}),
  }));
}

type Affiliate = ReturnType<Machine['world']['discovery']['affiliates']>[number];

function describe(affiliate: Affiliate, more: Record<string, unknown>): Record<string, unknown> {
  const { nodeId, addresses, hostname, machineType, operatingSystem, apiServerPort } = affiliate;
  return {
    nodeId,
    addresses,
    hostname,
    ...more,
    machineType,
    operatingSystem,
    ...(apiServerPort === undefined ? {} : { controlPlane: { port: apiServerPort } }),
  };
}

async function nodeStatus(machine: Machine): Promise<ResourceView[]> {
  const node = await machine.kube?.nodeState();
  if (node === undefined) {
    return [];
  }
  const { ready: nodeReady, unschedulable, labels, annotations } = node;
  return [
    {
      id: machine.hostname,
      spec: { nodename: machine.hostname, nodeReady, unschedulable, labels, annotations },
    },
  ];
}

async function staticPods({ kube, hostname }: Machine): Promise<ResourceView[]> {
  return (kube?.staticPods() ?? []).map(({ name, status }) => ({
    id: `kube-system/${name}-${hostname}`,
    spec: status,
  }));
}

/** Only control planes have manifests. Each is a list of objects. */
async function manifests({ config, kube }: Machine): Promise<ResourceView[]> {
  const made = config?.role === 'controlplane' ? kube?.manifests() : undefined;
  return Object.entries(made ?? {}).map(([id, objects]) => ({ id, spec: objects }));
}

/** The Image Factory records the schematic ID as the last extension. */
async function extensionStatuses(machine: Machine): Promise<ResourceView[]> {
  const { schematicId, world } = machine;
  const extensions = (world.imageFactory.extensionsOf(schematicId) ?? []).map((name) => ({
    name: name.slice(name.lastIndexOf('/') + 1),
    version: 'simulated',
  }));
  const all =
    schematicId === ''
      ? []
      : [...extensions, { name: 'schematic', version: schematicId, extraInfo: schematicTextOf(machine) }];
  return all.map((metadata, index) => ({
    id: String(index),
    spec: { image: `${index}.${metadata.name}.sqsh`, metadata },
  }));
}

const whenConfigured =
  (view: (machine: Machine) => ResourceView[]) =>
  async (machine: Machine): Promise<ResourceView[]> =>
    machine.config === undefined ? [] : view(machine);

export const RESOURCE_TYPES: Readonly<Record<string, ResourceType>> = {
  'ResourceDefinitions.meta.cosi.dev': {
    namespace: 'meta',
    columns: { Aliases: '{.aliases[:]}' },
    view: async ({ talosMinor }) =>
      Object.entries(RESOURCE_TYPES)
        .filter(([, { since = 0 }]) => since <= talosMinor)
        .map(defineResource),
  },
  'CPUStats.perf.talos.dev': {
    namespace: 'perf',
    view: async ({ record }) => [
      { id: 'latest', spec: { cpu: Array.from({ length: record.cpus }, () => ({ user: 0, system: 0 })) } },
    ],
  },
  'MemoryStats.perf.talos.dev': {
    namespace: 'perf',
    view: async ({ record }) => [{ id: 'latest', spec: { total: Math.floor(record.memoryBytes / 1024) } }],
  },
  'MachineStatuses.runtime.talos.dev': {
    namespace: 'runtime',
    columns: { Stage: '{.stage}', Ready: '{.status.ready}' },
    view: machineStatus,
  },
  'NodeAddressSortAlgorithms.net.talos.dev': {
    since: 9,
    namespace: 'network',
    view: async () => [{ id: 'default', spec: { addressSortAlgorithm: 'v1' } }],
  },
  'Versions.runtime.talos.dev': {
    since: 10,
    namespace: 'runtime',
    columns: { Name: '{.name}', Version: '{.version}' },
    view: async ({ talosVersion }) => [
      {
        id: 'version',
        spec: { version: `v${talosVersion}`, name: 'Talos (simulated)' },
        proto: texts(`v${talosVersion}`, 'Talos (simulated)'),
      },
    ],
  },
  'VolumeStatuses.block.talos.dev': {
    namespace: 'runtime',
    view: async (machine) => [...systemVolumes(machine.config?.text), ...userVolumes(machine)],
  },
  'SystemDisks.block.talos.dev': {
    namespace: 'runtime',
    view: async ({ record }) => {
      const diskID = systemDiskOf(record);
      if (diskID === undefined) {
        return [];
      }
      const devPath = `/dev/${diskID}`;
      return [{ id: 'system-disk', spec: { diskID, devPath }, proto: texts(diskID, devPath) }];
    },
  },
  'Disks.block.talos.dev': { namespace: 'runtime', view: async ({ record }) => diskViews(record) },
  'DiscoveredVolumes.block.talos.dev': {
    namespace: 'runtime',
    view: async ({ record }) => discoveredVolumes(record),
  },
  'ExtensionStatuses.runtime.talos.dev': { namespace: 'runtime', view: extensionStatuses },
  'PlatformMetadatas.talos.dev': {
    namespace: 'runtime',
    columns: { Platform: '{.platform}' },
    view: async (machine) => [
      { id: 'platformmetadata', spec: { platform: platformOf(machine) }, proto: texts(platformOf(machine)) },
    ],
  },
  'SecurityStates.talos.dev': {
    namespace: 'runtime',
    columns: { SecureBoot: '{.secureBoot}' },
    view: async ({ record, record: { secureBoot = false } }) => [
      {
        id: 'securitystate',
        spec: { secureBoot, ...(enforcesSelinux(record) && { selinuxState: 'enabled, enforcing' }) },
        proto: new BinaryWriter().uint32(8).bool(secureBoot).finish(),
      },
    ],
  },
  'Identities.cluster.talos.dev': {
    namespace: 'cluster',
    view: whenConfigured(({ record }) => [
      { id: 'local', spec: { nodeId: record.nodeId }, proto: texts(record.nodeId ?? '') },
    ]),
  },
  'Infos.cluster.talos.dev': {
    namespace: 'cluster',
    view: whenConfigured(({ config }) => [
      {
        id: 'current',
        spec: { clusterId: config?.clusterId, clusterName: config?.clusterName },
        proto: texts(config?.clusterId ?? '', config?.clusterName ?? ''),
      },
    ]),
  },
  'Affiliates.cluster.talos.dev': { namespace: 'cluster', view: affiliates },
  'Members.cluster.talos.dev': {
    namespace: 'cluster',
    columns: {
      Hostname: '{.hostname}',
      'Machine Type': '{.machineType}',
      OS: '{.operatingSystem}',
      Addresses: '{.addresses}',
    },
    view: members,
  },
  ...NETWORK_RESOURCES,
  'HostnameStatuses.net.talos.dev': {
    namespace: 'network',
    view: async ({ hostname }) => [
      { id: 'hostname', spec: { hostname, domainname: '' }, proto: texts(hostname) },
    ],
  },
  'Nodenames.kubernetes.talos.dev': {
    namespace: 'k8s',
    view: whenConfigured(({ hostname, config }) => [
      {
        id: 'nodename',
        spec: {
          nodename: hostname,
          hostnameVersion: '1',
          skipNodeRegistration: config?.skipNodeRegistration === true,
        },
      },
    ]),
  },
  'NodeStatuses.kubernetes.talos.dev': { namespace: 'k8s', view: nodeStatus },
  'SchedulerConfigs.kubernetes.talos.dev': {
    namespace: 'controlplane',
    view: whenConfigured(({ config }) =>
      config?.cluster.scheduler === undefined
        ? []
        : [{ id: 'kube-scheduler', spec: { config: config.cluster.scheduler.config ?? {} } }],
    ),
  },
  'StaticPods.kubernetes.talos.dev': {
    namespace: 'k8s',
    view: async ({ kube }) =>
      (kube?.wantedPods ?? []).map(({ name, manifest }) => ({ id: name, spec: manifest })),
  },
  'StaticPodStatuses.kubernetes.talos.dev': { namespace: 'k8s', view: staticPods },
  'Manifests.kubernetes.talos.dev': { namespace: 'controlplane', view: manifests },
  'KubeletSpecs.kubernetes.talos.dev': {
    namespace: 'k8s',
    sensitive: true,
    view: whenConfigured(({ config }) => [{ id: 'kubelet', spec: { image: config?.kubeletImage } }]),
  },
  'EtcdMembers.etcd.talos.dev': {
    namespace: 'etcd',
    view: async ({ etcd }) => {
      if (etcd?.member === undefined) {
        return [];
      }
      const memberID = etcd.member.memberId.toString(16).padStart(16, '0');
      return [{ id: 'local', spec: { memberID }, proto: texts(memberID) }];
    },
  },
  'MachineTypes.config.talos.dev': {
    namespace: 'config',
    view: whenConfigured(({ config }) => [
      {
        id: 'machine-type',
        spec: config?.role,
        proto: new BinaryWriter()
          .uint32(8)
          .int32(config?.role === 'controlplane' ? 2 : 3)
          .finish(),
      },
    ]),
  },
  'MachineConfigs.config.talos.dev': {
    namespace: 'config',
    sensitive: true,
    view: whenConfigured(({ config }) => [
      {
        id: 'v1alpha1',
        spec: config?.text,
        proto: new BinaryWriter()
          .uint32(10)
          .bytes(Buffer.from(config?.text ?? ''))
          .finish(),
      },
    ]),
  },
  'SystemInformations.hardware.talos.dev': {
    namespace: 'hardware',
    view: async ({ record }) => [
      {
        id: 'systeminformation',
        spec: { manufacturer: 'Quorate', productName: 'simulated machine', uuid: record.machineId },
      },
    ],
  },
};
