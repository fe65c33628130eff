/** A one-machine control plane takes a Talos patch release, and something happens in one phase of its replacement. */
import { HOLDS } from '../holds';
import { again, lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import type { Machine } from '../universe/machine';
import { sized } from '../universe/orders';
import type { World } from '../universe/world';

const MINUTE = 60_000;
/** Longer than the wait for a backup, and the whole replacement. */
const WATCH_MS = 12 * MINUTE;
/** A cluster counts as Ready until a probe has seen its fault. */
const FAULT_NOTICE_MS = 2 * MINUTE;

/** In order. In `released`, the old machine is still a voter, and its removal has been requested. */
export const PHASES = ['requested', 'booted', 'installing', 'learner', 'voter', 'released', 'left'] as const;
export type Phase = (typeof PHASES)[number];

interface Pair {
  readonly old: Machine;
  readonly successor: Machine | undefined;
}

type Event = (simulation: IncidentTarget, cluster: LivingCluster, pair: Pair) => void | Promise<void>;

const nextPatch = (version: string): string => version.replace(/\d+$/, (patch) => String(Number(patch) + 1));

const FAULTS = {
  destroyed: (machine) => (machine.exists = false),
  hangs: (machine) => (machine.isHung = true),
  stops: (machine) => (machine.isOff = true),
  breaks: (machine) => Object.assign(machine, { isOff: true, isBroken: true }),
  reboots: (machine) => machine.reboot('fate', MINUTE),
} satisfies Readonly<Record<string, (machine: Machine) => unknown>>;

const fail =
  (victim: 'old' | 'successor', fault: keyof typeof FAULTS): Event =>
  ({ world }, _cluster, pair) => {
    const machine = pair[victim];
    if (machine !== undefined) {
      world.note('fate', machine.ref, fault);
      FAULTS[fault](machine);
      Object.assign(machine, { awayBecause: 'fate', lastFaultAt: world.clock.now });
    }
  };

const EVENTS = {
  'the old machine is destroyed': fail('old', 'destroyed'),
  'the old machine hangs': fail('old', 'hangs'),
  'the old machine stops': fail('old', 'stops'),
  'the old machine stops for good': fail('old', 'breaks'),
  'the old machine reboots': fail('old', 'reboots'),
  'the new machine is destroyed': fail('successor', 'destroyed'),
  'the new machine hangs': fail('successor', 'hangs'),
  'the new machine stops': fail('successor', 'stops'),
  'the new machine stops for good': fail('successor', 'breaks'),
  'the new machine reboots': fail('successor', 'reboots'),
  'nothing fails': () => undefined,
  'new API servers start late': ({ world: { faultRates, clock } }) => {
    faultRates.lateParts = 1;
    clock.after(2 * MINUTE, () => (faultRates.lateParts = 0));
  },
  'the provider is full': (simulation) => {
    const { world } = simulation;
    const faults = world.agentFaultsOf(world.site('metal'));
    const { isFull } = faults;
    faults.isFull = true;
    world.clock.after(lasting(simulation, 20 * MINUTE) - world.clock.now, () => (faults.isFull = isFull));
  },
  'the version is raised again': ({ orders }, { tenant, name }) =>
    orders.change(tenant, name, (spec) => ({ ...spec, talosVersion: nextPatch(spec.talosVersion) })),
  'the cluster is paused': (simulation, cluster) => HOLDS.pause(simulation, cluster, 0.9),
  'the rollout is paused': (simulation, cluster) => HOLDS.holdUpgrade(simulation, cluster, 0.5),
  'a machine is protected': (simulation, cluster) => HOLDS.protectMachine(simulation, cluster, 0.5),
  'the cluster is resized to s': ({ orders }, { tenant, name }) =>
    orders.change(tenant, name, (spec) => sized(spec, 's')),
  'the cluster is resized to m': ({ orders }, { tenant, name }) =>
    orders.change(tenant, name, (spec) => sized(spec, 'm')),
  'the cluster is moved': ({ orders, world }, { tenant, name }) =>
    orders.move(tenant, name, world.site('elsewhere')),
  'the CAs are rotated': ({ orders }, { tenant, name }) => orders.rotateCa(tenant, name),
  'a backup is restored': ({ orders }, { tenant, name }) => orders.restore(tenant, name),
  'the cluster is deleted': ({ orders }, { tenant, name }) => orders.delete(tenant, name),
} satisfies Readonly<Record<string, Event>>;

export type EventName = keyof typeof EVENTS;
export const EVENT_NAMES = Object.keys(EVENTS) as EventName[];

/** After these, the upgrade must still end on a new machine, without a reboot. */
const HARMLESS: readonly EventName[] = [
  'nothing fails',
  'new API servers start late',
  'the new machine reboots',
  'the version is raised again',
  'the cluster is paused',
  'the cluster is resized to s',
  'the cluster is resized to m',
  'the CAs are rotated',
];

/** Applies only if no other incident could be the cause. */
function expectNoReboot(
  { world, atDeletion, isUndisturbed }: IncidentTarget,
  name: string,
  old: Machine,
): void {
  const { talosVersion } = old;
  atDeletion.push(() => {
    // The cluster is Ready while its provider still has the wiped old machine.
    const machine = controlPlaneOf(world, name).find(({ memberId }) => memberId !== undefined);
    const hasRebooted =
      world.exemptions.applied.includes('singleMemberRestart') || old.talosVersion !== talosVersion;
    if (isUndisturbed && (hasRebooted || machine === old || machine?.talosVersion === talosVersion)) {
      world.break(`upgradesByReplacement: ${old.ref} was rebooted, or not replaced`);
    }
  });
}

const controlPlaneOf = (world: World, name: string): Machine[] =>
  world.center.machines.filter(
    (m) => m.exists && m.clusterId === world.clusterNamed(name)?.['id'] && m.ownerId === world.platformId,
  );

function phaseOf(world: World, { old, successor }: Pair): Phase | undefined {
  const where = { clusterId: old.clusterId, tenantId: world.platformId };
  const requests = world.database.table('machineRequest').find({ where });
  if (successor?.config === undefined) {
    return successor === undefined ? (requests.length > 1 ? 'requested' : undefined) : 'booted';
  }
  const member = world.center.etcdOf(old)?.memberOf(successor.id);
  if (member?.isLearner === true || (member === undefined && old.memberId !== undefined)) {
    return member === undefined ? 'installing' : 'learner';
  }
  const isReleased = requests.some((r) => r['id'] === old.requestId && r['deprovisionRequestedAt'] !== null);
  return old.memberId === undefined ? 'left' : isReleased ? 'released' : 'voter';
}

/** The luck with which `patchByReplacement` chooses this phase and event. */
export function luckOf(phase: Phase, event: EventName): number {
  const index = PHASES.indexOf(phase) * EVENT_NAMES.length + EVENT_NAMES.indexOf(event);
  return (index + 0.5) / (PHASES.length * EVENT_NAMES.length);
}

/** Acts on the last cluster that has one control-plane machine. Half of the upgrades are the platform's. */
export async function patchByReplacement(simulation: IncidentTarget, luck: number): Promise<void> {
  const { world, orders, clusters } = simulation;
  const { clock } = world;
  const cluster = clusters.findLast(({ name }) => controlPlaneOf(world, name).length === 1);
  const [old] = controlPlaneOf(world, cluster?.name ?? '');
  if (cluster === undefined || old === undefined) {
    return;
  }
  const index = Math.floor(luck * PHASES.length * EVENT_NAMES.length);
  const wanted = Math.floor(index / EVENT_NAMES.length);
  const event = EVENT_NAMES[index % EVENT_NAMES.length] ?? 'nothing fails';
  const end = clock.now + WATCH_MS;
  let isWatching = true;
  const look = (): void => {
    const successor = isWatching ? controlPlaneOf(world, cluster.name).find((m) => m !== old) : undefined;
    const pair = { old, successor };
    const phase = isWatching ? phaseOf(world, pair) : undefined;
    if (phase !== undefined && PHASES.indexOf(phase) >= wanted) {
      isWatching = false;
      world.note('--', phase, event);
      lasting(simulation, FAULT_NOTICE_MS);
      if (HARMLESS.includes(event)) {
        expectNoReboot(simulation, cluster.name, old);
      }
      clock.after(0, () => void EVENTS[event](simulation, cluster, pair));
    }
  };
  const poll = (): void => {
    look();
    isWatching &&= clock.now < end;
    if (isWatching) {
      clock.after(1_000, poll);
      lasting(simulation, 2_000);
    } else if (clock.now >= end && simulation.isUndisturbed) {
      world.break(
        `upgradesByReplacement: the upgrade of ${old.ref} never reached the phase ${PHASES[wanted]}`,
      );
    }
  };
  world.onCommit.push(look);
  poll();
  const talosVersion = nextPatch(old.talosVersion);
  const platform = again(luck) < 0.5 ? { isPatch: true, isImmediate: false } : undefined;
  await orders.change(cluster.tenant, cluster.name, (spec) => ({ ...spec, talosVersion }), platform);
}
