import { z } from 'zod';
import type { ComponentVersions } from '../../../domain/kubernetes/components';
import {
  MACHINE_STAGES,
  type EtcdFacts,
  type MachineFacts,
  type ServiceFact,
} from '../../../domain/machines/machine-facts';
import {
  EtcdMemberAlarm_AlarmType,
  MachineServiceService,
  type EtcdMemberStatus,
  type ServiceInfo,
  type EtcdMemberAlarm,
} from '../../../generated/proto/talos/machine/machine';
import { unary } from '../../../platform/plumbing/grpc-unary';
import type { TalosTarget } from '../../../reconcile/ports/talos-machines';
import { kubeletSpec, staticPods } from './gather-components';
import { inspectBootPartition } from './inspect-boot-partition';
import { readBootAge } from './read-boot-age';
import { readDiskSpace } from './read-disk-space';
import { readNetwork } from './read-network';
import { failedVolumes, waitingServices } from './read-waits';
import { listResources, parseSpec, readResource } from '../read-resource';
import { schematicFacts } from '../read-running-image';
import { readFile } from '../read-file';
import type { TalosConnection } from '../connection/talos-connection';
import { isKonnectivityKilled, withoutExcusedPods } from './excuse-static-pods';

const MachineStatus = z.object({
  stage: z.enum(MACHINE_STAGES).catch('unknown'),
  status: z
    .object({
      ready: z.boolean().default(false),
      unmetConditions: z.array(z.object({ name: z.string(), reason: z.string().optional() })).nullish(),
    })
    .optional(),
});
const Version = z.object({ version: z.string() });
const Hardware = z.object({ uuid: z.string().min(1) });
const Identity = z.object({ nodeId: z.string() });
const Nodename = z.object({ nodename: z.string().min(1) });
const NodeStatus = z.object({
  nodeReady: z.boolean().default(false),
  unschedulable: z.boolean().default(false),
});

type Gathered = Omit<MachineFacts, 'contact' | 'error' | 'kubernetesReady'>;

/** Facts that only a reboot changes. They are cached with the boot ID, because a connection can outlive a boot. */
const FIXED_FACTS = ['bootId', 'talosVersion', 'nodeId', 'uuid', 'schematicId'] as const;
/** Facts of the same kind that most machines do not have. */
const RARE_FACTS = ['overlay', 'lacksBootLoader'] as const;
const factsOfBoot = new WeakMap<TalosConnection, Gathered>();

/** Makes the calls at once, except those that depend on the list of services. A fact whose call fails is absent. */
export async function gatherMachineFacts(
  connection: TalosConnection,
  { role, hasOnlySystemVolumes }: Pick<TalosTarget, 'role' | 'hasOnlySystemVolumes'>,
  boot: Pick<Gathered, 'bootId'>,
  deadline: number,
): Promise<Gathered> {
  const known = factsOfBoot.get(connection);
  const fixed =
    known !== undefined && known.bootId === boot.bootId
      ? [Promise.resolve(known)]
      : [talosVersion, identity, hardware, schematicFacts, inspectBootPartition].map((read) =>
          read(connection, deadline),
        );
  const listed = services(connection, deadline).catch((): Gathered => ({}));
  const parts = await Promise.all(
    [
      machineStatus(connection, deadline),
      ...fixed,
      networkOf(connection, boot, deadline),
      hostname(connection, deadline),
      listed,
      hasOnlySystemVolumes === true
        ? listed.then((facts) => (hasSystemVolumes(facts) ? {} : failedVolumes(connection, deadline)))
        : failedVolumes(connection, deadline),
      nodeStatus(connection, deadline),
      kubeletSpec(connection, deadline),
      nodeName(connection, deadline),
      ...(role === 'control-plane'
        ? [
            listed.then((facts) => (isEtcdStopped(facts) ? {} : etcdFacts(connection, deadline))),
            staticPods(connection, deadline),
            readBootAge(connection, deadline),
          ]
        : [readDiskSpace(connection, deadline)]),
    ].map((part) => part.catch((): Gathered => ({}))),
  );
  const facts = parts.reduce((all, part) => ({ ...all, ...part, ...versionsOf(all, part) }), boot);
  rememberBoot(connection, facts);
  return facts;
}

/** Talos starts these services only after it has mounted their volumes. */
const hasSystemVolumes = ({ services: listed }: Gathered): boolean =>
  ['etcd', 'kubelet'].every((id) => listed?.[id]?.state === 'Running');

/** Addresses change rarely, and reading them lists all routes. */
const NETWORK_MAX_AGE_MS = 10 * 60_000;
const networks = new WeakMap<TalosConnection, { readonly facts: Gathered; readonly until: number }>();

async function networkOf(connection: TalosConnection, boot: Gathered, deadline: number): Promise<Gathered> {
  const known = networks.get(connection);
  if (known !== undefined && known.facts.bootId === boot.bootId && Date.now() < known.until) {
    return known.facts;
  }
  const facts = { ...boot, ...(await readNetwork(connection, deadline)) };
  // A machine without a default route may still be waiting for DHCP.
  if (facts.network?.mtu !== undefined) {
    networks.set(connection, { facts, until: Date.now() + NETWORK_MAX_AGE_MS });
  }
  return facts;
}

/** Caches nothing during boot, when the list of extensions can still be empty. */
function rememberBoot(connection: TalosConnection, facts: Gathered): void {
  if (facts.stage === 'running' && FIXED_FACTS.every((name) => facts[name] !== undefined)) {
    const names = [...FIXED_FACTS, ...RARE_FACTS].filter((name) => facts[name] !== undefined);
    factsOfBoot.set(connection, Object.fromEntries(names.map((name) => [name, facts[name]])));
  }
}

/** Merges the component versions from Talos's two sources. */
function versionsOf(...parts: readonly Gathered[]): Pick<Gathered, 'kubernetesVersions'> {
  const found = parts.flatMap(({ kubernetesVersions }) => kubernetesVersions ?? []);
  return found.length === 0 ? {} : { kubernetesVersions: Object.assign({}, ...found) as ComponentVersions };
}

export async function talosVersion({ machine }: TalosConnection, deadline: number): Promise<Gathered> {
  const { messages } = await unary(machine, MachineServiceService.version, {}, deadline);
  const tag = messages[0]?.version?.tag;
  return tag === undefined || tag === '' ? {} : { talosVersion: tag.replace(/^v/, '') };
}

/**
 * In maintenance mode the Version call needs Talos 1.13, and the Version resource 1.10. Talos 1.9 is distinguished from
 * 1.8 by a resource type that it introduced.
 */
export async function maintenanceVersion(connection: TalosConnection, deadline: number): Promise<Gathered> {
  try {
    const spec = await readResource(
      connection,
      ['runtime', 'Versions.runtime.talos.dev', 'version'],
      deadline,
    );
    return { talosVersion: Version.parse(spec).version.replace(/^v/, '') };
  } catch {
    const type = 'nodeaddresssortalgorithms.net.talos.dev';
    await readResource(connection, ['meta', 'ResourceDefinitions.meta.cosi.dev', type], deadline);
    return { minTalosVersion: '1.9.0' };
  }
}

/** The system disk exists once Talos is installed. */
export async function systemDisk(connection: TalosConnection, deadline: number): Promise<Gathered> {
  const found = await listResources(connection, ['runtime', 'SystemDisks.block.talos.dev'], deadline);
  return { isInstalled: found.length > 0 };
}

export async function machineStatus(connection: TalosConnection, deadline: number): Promise<Gathered> {
  const { stage, status } = MachineStatus.parse(
    await readResource(connection, ['runtime', 'MachineStatuses.runtime.talos.dev', 'machine'], deadline),
  );
  const reported = status?.unmetConditions ?? [];
  const wasKilled = await isKonnectivityKilled(connection, reported, deadline);
  const unmetConditions = withoutExcusedPods(reported, wasKilled).map((c) => c.name);
  const ready = status?.ready === true || (reported.length > 0 && unmetConditions.length === 0);
  return { stage, ready, unmetConditions, ...(wasKilled && { konnectivityKilled: true }) };
}

export async function hardware(connection: TalosConnection, deadline: number): Promise<Gathered> {
  const resource = ['hardware', 'SystemInformations.hardware.talos.dev', 'systeminformation'] as const;
  return Hardware.parse(await readResource(connection, resource, deadline));
}

async function identity(connection: TalosConnection, deadline: number): Promise<Gathered> {
  return Identity.parse(
    await readResource(connection, ['cluster', 'Identities.cluster.talos.dev', 'local'], deadline),
  );
}

/** The kernel's boot ID, which changes on every reboot. */
export async function bootId(connection: TalosConnection, deadline: number): Promise<Gathered> {
  const text = (await readFile(connection, '/proc/sys/kernel/random/boot_id', deadline)).trim();
  return text === '' ? {} : { bootId: text };
}

async function hostname({ machine }: TalosConnection, deadline: number): Promise<Gathered> {
  const { messages } = await unary(machine, MachineServiceService.hostname, {}, deadline);
  const name = messages[0]?.hostname;
  return name === undefined || name === '' ? {} : { hostname: name };
}

async function services({ machine }: TalosConnection, deadline: number): Promise<Gathered> {
  const { messages } = await unary(machine, MachineServiceService.serviceList, {}, deadline);
  const list = messages[0]?.services ?? [];
  return { services: Object.fromEntries(list.map((s) => [s.id, serviceFact(s)])), ...waitingServices(list) };
}

function serviceFact({ state, health }: ServiceInfo): ServiceFact {
  const healthy = health === undefined || health.unknown ? 'unknown' : health.healthy;
  return { state, healthy, ...(health?.lastChange && { since: health.lastChange.toISOString() }) };
}

/** A machine has at most one NodeStatus, named after its Node, and none if it does not register. */
async function nodeStatus(connection: TalosConnection, deadline: number): Promise<Gathered> {
  const [found] = await listResources(connection, ['k8s', 'NodeStatuses.kubernetes.talos.dev'], deadline);
  if (found === undefined) {
    return {};
  }
  const { nodeReady, unschedulable } = NodeStatus.parse(parseSpec(found.yaml));
  return { nodeReady, ...(unschedulable && { isCordoned: true }) };
}

async function nodeName(connection: TalosConnection, deadline: number): Promise<Gathered> {
  const spec = await readResource(
    connection,
    ['k8s', 'Nodenames.kubernetes.talos.dev', 'nodename'],
    deadline,
  );
  return { nodeName: Nodename.parse(spec).nodename };
}

const STOPPED_STATES = ['Initialized', 'Starting', 'Waiting', 'Preparing', 'Finished', 'Failed'];

/** While etcd does not run, Talos holds every etcd call until its deadline, which would delay the whole probe. */
const isEtcdStopped = ({ services: listed }: Gathered): boolean =>
  STOPPED_STATES.includes(listed?.['etcd']?.state ?? '');

export async function etcdFacts({ machine }: TalosConnection, deadline: number): Promise<Gathered> {
  const [list, status, alarms] = await Promise.all([
    unary(machine, MachineServiceService.etcdMemberList, { queryLocal: true }, deadline),
    unary(machine, MachineServiceService.etcdStatus, {}, deadline),
    unary(machine, MachineServiceService.etcdAlarmList, {}, deadline),
  ]);
  const own = status.messages[0]?.memberStatus;
  if (own === undefined) {
    return {};
  }
  const members = list.messages[0]?.members ?? [];
  // An alarm outlives its member, also through a restore, and NOSPACE keeps blocking writes.
  const isInherited = ({ alarm, memberId }: EtcdMemberAlarm): boolean =>
    alarm === EtcdMemberAlarm_AlarmType.NOSPACE && !members.some(({ id }) => id === memberId);
  const clientUrls = members.find(({ id }) => id === own.memberId)?.clientUrls ?? [];
  const [clientPort] = clientUrls.flatMap((url) => /^https:.*:(\d{1,5})$/.exec(url)?.[1] ?? []);
  const raised = alarms.messages
    .flatMap((m) => m.memberAlarms)
    .filter(
      (a) => (a.memberId === own.memberId || isInherited(a)) && a.alarm !== EtcdMemberAlarm_AlarmType.NONE,
    )
    .map((a) => alarmName(a.alarm));
  const facts: EtcdFacts = {
    memberId: hex(own.memberId),
    members: members.map((m) => ({ id: hex(m.id), hostname: m.hostname, isLearner: m.isLearner })),
    ...(own.leader === 0n ? {} : { leaderId: hex(own.leader) }),
    isLearner: own.isLearner,
    alarms: [...new Set(raised), ...ownErrors(own)],
    sizeBytes: Number(own.dbSize),
    usedBytes: Number(own.dbSizeInUse),
    ...(clientPort !== undefined && { clientPort: Number(clientPort) }),
  };
  return { etcd: facts };
}

/** etcd lists all members' alarms as errors here, but an alarm counts only for the member that raised it. */
const ownErrors = ({ errors }: EtcdMemberStatus): string[] => errors.filter((e) => !/^\s*memberID:/i.test(e));

/** Falls back to the number for an unknown alarm type. */
const alarmName = (alarm: number): string => EtcdMemberAlarm_AlarmType[alarm] ?? String(alarm);

/** Formats a member ID as etcdctl and talosctl do. */
const hex = (id: bigint): string => id.toString(16).padStart(16, '0');
