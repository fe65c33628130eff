/** A provider's site is lost, and an operator declares that. Sometimes a machine survives. */
import { again, lasting, type IncidentTarget, type LivingCluster } from '../incident-target';
import { LOOK_MS } from '../universe/data-center';
import type { Machine } from '../universe/machine';
import type { SiteName, World } from '../universe/world';
import { providersOf } from '../rollouts/read-member';
import { runRollout } from './rollouts';

const MINUTE = 60_000;

/** The bits of `luck` choose a survivor, a successor that is full, a second declaration and an early return. */
export function loseSite(simulation: IncidentTarget, { name }: LivingCluster, luck: number): void {
  const { world } = simulation;
  const { clock, center } = world;
  const [hasSurvivor, isSuccessorFull, isRepeated, returnsEarly] = [1, 2, 4, 8].map(
    (bit) => (Math.floor(luck * 16) & bit) > 0,
  );
  // During a move, either site may be the one that is lost.
  const used = providersOf(world, world.clusterNamed(name)?.['id'] ?? '');
  const from = again(luck) < 0.6 && used.includes(world.site('elsewhere')) ? 'elsewhere' : 'metal';
  const providerId = world.site(from);
  const faults = world.agentFaultsOf(providerId);
  const machines = center.machines.filter((m) => m.exists && m.providerId === providerId);
  const survivor = hasSurvivor ? machines.find((m) => m.isControlPlane && m.answersPlatform) : undefined;
  faults.isOffline = true;
  machines.filter((m) => m !== survivor).forEach((m) => cutPower(world, m));
  const keepPromise = (): void => {
    if (faults.isOffline) {
      // The operator confirms that the machines are off, and only one that still answers can prove that wrong.
      machines
        .filter((m) => m.exists && (m !== survivor || isSilent(world, m)))
        .forEach((m) => cutPower(world, m));
      clock.after(LOOK_MS, keepPromise);
    }
  };
  keepPromise();

  let endRollout = (): void => undefined;
  const declare = (to: SiteName): void => {
    world.note('--', 'declared lost:', from, 'to', to);
    const loss = {
      providerId: world.site(to),
      to,
      by: 'operator',
      reason: 'lost',
      at: new Date().toISOString(),
    };
    world.database.table('provider').change({ id: providerId }, { loss });
    world.lostSites.set(providerId, world.lostSites.get(providerId) ?? clock.now);
    endRollout();
    endRollout = runRollout(simulation, { kind: 'lost-site', drain: { from, to } });
  };
  const returnSite = (): void => {
    world.note('--', 'returns:', from);
    faults.isOffline = false;
    endRollout();
    world.lostSites.delete(providerId);
    world.database.table('provider').change({ id: providerId }, { loss: null });
    for (const machine of machines) {
      machine.isBroken = false;
      machine.powerOn();
    }
  };
  clock.after(4 * MINUTE, () => declare(isSuccessorFull ? 'full' : 'spare'));
  if (isSuccessorFull && isRepeated) {
    clock.after(16 * MINUTE, () => declare('spare'));
  }
  lasting(simulation, 20 * MINUTE);
  // Nothing else can bring back a cluster without a backup.
  if (returnsEarly || machines.some(({ clusterId }) => world.backups.newestOf(clusterId) === undefined)) {
    clock.after(lasting(simulation, (17 + 20 * again(luck)) * MINUTE) - clock.now, returnSite);
  } else {
    simulation.atDeletion.push(() => clock.after(10 * MINUTE, returnSite));
  }
}

const isSilent = ({ clock }: World, machine: Machine): boolean =>
  machine.isHung ||
  clock.now < machine.cutFromPlatformUntil ||
  (clock.now < machine.talosHangsUntil && machine.memberId === undefined);

function cutPower(world: World, machine: Machine): void {
  if (!machine.isOff) {
    world.note('fate', machine.ref);
    Object.assign(machine, { awayBecause: 'fate', lastFaultAt: world.clock.now });
  }
  Object.assign(machine, { isOff: true, isBroken: true });
}
