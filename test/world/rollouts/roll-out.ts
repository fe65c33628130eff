/** Runs a staged rollout beside a run's other incidents, and judges it by the simulated machines. */
import type { ClusterSpec } from '../../../src/domain/clusters/cluster-spec';
import type { Rollout } from '../../../src/domain/fleet-upgrades/rollout';
import { operatorPatch } from '../../../src/domain/platform-config/operator-patch';
import { lasting, type IncidentTarget } from '../incident-target';
import { INCIDENTS, type Incident } from '../incidents';
import { runsKubernetes, runsTalos } from '../outcomes/running-changes';
import { badPatch, badRelease, type Breakage } from '../universe/breakages';
import { SOAK_MS, StagedRollout, type Member } from './staged-rollout';

export interface RolloutCase {
  readonly kind: 'config' | 'patch' | 'versions';
  /** The config or release breaks every control plane in this way. */
  readonly breakage?: Breakage;
  /** How many clusters a bad change may reach. A canary whose machine fails is parked, and another takes its place. */
  readonly canaries?: number;
  /** What the first tenant does to its own clusters, timed from the start of the rollout. */
  readonly tenantActs?: readonly Incident[];
  /** Each tenant's first cluster is late, and its last one early. */
  readonly isOrdered?: boolean;
}

/** After the first backup. */
export const ROLLOUT_AT_MS = 8 * 60_000;
const TICK_MS = 15_000;
/** Longer than a cluster can keep its place in a stage for its tenant's reasons. */
const LIMIT_MS = 4 * 3_600_000;

const CONFIG_ID = 'next';
const MARK = 'platform-mark';
const RUNNING_TALOS = '1.12.6';

function rolloutOf({ world }: IncidentTarget, { kind, breakage }: RolloutCase): Rollout {
  if (kind === 'config') {
    const good = `machine: {nodeAnnotations: {platform: ${MARK}}}`;
    world.configPatches.set(CONFIG_ID, operatorPatch(breakage ? badPatch(breakage).content : good));
    return { kind, platformConfigId: CONFIG_ID };
  }
  const good = kind === 'patch' ? { kubernetesVersion: '1.35.5' } : { talosVersion: '1.12.7' };
  const versions = breakage ? { talosVersion: badRelease(RUNNING_TALOS, breakage) } : good;
  return kind === 'patch' ? { kind, versions } : { kind, versions, overridesWindow: false, patchOnly: false };
}

export function rollOut(simulation: IncidentTarget, given: RolloutCase): void {
  const { world, clusters } = simulation;
  const { clock } = world;
  const run = new StagedRollout(simulation, rolloutOf(simulation, given));
  const isOfFirst = ({ tenant }: Member['living']): boolean => tenant === world.tenants[0];
  const ownClusters = new Proxy(simulation, {
    get: (all, key) => (key === 'clusters' ? clusters.filter(isOfFirst) : Reflect.get(all, key)),
  });
  for (const { at, kind, luck } of given.tenantActs ?? []) {
    lasting(simulation, at + TICK_MS);
    clock.after(at, () => {
      world.note('--', kind);
      void INCIDENTS[kind](ownClusters, luck);
    });
  }
  const end = clock.now + LIMIT_MS;
  const tick = async (): Promise<void> => {
    const wasHalted = run.state === 'Halted';
    const { message, changes, isOver, begin } = await run.advance();
    begin.forEach((name) => checkOrder(simulation, run, name));
    const finished = changes.filter(({ state, cause }) => state === 'Done' && cause === undefined);
    finished.forEach(({ clusterId }) => checkDone(simulation, run, clusterId, given));
    const others = run.members.filter(({ living }) => !isOfFirst(living));
    const reached = run.members.filter(({ begunAt }) => begunAt !== undefined).length;
    const isServed = given.breakage === undefined && others.every(({ state }) => state === 'Done');
    if (given.breakage === undefined && run.state === 'Halted') {
      world.break(`oneTenantHaltsNobody: a good ${given.kind} rollout has halted: ${message}`);
    } else if (given.breakage !== undefined && (isOver || reached > (given.canaries ?? 1))) {
      world.break(`haltsInFirstStage: a bad ${given.kind} rollout has gone on: ${message}`);
    } else if (clock.now >= end) {
      const invariant = given.breakage === undefined ? 'oneTenantHaltsNobody' : 'haltsInFirstStage';
      world.break(`${invariant}: the ${given.kind} rollout is still at ${message}`);
    } else if (!wasHalted && !isServed) {
      lasting(simulation, 2 * TICK_MS);
      clock.after(TICK_MS, () => void tick());
    }
  };
  void (given.isOrdered === true ? setOrders(simulation).then(tick) : tick());
}

async function setOrders({ clusters, orders }: IncidentTarget): Promise<void> {
  for (const [index, { tenant, name }] of clusters.entries()) {
    const upgradeOrder = clusters.findIndex((one) => one.tenant === tenant) === index ? 'late' : 'early';
    await orders.change(tenant, name, (spec) => ({ ...spec, upgradeOrder }));
  }
}

/** No deadline passes in a run, so a late cluster begins only after its tenant's early ones are done or take no part. */
function checkOrder({ world }: IncidentTarget, run: StagedRollout, name: string): void {
  const orderOf = (cluster: string): unknown => {
    const row = world.clusterNamed(cluster);
    return row?.['deleteRequestedAt'] === null ? (row['spec'] as ClusterSpec).upgradeOrder : undefined;
  };
  const { tenant } = run.memberNamed(name).living;
  const overtaken = run.members.find(
    ({ living, state, endedAt = new Date() }) =>
      living.tenant === tenant &&
      orderOf(living.name) === 'early' &&
      (state === 'Waiting' ||
        state === 'Upgrading' ||
        (state !== 'Skipped' && Date.now() - endedAt.getTime() < SOAK_MS)),
  );
  if (orderOf(name) === 'late' && overtaken !== undefined) {
    world.break(`keepsUpgradeOrder: ${name} has begun, and ${overtaken.clusterId} is ${overtaken.state}`);
  }
}

/** A cluster counts toward its stage only once its control plane runs the change, which a bad one never allows. */
function checkDone({ world }: IncidentTarget, run: StagedRollout, name: string, given: RolloutCase): void {
  const { rollout } = run;
  const clusterId = world.clusterNamed(name)?.['id'];
  const spec = world.clusterNamed(name)?.['spec'] as ClusterSpec;
  const demand = given.kind === 'patch' ? runsKubernetes(spec) : runsTalos(spec);
  const staying = world.database
    .table('machineRequest')
    .find({ where: { clusterId, deprovisionRequestedAt: null } });
  const members = world.center.machines.filter(
    (m) => m.exists && m.config?.role === 'control-plane' && staying.some(({ id }) => id === m.requestId),
  );
  const lacking = members.find((m) =>
    rollout.kind === 'config' ? !m.config?.text.includes(MARK) : !demand.isMetBy(m),
  );
  if (given.breakage !== undefined) {
    world.break(`haltsInFirstStage: ${name} is done with a bad ${given.kind}`);
  } else if (lacking !== undefined) {
    world.break(`doneOnlyIfRun: ${name} is done, and ${lacking.ref} lacks the ${given.kind}`);
  }
}
