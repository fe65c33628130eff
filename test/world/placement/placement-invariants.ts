/** The invariants of moves, drains, recoveries and conversions. They judge the machines, whatever Quorate has recorded. */
import type { StoredMove } from '../../../src/domain/planner/model/move-view';
import { oncePer } from '../../../src/domain/shared/once-per';
import type { Row } from '../database/match-row';
import { servingComponents } from '../outcomes/running-changes';
import { STATIC_PODS } from '../universe/kubernetes-parts';
import type { Config, Machine } from '../universe/machine';
import type { Action, ActionKind } from '../universe/talos-api';
import type { World } from '../universe/world';

/** Longer than a server can be suspended between planning a step and running it. */
const KNOWN_MS = 2 * 60_000;
/** Leaving etcd deletes the member's data. */
const WIPES_OR_REUSES: readonly ActionKind[] = ['Reset', 'LeaveEtcd', 'Recover', 'Destroy'];

/** No machine of a lost site is wiped, destroyed with its disk, or given the restored etcd. */
export function sparesLostSite({ lostSites, clock }: World, { kind, machine }: Action): string | undefined {
  const declaredAt = lostSites.get(machine.providerId) ?? Infinity;
  return WIPES_OR_REUSES.includes(kind) && (machine.isAbandoned || clock.now - declaredAt >= KNOWN_MS)
    ? `${kind} on ${machine.ref}, whose site is lost`
    : undefined;
}

/** What reports success has left no running machine of the cluster at its source. */
export function checkSource(
  world: World,
  what: string,
  cluster: Row,
  isSource: (providerId: string) => boolean,
): void {
  const left = world.center.machines.filter(
    (m) =>
      m.clusterId === cluster['id'] && m.isControlPlane && m.exists && !m.isOff && isSource(m.providerId),
  );
  // A lost site may return at any time, and its agent then stops what was abandoned there.
  const known = left.filter((m) => !m.isAbandoned || world.lostSites.has(m.providerId));
  if (
    known.length > 0 &&
    !world.exemptions.excuse({ deniedMachine: known.every((m) => m.deniedUntil > 0) })
  ) {
    world.break(
      `leavesNothingAtSource: ${what} is done, and ${known.map((m) => m.ref).join(', ')} still runs`,
    );
  }
}

const readConversion = oncePer(({ text }: Config) => ({
  isHidden: text.includes('skipNodeRegistration: true'),
  hasKonnectivity: text.includes('konnectivity-server'),
}));

/** No machine is hidden or registered in place, and a converted cluster has only hidden members with konnectivity. */
function watchConversions(world: World): (cluster: Row) => void {
  const wasHidden = new Map<string, boolean>();
  return (cluster) => {
    const members = world.center.machines.filter(
      (m) =>
        m.clusterId === cluster['id'] && m.exists && !m.isAbandoned && m.config?.role === 'control-plane',
    );
    for (const machine of members) {
      const { isHidden, hasKonnectivity } = readConversion(machine.config!);
      if (wasHidden.get(machine.id) === !isHidden) {
        world.break(`convertsByReplacement: the config of ${machine.ref} changed whether it registers`);
      }
      wasHidden.set(machine.id, isHidden);
      const isSafe = isHidden && hasKonnectivity;
      if (cluster['convertedAt'] !== null && machine.memberId !== undefined && !machine.isOff && !isSafe) {
        world.break(`leavesNothingExposed: the conversion is done, and ${machine.ref} is still exposed`);
      }
    }
  };
}

export function watchMoves(world: World): () => void {
  const checked = new Set<string>();
  const checkConversion = watchConversions(world);
  return () => {
    for (const cluster of world.database.table('cluster').rows) {
      checkConversion(cluster);
      const move = cluster['move'] as StoredMove | null;
      const key = move?.state === 'done' ? `${cluster['id'] as string} ${move.at}` : undefined;
      if (key !== undefined && !checked.has(key)) {
        checked.add(key);
        checkSource(world, 'the move', cluster, (providerId) => providerId !== move?.providerId);
        const isMember = (m: Machine): boolean =>
          m.memberId !== undefined && m.providerId === move?.providerId;
        if (!world.center.machines.some((m) => m.clusterId === cluster['id'] && isMember(m))) {
          world.break(
            `arrivesAtTarget: the move of ${cluster['name'] as string} is done, and its provider has no member`,
          );
        }
      }
    }
  };
}

/** The name of an unpaused cluster that has a backup, and a control-plane component that works on no machine. */
export function findClusterThatIsDown(world: World): string | undefined {
  const { database, backups } = world;
  return database
    .table('cluster')
    .find({ where: { pause: null, deleteRequestedAt: null } })
    .find(
      ({ id }) =>
        backups.newestOf(id as string) !== undefined &&
        servingComponents(world, id).length < STATIC_PODS.length,
    )?.['name'] as string | undefined;
}
