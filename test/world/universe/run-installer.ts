/** The simulated Talos installer, which writes a machine's boot slots. */
import { DomainError } from '../../../src/domain/shared/errors';
import type { ConfiguredTarget, InstallerGuard } from '../../../src/reconcile/ports/talos-machines';
import { breakageOfRelease } from './breakages';
import { NATURE, type Clock } from './clock';
import type { DataCenter } from './data-center';
import type { Machine } from './machine';
import type { SeededRandom } from './seeded-random';

interface Surroundings {
  readonly clock: Clock;
  readonly center: DataCenter;
  readonly random: SeededRandom;
  readonly faultRates: { readonly rollbacks: number };
  note(...words: readonly string[]): void;
  break(sentence: string): void;
}

export function writeSlot(world: Surroundings, machine: Machine, version: string): void {
  if (machine.slots.awaitsReboot) {
    const name = machine.config?.hostname ?? machine.ref;
    world.break(
      `keepsFallback: a second installer run overwrote Talos ${machine.talosVersion}, which ${name} runs`,
    );
  }
  const isUnlucky = world.random.chance(world.faultRates.rollbacks);
  machine.slots.install(version, !isUnlucky && breakageOfRelease(version) !== 'boot');
}

/** Makes the calls of Talos 1.13 and later. The installer finishes without its caller, unless the machine goes down. */
export async function runInstaller(
  world: Surroundings,
  { talosEndpoint, secrets }: ConfiguredTarget,
  version: string,
  installer: InstallerGuard,
): Promise<void> {
  const { clock, center, random } = world;
  const machine = center.byEndpoint(talosEndpoint);
  const boots = machine?.boots;
  const reach = (): Machine => {
    if (machine?.answersPlatform !== true || machine.boots !== boots || !machine.knows(secrets)) {
      throw new DomainError('unavailable', 'MACHINE_UNAVAILABLE', 'it does not answer');
    }
    return machine;
  };
  const bootId = reach().facts(secrets, undefined).bootId ?? '';
  if (installer.hasRun(bootId)) {
    return;
  }
  const halfMs = Math.ceil(random.between(1_000, 90_000) / 2);
  // The first half is the pull.
  await clock.sleep(halfMs);
  reach();
  const end = await installer.begin(bootId);
  const host = reach();
  clock.after(
    halfMs,
    () => {
      if (host.isUp && host.boots === boots) {
        world.note('installer', version, host.config?.hostname ?? host.ref);
        writeSlot(world, host, version);
      }
    },
    NATURE,
  );
  await clock.sleep(halfMs + 1);
  reach();
  await end('finished');
}
