/** The invariant that no cluster moves to a release after its withdrawal. */
import type { Action } from '../universe/talos-api';
import type { World } from '../universe/world';
import { configuredMachines, requestOf } from './running-changes';

/** Longer than an installer runs, and than a server can be suspended between planning a step and running it. */
const KNOWN_MS = 5 * 60_000;

function withdrawnAt({ database }: World, version: string): number {
  const [release] = database.table('talosRelease').find({ where: { version } });
  const withdrawal = release?.['withdrawal'] as { readonly at: string } | null | undefined;
  return withdrawal ? Date.parse(withdrawal.at) : Infinity;
}

export const isWithdrawn = (world: World, version: string): boolean => withdrawnAt(world, version) < Infinity;

/** Call it before an action, and call the result after it. */
export function watchWithdrawals(world: World, { kind, machine, version }: Action): () => void {
  const { clock } = world;
  const isNew = kind === 'ApplyConfig' && !machine.isInstalled;
  if (kind === 'Upgrade' && version !== undefined && isKnownWithdrawn(world, version, clock.now)) {
    world.break(`installsNothingWithdrawn: ${machine.ref} is upgraded to Talos ${version}`);
  }
  return () => {
    if (!isNew || !machine.isInstalled) {
      return;
    }
    // A cluster whose members run the release has no other for its new machines.
    const { talosVersion, clusterId, ref } = machine;
    const members = configuredMachines(world, clusterId).filter(({ memberId }) => memberId !== undefined);
    const movesCluster = members.length > 0 && members.every((one) => one.talosVersion !== talosVersion);
    const requestedAt = requestOf(world, machine)?.['createdAt'] as Date | undefined;
    if (movesCluster && isKnownWithdrawn(world, talosVersion, requestedAt?.getTime() ?? 0)) {
      world.break(`installsNothingWithdrawn: ${ref} is installed with Talos ${talosVersion}`);
    }
  };
}

const isKnownWithdrawn = (world: World, version: string, at: number): boolean =>
  at - withdrawnAt(world, version) >= KNOWN_MS;
