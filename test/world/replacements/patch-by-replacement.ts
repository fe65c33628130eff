/** A one-machine control plane takes a Talos patch release, and something happens in one phase of its replacement. */
import { HOLDS } from '../holds';
import { again, lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import type { Machine } from '../universe/machine';
import { sized } from '../universe/orders';
import { failMachine, type MachineFault } from './machine-faults';
import { inPhase, machinesOf, type Pair } from './phases';
import { nextPatch } from './ways';

const MINUTE = 60_000;

export const PHASES = ['requested', 'booted', 'installing', 'learner', 'voter', 'released', 'left'] as const;
export type Phase = (typeof PHASES)[number];

type Event = (simulation: IncidentTarget, cluster: LivingCluster, pair: Pair) => void | Promise<void>;

const fail =
  (victim: keyof Pair, fault: MachineFault): Event =>
  ({ world }, _cluster, pair) =>
    failMachine(world, pair[victim], fault);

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
    const machine = machinesOf(world, name, 'control-plane').find(({ memberId }) => memberId !== undefined);
    const hasRebooted =
      world.exemptions.applied.includes('singleMemberRestart') || old.talosVersion !== talosVersion;
    if (isUndisturbed && (hasRebooted || machine === old || machine?.talosVersion === talosVersion)) {
      world.break(`upgradesByReplacement: ${old.ref} was rebooted, or not replaced`);
    }
  });
}

/** The luck with which `patchByReplacement` chooses this phase and event. */
export function luckOf(phase: Phase, event: EventName): number {
  const index = PHASES.indexOf(phase) * EVENT_NAMES.length + EVENT_NAMES.indexOf(event);
  return (index + 0.5) / (PHASES.length * EVENT_NAMES.length);
}

/** Acts on the last cluster that has one control-plane machine. Half of the upgrades are the platform's. */
export async function patchByReplacement(simulation: IncidentTarget, luck: number): Promise<void> {
  const { world, orders, clusters } = simulation;
  const cluster = clusters.findLast(({ name }) => machinesOf(world, name, 'control-plane').length === 1);
  const [old] = machinesOf(world, cluster?.name ?? '', 'control-plane');
  if (cluster === undefined || old === undefined) {
    return;
  }
  const index = Math.floor(luck * PHASES.length * EVENT_NAMES.length);
  const phase = PHASES[Math.floor(index / EVENT_NAMES.length)] ?? 'requested';
  const event = EVENT_NAMES[index % EVENT_NAMES.length] ?? 'nothing fails';
  inPhase(simulation, [old], phase, (pair, isReached) => {
    if (!isReached) {
      return simulation.isUndisturbed
        ? world.break(`upgradesByReplacement: the upgrade of ${old.ref} never reached the phase ${phase}`)
        : undefined;
    }
    world.note('--', phase, event);
    if (HARMLESS.includes(event)) {
      expectNoReboot(simulation, cluster.name, old);
    }
    return EVENTS[event](simulation, cluster, pair);
  });
  const talosVersion = nextPatch(old.talosVersion);
  const platform = again(luck) < 0.5 ? { isPatch: true, isImmediate: false } : undefined;
  await orders.change(cluster.tenant, cluster.name, (spec) => ({ ...spec, talosVersion }), platform);
}
