/** Drains, recoveries and conversions. The product's rules judge each cluster, and this file stands in for the runner. */
import type { MemberState } from '../../../src/domain/fleet-upgrades/fleet-member';
import type { Rollout } from '../../../src/domain/fleet-upgrades/rollout';
import { rulesOf } from '../../../src/domain/fleet-upgrades/rollout-rules';
import type { StoredMove } from '../../../src/domain/planner/model/move-view';
import type { IncidentTarget, LivingCluster } from '../incident-target';
import { providersOf, readMember } from '../rollouts/read-member';
import type { SiteName } from '../universe/world';
import { checkSource } from './placement-invariants';

const TICK_MS = 30_000;

type MovingRollout = Extract<Rollout, { kind: 'drain' | 'lost-site' | 'conversion' }>;

/** Advances a rollout for each cluster that is placed at its source, or for all in a conversion. Returns a function that ends it. */
export function runRollout(simulation: IncidentTarget, rollout: MovingRollout): () => void {
  const { world, orders } = simulation;
  const rules = rulesOf(rollout);
  const source = rollout.kind === 'conversion' ? undefined : world.site(rollout.drain.from as SiteName);
  const startedAt = new Date();
  let isOver = false;
  const advance = (cluster: LivingCluster, state: MemberState): void => {
    const row = world.clusterNamed(cluster.name);
    if (isOver || row?.['deleteRequestedAt'] !== null || (state !== 'Waiting' && state !== 'Upgrading')) {
      return;
    }
    const now = new Date();
    const member = readMember(world, row);
    const flags = { isParked: false, isAborted: false, isHalted: false };
    const outcome = rules.evaluate({ state, message: '', cluster: member, ...flags, startedAt, now });
    const start = outcome || rules.whyWaits(member, now) !== undefined ? undefined : rules.start?.(member);
    if (outcome?.state === 'Done') {
      world.note(rollout.kind, 'is done with', cluster.name);
      checkSource(world, `the ${rollout.kind}`, row, (providerId) => providerId === source);
    } else if (start?.type === 'move') {
      void orders.move(cluster.tenant, cluster.name, world.site(start.to as SiteName));
    } else if (start?.type === 'convert') {
      void orders.convert(cluster.tenant, cluster.name);
    } else if (start?.type === 'restore') {
      void orders.restore(cluster.tenant, cluster.name, { by: 'operator' });
    }
    world.clock.after(TICK_MS, () => advance(cluster, outcome?.state ?? (start ? 'Upgrading' : 'Waiting')));
  };
  const isMember = ({ name }: LivingCluster): boolean => {
    const { id = '', move } = world.clusterNamed(name) ?? {};
    const { lostProviderId, state } = (move ?? {}) as Partial<StoredMove>;
    return (
      source === undefined ||
      providersOf(world, id).includes(source) ||
      (lostProviderId === source && state !== 'done')
    );
  };
  simulation.clusters.filter(isMember).forEach((cluster) => advance(cluster, 'Waiting'));
  return () => (isOver = true);
}

/** An operator drains the provider that all clusters began at. */
export function drainProvider(simulation: IncidentTarget, luck: number): void {
  const drain = { from: 'metal', to: luck < 0.8 ? 'elsewhere' : 'full' };
  runRollout(simulation, { kind: 'drain', drain, overridesWindow: false });
}

/** An operator converts the exposed clusters to hidden nodes with konnectivity. */
export function convertClusters(simulation: IncidentTarget): void {
  runRollout(simulation, { kind: 'conversion', overridesWindow: false });
}
