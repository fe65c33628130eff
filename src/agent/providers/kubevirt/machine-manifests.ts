/** The objects of one machine. It boots the Talos ISO until its own disk has a system. */
import { DATA_DISK_SERIAL, ProviderError, type WorkRequest } from '../../sdk/infra-provider';
import { requireJoin } from '../../sdk/require-join';
import type { KubeVirtOptions } from './kubevirt-options';
import { networkPolicy } from './network-policy';
import { ANNOTATIONS, dataDiskName, imageName, LABELS, machineName, type Manifest } from './resources';

export interface MachineOptions extends KubeVirtOptions {
  readonly site: string;
  readonly link: boolean;
}

const IMAGE_BYTES = 2 * 2 ** 30;
/** The shutdown grace period: a hung guest must be off well within a power cycle's one-minute limit. */
const SHUTDOWN_SECONDS = 15;
/** Talos starts the API server once etcd is healthy. Until this passes, the disruption budget counts the member as down. */
const MEMBER_PROBE = { tcpSocket: { port: 6443 }, periodSeconds: 10, successThreshold: 3 };

/** A machine's objects in creation order. The VM comes last, so it never runs without its NetworkPolicy. */
export function machineManifests(
  request: WorkRequest,
  zone: string | undefined,
  options: MachineOptions,
): Manifest[] {
  const { id, clusterId, controlPlane = false } = request;
  if (clusterId === undefined) {
    throw new ProviderError('INVALID_CONFIG', 'the request has no cluster ID; upgrade the Quorate server');
  }
  const name = machineName(id);
  const labels = {
    [LABELS.site]: options.site,
    [LABELS.request]: id,
    [LABELS.cluster]: clusterId,
    ...(controlPlane && { [LABELS.controlPlane]: clusterId }),
  };
  const annotations = {
    [ANNOTATIONS.hostname]: request.name,
    [ANNOTATIONS.linked]: String(options.link),
    ...(zone !== undefined && { [ANNOTATIONS.zone]: zone }),
  };
  const template = {
    metadata: { labels, annotations: { 'kubevirt.io/allow-pod-bridge-network-live-migration': 'true' } },
    spec: {
      ...placement(clusterId, zone, options),
      ...resolvers(options),
      ...hardware(request, options),
      ...(controlPlane && { readinessProbe: MEMBER_PROBE }),
    },
  };
  const join = options.link ? [joinSecret(request, labels)] : [];
  return [
    { kind: 'NetworkPolicy', metadata: { name, labels }, spec: networkPolicy(id, clusterId, options) },
    ...join,
    ...volumes(request, options),
    {
      kind: 'VirtualMachine',
      metadata: { name, labels, annotations },
      spec: { runStrategy: 'Always', template },
    },
  ];
}

/** KubeVirt reads this Secret at each start of the machine. */
export const joinSecret = (request: WorkRequest, labels: Readonly<Record<string, string>>): Manifest => ({
  kind: 'Secret',
  metadata: { name: machineName(request.id), labels },
  stringData: { userdata: requireJoin(request).configDocuments },
});

/** The machine's DataVolumes. The VirtualMachine does not own them, so that a disk can outlive it. */
function volumes(
  request: WorkRequest,
  { site, storageClass, accessMode, volumeMode, imageFactory, link }: MachineOptions,
): Manifest[] {
  const volume = (name: string, bytes: number, source: object): Manifest => ({
    kind: 'DataVolume',
    metadata: {
      name,
      // Omit the request label: on an importer pod, it would select the machine's NetworkPolicy.
      labels: { [LABELS.site]: site },
      annotations: {
        [ANNOTATIONS.hostname]: request.name,
        'cdi.kubevirt.io/storage.deleteAfterCompletion': 'false',
      },
    },
    spec: {
      source,
      storage: {
        resources: { requests: { storage: String(bytes) } },
        ...(storageClass !== '' && { storageClassName: storageClass }),
        ...(accessMode !== '' && { accessModes: [accessMode] }),
        ...(volumeMode !== '' && { volumeMode }),
      },
    },
  });
  const [schematic, version] = [request.schematicId, request.talosVersion].map(encodeURIComponent);
  // The metal platform does not read user data.
  const url = `${imageFactory}/image/${schematic}/v${version}/${link ? 'nocloud' : 'metal'}-amd64.iso`;
  const name = machineName(request.id);
  const { diskBytes, dataDiskBytes } = request.shape;
  return [
    volume(name, diskBytes, { blank: {} }),
    ...(dataDiskBytes === undefined ? [] : [volume(dataDiskName(name), dataDiskBytes, { blank: {} })]),
    volume(imageName(name), IMAGE_BYTES, { http: { url } }),
  ];
}

/** KubeVirt's DHCP server gives the guest the resolvers of its launcher pod. */
const resolvers = ({ nameservers }: MachineOptions): object =>
  nameservers.length === 0 ? {} : { dnsPolicy: 'None', dnsConfig: { nameservers } };

function placement(clusterId: string, zone: string | undefined, options: MachineOptions): object {
  const term = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: { [LABELS.cluster]: clusterId } },
  };
  return {
    nodeSelector: {
      'kubernetes.io/arch': 'amd64',
      ...(zone !== undefined && { 'topology.kubernetes.io/zone': zone }),
    },
    affinity: {
      podAntiAffinity: options.requireSeparateHosts
        ? { requiredDuringSchedulingIgnoredDuringExecution: [term] }
        : { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: term }] },
    },
  };
}

function hardware({ id, shape }: WorkRequest, { binding, link }: MachineOptions): object {
  const name = machineName(id);
  const cdrom = { bus: 'sata', readonly: true };
  const hasDataDisk = shape.dataDiskBytes !== undefined;
  return {
    terminationGracePeriodSeconds: SHUTDOWN_SECONDS,
    domain: {
      firmware: { uuid: id },
      cpu: { cores: shape.cpus },
      resources: { requests: { memory: String(shape.memoryBytes) } },
      devices: {
        rng: {},
        disks: [
          { name: 'system', bootOrder: 1, disk: { bus: 'virtio' } },
          ...(hasDataDisk ? [{ name: 'data', serial: DATA_DISK_SERIAL, disk: { bus: 'virtio' } }] : []),
          { name: 'image', bootOrder: 2, cdrom },
          ...(link ? [{ name: 'join', cdrom }] : []),
        ],
        interfaces: [
          { name: 'default', ...(binding === 'bridge' ? { bridge: {} } : { binding: { name: binding } }) },
        ],
      },
    },
    networks: [{ name: 'default', pod: {} }],
    volumes: [
      { name: 'system', dataVolume: { name } },
      ...(hasDataDisk ? [{ name: 'data', dataVolume: { name: dataDiskName(name) } }] : []),
      { name: 'image', dataVolume: { name: imageName(name) } },
      ...(link ? [{ name: 'join', cloudInitNoCloud: { secretRef: { name } } }] : []),
    ],
  };
}
