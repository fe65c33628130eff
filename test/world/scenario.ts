/** One simulation run: create clusters, inject incidents, stop the faults, wait for convergence, and delete everything. */
import { setImmediate } from 'node:timers/promises';
import { isUnfinished, type StoredMove } from '../../src/domain/planner/model/move-view';
import type { Condition } from '../../src/domain/shared/condition';
import { unsettledPools } from './workers/autoscaling';
import { replays } from './replay-invariant';
import type { Row } from './database/match-row';
import { findDelay } from './departures/delay-invariants';
import { noteHolds } from './departures/wipe-invariants';
import { INCIDENTS, type Incident, type IncidentKind } from './incidents';
import { findOpenIncident } from './incident-invariant';
import { watchAction } from './invariants';
import { MISLEADING_FAULTS } from './misleading-faults';
import { watchWaitsForPeople } from './notified-invariant';
import { watchOperations } from './operation-invariants';
import { PARTIAL_FAULTS } from './partial-faults';
import { startOver } from './support/numbered-ids';
import {
  followAdvice,
  giveUpStrandedWorkers,
  giveUpSurge,
  giveUpUnlinkedMachines,
  intervene,
  retryIfAdvised,
} from './interventions';
import { findClusterThatIsDown, watchMoves } from './placement/placement-invariants';
import { cordonedWorkers } from './workers/drain-invariant';
import { watchQuotas } from './workers/quota';
import { MachineCommands } from './universe/machine-commands';
import { Orders, type NewCluster } from './universe/orders';
import { identityOf } from './universe/world-secrets';
import { T0, World } from './universe/world';
import type { LivingCluster } from './incident-target';
import { brokenMembers, correctBadChange, hasBadChange, isKnownToPeople } from './outcomes/bad-changes';
import { FollowedAdvice } from './outcomes/followed-advice';
import type { LaterCommand } from './outcomes/later-commands';
import { sendLaterCommand } from './outcomes/outlast-bad-change';
import { Outcomes } from './outcomes/outcomes';
import { replaceUnderFault, type ReplacementCase } from './replacements/replace-under-fault';
import type { Action } from './universe/talos-api';
import { passIdleMonths, type IdleMonths } from './lifetimes/idle-months';
import { rollOut, ROLLOUT_AT_MS, type RolloutCase } from './rollouts/roll-out';
import { takeChanges } from './lifetimes/take-changes';

export interface Scenario {
  readonly seed: number;
  readonly lagMs: number;
  readonly clusters: readonly NewCluster[];
  readonly incidents: readonly Incident[];
  /** The provider agents have no power operations. */
  readonly oldAgents?: boolean;
  /** Workers have data disks, and some hold a claimed local volume. */
  readonly dataDisks?: boolean;
  /** No fault ends soon after a rollback, so nothing is evidence against a config, and no rollout may halt. */
  readonly forbidsHalt?: boolean;
  /** A downgrade that the API refuses is stored all the same, so the planner must refuse it too. */
  readonly storesDowngrades?: boolean;
  /** The clusters must recover although nobody follows any advice. */
  readonly isUnattended?: boolean;
  /** The clusters have converged only once no member is left on a bad release. */
  readonly forbidsBrokenMember?: boolean;
  /** A replacement that meets a fault and a command. */
  readonly replacement?: ReplacementCase;
  /** Nobody corrects a bad release or patch. Once its cluster is at rest, people send these commands instead. */
  readonly neverFixed?: readonly LaterCommand[];
  /** Once the clusters have converged, nobody touches them for months. They must then take changes. */
  readonly idle?: IdleMonths;
  /** A staged rollout over all clusters. */
  readonly rollout?: RolloutCase;
}

export interface NamedScenario {
  readonly name: string;
  readonly scenario: Scenario;
}

const MINUTE = 60_000;
const BACKED_UP: readonly IncidentKind[] = [
  'platformMaintenance',
  'blockUpgrade',
  'staffRestore',
  'staffRetry',
  'move',
  'moveToEmptyProvider',
  'fillProvider',
  'drainProvider',
  'convertClusters',
  'loseSite',
  'loseRestoredEtcd',
  'cancelRestore',
  'fillEtcdDuringBackup',
  'restoreWithFullStore',
  'patchByReplacement',
  'badRelease',
  'badPatch',
  'leaderRelease',
  'leaderPatch',
  'ageControlPlane',
  'expire',
];
/** How often people look at what Quorate advises, once the faults have ended. */
const ADVICE_EVERY_MS = 20 * MINUTE;
/** How long people take to correct a bad change while its cluster is still busy. */
const NOTICE_MS = 150 * MINUTE;
/** Longest known way: a hung joiner, its start-up limit, its replacement and the retry pauses after it. */
const CONVERGENCE_LIMIT_MS = 4 * 60 * MINUTE;

/** A pool whose workers have all failed needs a request for each but the last. */
const MAX_INTERVENTIONS = 3;

/** After the first backup. */
const REPLACEMENT_AT_MS = 6 * MINUTE;

const needsBackups = ({ incidents, replacement, idle, rollout }: Scenario): boolean =>
  (replacement ?? idle ?? rollout) !== undefined ||
  incidents.some(
    ({ kind }) => kind in PARTIAL_FAULTS || kind in MISLEADING_FAULTS || BACKED_UP.includes(kind),
  );

export class Simulation {
  readonly world: World;
  readonly orders: Orders;
  readonly commands: MachineCommands;
  readonly advice: FollowedAdvice;
  readonly clusters: LivingCluster[] = [];
  /** When the last partial fault ends. */
  faultsUntil = 0;
  readonly atRelease: (() => void)[] = [];
  readonly atDeletion: (() => void)[] = [];
  private readonly outcomes: Outcomes;
  private hasRetried = false;

  private constructor(private readonly scenario: Scenario) {
    const watch = (world: World, action: Action): (() => void) => {
      const checks = [watchAction(world, action), this.outcomes.watch(action)];
      return () => checks.forEach((check) => check());
    };
    this.world = new World(scenario.seed, watch, scenario.oldAgents, scenario.dataDisks);
    this.outcomes = new Outcomes(this.world);
    this.advice = new FollowedAdvice(this.world);
    this.world.lagMs = scenario.lagMs;
    this.world.onCommit.push(
      watchMoves(this.world),
      watchQuotas(this.world),
      watchOperations(this.world),
      watchWaitsForPeople(this.world),
      () => noteHolds(this.world),
      () => this.world.withdrawals.update(),
    );
    this.commands = new MachineCommands(this.world);
    this.orders = new Orders(this.world, scenario.storesDowngrades);
  }

  /** @param soleInvariant if given, the run goes on after any other violation. */
  static async run(scenario: Scenario, soleInvariant?: string): Promise<Simulation> {
    replays.kinds.clear();
    startOver();
    const simulation = new Simulation(scenario);
    simulation.world.soleInvariant = soleInvariant;
    const giveBack = simulation.world.clock.rule();
    try {
      await simulation.run();
      // A broken run ends with commands under way, which would draw the next run's IDs.
      await setImmediate();
    } finally {
      giveBack();
    }
    return simulation;
  }

  private async run(): Promise<void> {
    const { world, orders, scenario } = this;
    const { clock } = world;
    // Only a cluster with scheduled backups is ever rebuilt while its machine exists.
    const backupIntervalSeconds = needsBackups(scenario) ? 3600 : 0;
    scenario.clusters.forEach((cluster, index) => {
      const tenant = world.tenants[index % world.tenants.length];
      if (tenant !== undefined) {
        const name = `c${index}`;
        this.clusters.push({ tenant, name });
        clock.after(0, () => void this.order(orders.create(tenant, name, cluster, backupIntervalSeconds)));
      }
    });
    for (const { at, kind, luck } of scenario.incidents) {
      clock.after(at, () => {
        world.note('--', kind);
        void this.order(Promise.resolve(INCIDENTS[kind](this, luck)));
      });
    }
    const { replacement, rollout } = scenario;
    if (rollout !== undefined) {
      this.faultsUntil = T0 + ROLLOUT_AT_MS + MINUTE;
      clock.after(ROLLOUT_AT_MS, () => rollOut(this, rollout));
    }
    if (replacement !== undefined) {
      this.faultsUntil = T0 + REPLACEMENT_AT_MS + MINUTE;
      clock.after(REPLACEMENT_AT_MS, () => void this.order(replaceUnderFault(this, replacement)));
    }
    await this.until(T0 + MINUTE + (scenario.incidents.at(-1)?.at ?? 0), () => false);
    // An incident that waits for its moment prolongs the faults when that comes.
    while (clock.now < this.faultsUntil && this.broken === undefined) {
      await this.until(this.faultsUntil, () => false);
    }
    await this.releaseHolds();
    this.outcomes.haveFaultsEnded = true;
    await this.correctBadChanges();
    await this.settle();
    await this.outlastBadChanges();
    await this.outlastIdleMonths();
    await this.awaitEndOfIncidents();
    this.clusters.forEach(({ tenant, name }) => void this.order(orders.delete(tenant, name)));
    this.atDeletion.forEach((happen) => happen());
    await this.until(clock.now + CONVERGENCE_LIMIT_MS, () => this.leftovers === '');
    if (this.broken === undefined && this.leftovers !== '') {
      world.break(`leavesNothing: ${this.leftovers}`);
    }
  }

  /** Waits for the clusters to converge, and checks that they serve. */
  private async settle(): Promise<void> {
    const { world } = this;
    await this.converge();
    this.advice.check(this.hasConverged);
    const down = this.hasConverged && !this.hasBadChange ? undefined : findClusterThatIsDown(world);
    if (down !== undefined) {
      world.break(`servesAgain: ${down} has a backup, and does not serve: ${this.unsettled}`);
    }
    if (this.broken === undefined && !this.hasConverged) {
      world.break(`converges: ${this.unsettled}`);
    }
  }

  private async outlastBadChanges(): Promise<void> {
    const { world, clusters, scenario } = this;
    for (const cluster of clusters.filter((one) => hasBadChange(world, one))) {
      for (const command of scenario.neverFixed ?? []) {
        if (this.broken === undefined) {
          await this.order(sendLaterCommand(this, cluster, command, () => this.settleAfterCommand()));
        }
      }
    }
  }

  private async outlastIdleMonths(): Promise<void> {
    const { world, scenario } = this;
    if (scenario.idle === undefined) {
      return;
    }
    await passIdleMonths(this, scenario.idle, (ms) => this.until(world.clock.now + ms, () => false));
    await takeChanges(this, scenario.idle.changes ?? [], () => this.settleAfterCommand());
  }

  /** A command without an operation shows in the status only after a reconcile. */
  private async settleAfterCommand(): Promise<void> {
    await this.until(this.world.clock.now + this.scenario.lagMs, () => false);
    await this.settle();
  }

  /** A cluster is Ready before its overdue backup is taken, or its lost worker is replaced. */
  private async awaitEndOfIncidents(): Promise<void> {
    const hasEnded = (): boolean => findOpenIncident(this.world) === undefined;
    await this.waitFor(hasEnded);
    // Lost workers show only once the API serves again, which can be after the tenant's last resort.
    if (!hasEnded()) {
      await this.converge();
      await this.waitFor(hasEnded);
    }
    const open = findOpenIncident(this.world);
    if (this.broken === undefined && open !== undefined) {
      this.world.break(open);
    }
  }

  /** The lasting budgets and health checks refuse until all work that must not wait for them has ended. */
  private async releaseHolds(): Promise<void> {
    const hasEnded = (): boolean => findDelay(this.world) === undefined;
    await this.waitFor(hasEnded);
    // A halted change holds such work up too, until it is corrected.
    if (!hasEnded()) {
      await this.correctBadChanges();
      await this.waitFor(hasEnded);
    }
    const delay = findDelay(this.world);
    if (delay !== undefined) {
      this.world.break(delay);
    }
    this.atRelease.forEach((happen) => happen());
  }

  /** A bad release or patch outlasts the faults, until Quorate has stopped trying it and asks for a person. */
  private async correctBadChanges(): Promise<void> {
    const { world } = this;
    const spoiled = this.clusters.filter((cluster) => hasBadChange(world, cluster));
    if (spoiled.length === 0 || this.scenario.neverFixed !== undefined) {
      return;
    }
    const start = world.clock.now;
    const isReported = (): boolean =>
      spoiled.every((cluster) => !hasBadChange(world, cluster) || isKnownToPeople(world, cluster));
    await this.waitFor(() => isReported() && (this.hasConverged || world.clock.now - start >= NOTICE_MS));
    if (!isReported()) {
      world.break(`saysWhoMustAct: a bad change has halted nothing: ${this.unsettled}`);
    }
    await Promise.all(spoiled.map((cluster) => this.order(correctBadChange(this, cluster))));
  }

  private async converge(): Promise<void> {
    await this.waitFor(() => this.hasConverged);
    for (let round = 0; round < MAX_INTERVENTIONS; round += 1) {
      const requests = intervene(this);
      if (requests.length === 0) {
        return;
      }
      requests.forEach((request) => void this.order(request));
      await this.waitFor(() => this.hasConverged);
    }
  }

  /** Some states wait for a person by design. People act only on what the cluster's status reports. */
  private async waitFor(isReached: () => boolean): Promise<void> {
    const { clock } = this.world;
    const isOver = (): boolean => this.broken !== undefined || isReached();
    const start = clock.now;
    while (!isOver() && clock.now - start < CONVERGENCE_LIMIT_MS) {
      await this.until(clock.now + ADVICE_EVERY_MS, isOver);
      if (!isOver() && this.scenario.isUnattended !== true) {
        const requests = [
          ...followAdvice(this, clock.now - start),
          ...giveUpStrandedWorkers(this),
          ...giveUpSurge(this),
          ...giveUpUnlinkedMachines(this),
          ...this.retryOnce(),
        ];
        requests.forEach((request) => void this.order(request));
      }
      // The way back from a failed attempt can end with a person's step, so people act before advice is judged.
      this.advice.check(false);
    }
  }

  /** People who follow the advice to retry do so even if the cluster does not come to rest first. */
  private retryOnce(): Promise<void>[] {
    if (this.hasRetried || this.scenario.neverFixed?.includes('advisedRetry') !== true) {
      return [];
    }
    this.hasRetried = true;
    return this.clusters.map((cluster) => retryIfAdvised(this, cluster));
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

  get isUndisturbed(): boolean {
    return (
      this.scenario.incidents.length === 1 &&
      (this.scenario.replacement ?? this.scenario.rollout) === undefined
    );
  }

  get broken(): string | undefined {
    return this.world.broken;
  }

  private get hasBadChange(): boolean {
    return this.clusters.some((cluster) => hasBadChange(this.world, cluster));
  }

  private get hasConverged(): boolean {
    // This runs after every event, so the cheap checks come first.
    return this.busy.length === 0 && this.unsettled === '';
  }

  /** The open operations, and the clusters that are not at rest. */
  private get busy(): readonly Row[] {
    const { database } = this.world;
    const open = database
      .table('operation')
      .rows.filter((r) => r['state'] === 'Pending' || r['state'] === 'Running');
    const isHalted = (row: Row): boolean =>
      this.scenario.forbidsHalt === true &&
      (row['conditions'] as readonly Condition[]).some(({ reason }) => reason === 'ConfigRolledBack');
    const restless = database
      .table('cluster')
      .rows.filter(
        (r) =>
          r['state'] !== 'Ready' ||
          r['caRotation'] !== null ||
          isHalted(r) ||
          isUnfinished(r['move'] as StoredMove | null),
      );
    return [...open, ...restless];
  }

  private get unsettled(): string {
    return [...this.busy, ...this.mistaken]
      .map((r) =>
        JSON.stringify([
          r['name'] ?? r['kind'],
          r['state'],
          r['message'] ?? (r['explain'] as { summary: string }).summary,
        ]),
      )
      .concat(
        unsettledPools(this.world),
        cordonedWorkers(this.world),
        this.scenario.forbidsBrokenMember === true ? brokenMembers(this.world) : [],
      )
      .join('; ');
  }

  /** Clusters whose recorded bootstrap manifests differ from the actual ones. */
  private get mistaken(): readonly Row[] {
    const { database, center } = this.world;
    return database.table('cluster').rows.filter((row) => {
      const conditions = row['conditions'] as readonly Condition[];
      const etcd = center.etcds.get(identityOf(row['id'] as string));
      // After a failed upgrade, the members run other versions than the template names.
      const members = center.machines.filter(({ id }) => etcd?.memberOf(id) !== undefined);
      return (
        conditions.some((c) => c.type === 'BootstrapManifestsUpToDate' && c.status === 'True') &&
        !members.some(({ manifests }) => manifests === etcd?.manifests)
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
