/** One simulation run: create clusters, inject incidents, stop the faults, wait for convergence, and delete everything. */
import type { ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import type { StoredMove } from '../../src/domain/planner/model/move-view';
import type { Condition } from '../../src/domain/shared/condition';
import { unsettledPools } from './autoscaling';
import type { Row } from './database/match-row';
import { INCIDENTS, PRESSURES, RACES, TROUBLES, type IncidentKind } from './incidents';
import { watchAction } from './invariants';
import { MISLEADING_FAULTS, type MisleadingFault } from './misleading-faults';
import { PARTIAL_FAULTS, type PartialFault } from './partial-faults';
import { startOver } from './support/numbered-ids';
import { SeededRandom } from './universe/seeded-random';
import { Orders } from './universe/orders';
import { identityOf } from './universe/world-secrets';
import { T0, World } from './universe/world';
import type { LivingCluster } from './incident-target';

export interface Incident {
  readonly at: number;
  readonly kind: IncidentKind;
  /** In [0, 1): selects the target and severity. */
  readonly luck: number;
}

export interface Scenario {
  readonly seed: number;
  readonly lagMs: number;
  readonly clusters: readonly {
    readonly size: string;
    readonly workers: number;
    readonly isHidden?: boolean;
  }[];
  readonly incidents: readonly Incident[];
  /** The provider agents have no power operations. */
  readonly oldAgents?: boolean;
  /** No fault ends soon after a rollback, so nothing is evidence against a config, and no rollout may halt. */
  readonly forbidsHalt?: boolean;
}

export interface NamedScenario {
  readonly name: string;
  readonly scenario: Scenario;
}

const MINUTE = 60_000;
const FIRST_SIZES = ['xs', 'm', 'm', 'xl'] as const;
const TROUBLED_MS = [5 * MINUTE, 15 * MINUTE, 25 * MINUTE] as const;
const BACKED_UP: readonly IncidentKind[] = ['platformMaintenance', 'blockUpgrade', 'staffRestore', 'move'];
/** Wake-up delays. Most are long, which keeps runs short. */
const LAGS_MS = [5_000, 30_000, 60_000, 60_000] as const;
/** Longest known way: a hung joiner, its start-up limit, its replacement and the retry pauses after it. */
const CONVERGENCE_LIMIT_MS = 4 * 60 * MINUTE;

/** Adds an operator's requests, the platform's maintenance and discovery outages to some scenarios. It has its own random numbers. */
function withOperatorRequests(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 1_000_003);
  const requests = Array.from({ length: random.chance(0.25) ? random.between(1, 6) : 0 }, () => ({
    at: random.between(2 * MINUTE, 20 * MINUTE),
    kind: random.chance(0.75) ? ('repair' as const) : ('defragment' as const),
    luck: random.roll(),
  }));
  const maintenance = Array.from({ length: random.chance(0.3) ? 1 : 0 }, () => ({
    at: random.between(4 * MINUTE, 12 * MINUTE),
    kind: 'platformMaintenance' as const,
    luck: random.roll(),
  }));
  const outages = Array.from({ length: random.chance(0.1) ? 1 : 0 }, () => ({
    at: random.between(MINUTE, 15 * MINUTE),
    kind: 'blockDiscovery' as const,
    luck: 0,
  }));
  const races = Array.from({ length: random.chance(0.1) ? 1 : 0 }, () => ({
    at: random.between(4 * MINUTE, 15 * MINUTE),
    kind: random.pick(RACES) ?? 'repairAfterFault',
    luck: random.roll(),
  }));
  const pressures = Array.from({ length: random.chance(0.3) ? 1 : 0 }, () => ({
    at: random.between(6 * MINUTE, 15 * MINUTE),
    kind: random.pick(PRESSURES) ?? 'staffRestore',
    luck: random.roll(),
  }));
  const rolls = Array.from({ length: random.chance(0.2) ? 1 : 0 }, () => ({
    at: random.between(1_000, 8 * MINUTE),
    kind: 'rollPool' as const,
    luck: random.roll(),
  }));
  return {
    ...scenario,
    incidents: [
      ...scenario.incidents,
      ...requests,
      ...maintenance,
      ...outages,
      ...races,
      ...pressures,
      ...rolls,
    ].sort((a, b) => a.at - b.at),
  };
}

/** Adds an autoscaler to a scenario, and upgrades and machine faults for it to meet. */
function withAutoscaler(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 2_000_003);
  const kinds = ['changeTalos', 'changeKubernetes', 'changeConfig', 'hangMachine', 'destroyMachine'] as const;
  const others = Array.from({ length: random.between(2, 4) }, () => ({
    at: random.between(6 * MINUTE, 16 * MINUTE),
    kind: random.pick(kinds) ?? 'changeTalos',
    luck: random.roll(),
  }));
  const start = { at: random.between(1_000, 6 * MINUTE), kind: 'autoscale', luck: 0 } as const;
  return { ...scenario, incidents: [...scenario.incidents, start, ...others].sort((a, b) => a.at - b.at) };
}

/** Adds moves between providers to a scenario. A cluster's second move takes it back. */
function withMoves(scenario: Scenario): Scenario {
  const random = new SeededRandom(scenario.seed + 3_000_003);
  const moves = Array.from({ length: random.between(1, 3) }, () => ({
    at: random.between(MINUTE, 15 * MINUTE),
    kind: 'move' as const,
    luck: random.roll(),
  }));
  return { ...scenario, incidents: [...scenario.incidents, ...moves].sort((a, b) => a.at - b.at) };
}

/** The random scenarios of `count` seeds, from `first` on. */
export function drawScenarios(
  first: number,
  count: number,
  { autoscaled = false, moved = false } = {},
): NamedScenario[] {
  return Array.from({ length: count }, (_, index) => {
    const seed = first + index;
    const drawn = withOperatorRequests(drawScenario(seed));
    const scenario = moved ? withMoves(drawn) : drawn;
    return { name: `seed ${seed}`, scenario: autoscaled ? withAutoscaler(scenario) : scenario };
  });
}

function drawScenario(seed: number): Scenario {
  const random = new SeededRandom(seed);
  const clusters = Array.from({ length: random.chance(0.5) ? 2 : 1 }, () => ({
    size: random.pick(FIRST_SIZES) ?? 'm',
    workers: random.chance(0.3) ? 1 : 0,
  }));
  const troubledMs = random.pick(TROUBLED_MS) ?? MINUTE;
  // A few repeated kinds of incident find more bugs than a mix of all.
  const kinds = Array.from({ length: random.between(2, 5) }, () => random.pick(TROUBLES) ?? 'resize');
  const incidents = Array.from({ length: random.between(1, 12) }, () => ({
    at: random.between(0, troubledMs),
    kind: random.pick(kinds) ?? 'resize',
    luck: random.roll(),
  }));
  const lagMs = random.pick(LAGS_MS) ?? 1_000;
  // Added to the other incidents, because upgrades matter most when combined with them.
  const upgrades = Array.from({ length: random.chance(0.3) ? random.between(1, 4) : 0 }, () => ({
    at: random.between(MINUTE, troubledMs),
    kind: random.chance(0.7) ? ('changeKubernetes' as const) : ('lateParts' as const),
    luck: random.roll(),
  }));
  const losses = Array.from({ length: random.chance(0.1) ? 1 : 0 }, () => ({
    at: random.between(10 * MINUTE, 30 * MINUTE),
    kind: random.chance(0.7) ? ('loseControlPlane' as const) : ('restore' as const),
    luck: random.roll(),
  }));
  const rotations = Array.from({ length: random.chance(0.15) ? random.between(1, 2) : 0 }, () => ({
    at: random.between(2 * MINUTE, troubledMs),
    kind: 'rotateCa' as const,
    luck: random.roll(),
  }));
  const partial = Array.from({ length: random.chance(0.3) ? random.between(1, 3) : 0 }, () => ({
    at: random.between(4 * MINUTE, 15 * MINUTE),
    kind: random.pick(Object.keys(PARTIAL_FAULTS) as PartialFault[]) ?? 'hangTalosApi',
    luck: random.roll(),
  }));
  const misleading = Array.from({ length: random.chance(0.3) ? random.between(1, 2) : 0 }, () => ({
    at: random.between(6 * MINUTE, 20 * MINUTE),
    kind: random.pick(Object.keys(MISLEADING_FAULTS) as MisleadingFault[]) ?? 'blockNode',
    luck: random.roll(),
  }));
  const oldRestores = Array.from({ length: random.chance(0.08) ? 1 : 0 }, () => ({
    at: random.between(11 * MINUTE, 30 * MINUTE),
    kind: 'restoreOldThenLose' as const,
    luck: random.roll(),
  }));
  return {
    seed,
    lagMs,
    clusters,
    incidents: [
      ...incidents,
      ...upgrades,
      ...losses,
      ...rotations,
      ...partial,
      ...misleading,
      ...oldRestores,
    ].sort((a, b) => a.at - b.at),
  };
}

export class Simulation {
  readonly world: World;
  readonly orders: Orders;
  readonly clusters: LivingCluster[] = [];
  /** When the last partial fault ends. */
  faultsUntil = 0;
  private constructor(private readonly scenario: Scenario) {
    this.world = new World(scenario.seed, watchAction, scenario.oldAgents);
    this.world.lagMs = scenario.lagMs;
    this.orders = new Orders(
      this.world.database,
      (name) => this.world.requestChange(name),
      (hostname) => this.world.replacedOnRequest.add(hostname),
    );
  }

  /** @param soleInvariant if given, the run goes on after any other violation. */
  static async run(scenario: Scenario, soleInvariant?: string): Promise<Simulation> {
    startOver();
    const simulation = new Simulation(scenario);
    simulation.world.soleInvariant = soleInvariant;
    const giveBack = simulation.world.clock.rule();
    try {
      await simulation.run();
    } finally {
      giveBack();
    }
    return simulation;
  }

  private async run(): Promise<void> {
    const { world, orders, scenario } = this;
    const { clock } = world;
    // Only a cluster with scheduled backups is ever rebuilt while its machine exists.
    const backupIntervalSeconds = scenario.incidents.some(
      ({ kind }) => kind in PARTIAL_FAULTS || kind in MISLEADING_FAULTS || BACKED_UP.includes(kind),
    )
      ? 3600
      : 0;
    scenario.clusters.forEach(({ size, workers, isHidden }, index) => {
      const tenant = world.tenants[index % world.tenants.length];
      if (tenant !== undefined) {
        const name = `c${index}`;
        this.clusters.push({ tenant, name });
        clock.after(
          0,
          () => void this.order(orders.create(tenant, name, size, workers, backupIntervalSeconds, isHidden)),
        );
      }
    });
    for (const { at, kind, luck } of scenario.incidents) {
      clock.after(at, () => {
        world.note('--', kind);
        void this.order(Promise.resolve(INCIDENTS[kind](this, luck)));
      });
    }
    await this.until(T0 + MINUTE + (scenario.incidents.at(-1)?.at ?? 0), () => false);
    await this.until(Math.max(clock.now, this.faultsUntil), () => false);
    await this.until(clock.now + CONVERGENCE_LIMIT_MS, () => this.hasConverged);
    await this.intervene();
    if (this.broken === undefined && !this.hasConverged) {
      world.break(`converges: ${this.unsettled}`);
    }
    this.clusters.forEach(({ tenant, name }) => void this.order(orders.delete(tenant, name)));
    await this.until(clock.now + CONVERGENCE_LIMIT_MS, () => this.leftovers === '');
    if (this.broken === undefined && this.leftovers !== '') {
      world.break(`leavesNothing: ${this.leftovers}`);
    }
  }

  /** Some states wait for a person by design. Tenants act only when `explain` reports one. */
  private async intervene(): Promise<void> {
    const { database, clock, exemptions } = this.world;
    const requests = this.clusters.flatMap(({ tenant, name }) => {
      const row = database.table('cluster').rows.find((r) => r['name'] === name);
      const explain = JSON.stringify(row?.['explain'] ?? {});
      if (
        exemptions.excuse({ tenantRetriedUpgrade: explain.includes('blocked by a halted Talos upgrade') })
      ) {
        return [this.orders.retryUpgrade(tenant, name)];
      }
      const worker = /"target":"([^"]+-workers-\w+)","reason":"TooManyUnhealthy"/.exec(explain)?.[1];
      return exemptions.excuse({ tenantReplacedWorker: worker !== undefined })
        ? [this.orders.replace(tenant, name, worker)]
        : [];
    });
    requests.forEach((request) => void this.order(request));
    if (requests.length > 0) {
      await this.until(clock.now + CONVERGENCE_LIMIT_MS, () => this.hasConverged);
    }
  }

  private async order(order: Promise<unknown>): Promise<void> {
    await order.catch((error: unknown) => {
      this.world.break(`an order failed: ${String((error as Error).stack)}`);
    });
  }

  private until(end: number, isOver: () => boolean): Promise<void> {
    return this.world.clock.run(
      end,
      () => undefined,
      () => this.broken !== undefined || isOver(),
    );
  }

  get broken(): string | undefined {
    return this.world.broken;
  }

  private get hasConverged(): boolean {
    return this.unsettled === '';
  }

  private get unsettled(): string {
    const { database } = this.world;
    const open = database
      .table('operation')
      .rows.filter((r) => ['Pending', 'Running'].includes(r['state'] as string));
    const isHalted = (row: Row): boolean =>
      this.scenario.forbidsHalt === true &&
      (row['conditions'] as readonly Condition[]).some(({ reason }) => reason === 'ConfigRolledBack');
    const restless = database
      .table('cluster')
      .rows.filter((r) => r['state'] !== 'Ready' || isHalted(r) || this.isMoving(r));
    return [...open, ...restless, ...this.mistaken]
      .map((r) =>
        JSON.stringify([
          r['name'] ?? r['kind'],
          r['state'],
          r['message'] ?? (r['explain'] as { summary: string }).summary,
        ]),
      )
      .concat(unsettledPools(this.world))
      .join('; ');
  }

  /** A move that is done has left no machine at the other provider. */
  private isMoving(row: Row): boolean {
    const move = row['move'] as StoredMove | null;
    const requests = this.world.database
      .table('machineRequest')
      .find({ where: { clusterId: row['id'], tenantId: this.world.platformId } });
    return move?.state === 'done'
      ? requests.some((r) => r['providerId'] !== move.providerId)
      : move !== null && move.state !== 'halted';
  }

  /** Clusters whose recorded bootstrap manifests differ from the actual ones. */
  private get mistaken(): readonly Row[] {
    const { database, center } = this.world;
    return database.table('cluster').rows.filter((row) => {
      const { talosVersion, kubernetesVersion } = row['spec'] as ClusterSpec;
      const conditions = row['conditions'] as readonly Condition[];
      const etcd = center.etcds.get(identityOf(row['id'] as string));
      return (
        conditions.some((c) => c.type === 'BootstrapManifestsUpToDate' && c.status === 'True') &&
        etcd?.manifests !== `${talosVersion} ${kubernetesVersion}`
      );
    });
  }

  private get leftovers(): string {
    const { database, center } = this.world;
    const rows = [
      'cluster',
      'machineSet',
      'machineRequest',
      'machineRequestSet',
      'clusterMachine',
      'secret',
      'reconcileKey',
    ].filter((name) => database.table(name).rows.length > 0);
    return [...rows, ...center.machines.filter((m) => m.exists).map((m) => m.ref)].join(', ');
  }
}
