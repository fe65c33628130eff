/** One simulation: tenants, providers, machines, a database and servers, under one clock and one seed. */
import type { SecretsBundle } from '../../../src/domain/machine-config/secrets/secrets-bundle';
import type { AbandonedMachines } from '../../../src/domain/moves/lost-site';
import type { Row } from '../database/match-row';
import { MachineRequestRepository } from '../../../src/modules/providers/machines/machine-request.repository';
import { PrismaOutbox } from '../../../src/database/prisma/prisma-outbox';
import { ProviderMachineRepository } from '../../../src/modules/providers/machines/provider-machine.repository';
import { PrismaTenantUnitOfWork } from '../../../src/database/prisma/prisma-tenant-unit-of-work';
import { PowerOperationRepository } from '../../../src/modules/providers/machines/power-operation.repository';
import { AgentPower } from '../../../src/modules/providers/machines/agent-power';
import { AgentReports } from '../../../src/modules/providers/machines/agent-reports';
import { AgentLeaseSettings, AgentWork } from '../../../src/modules/providers/machines/agent-work';
import { newId } from '../../../src/platform/ids';
import { DomainError } from '../../../src/domain/shared/errors';
import { MemoryDatabase } from '../database/memory-database';
import { MemoryLeases } from '../database/memory-leases';
import { Withdrawals } from '../departures/withdrawals';
import { Exemptions } from '../exemptions';
import { Agent, type AgentFaults, type ServerPorts } from './agent';
import { Backups } from './backups';
import { Clock, NATURE, type Actor } from './clock';
import { DataCenter, LOOK_MS } from './data-center';
import { SeededRandom } from './seeded-random';
import { Server, type CrashRates } from './server';
import type { Action, Surroundings, FaultRates } from './talos-api';
import { WorldSecrets } from './world-secrets';

export const T0 = Date.UTC(2026, 0, 1);
const SERVERS = 2;
/** How far the clock of a server may be off. */
export const MOST_SKEW_MS = 2_000;
const QUEUED_CHECK_MS = 50_000;
const SWEEP_MS = 30_000;

export interface Tenant {
  readonly id: string;
  readonly name: string;
  readonly className: string;
}

/** `full` and `offline` never supply a machine. `spare` is never full or lost. */
export type SiteName = 'metal' | 'elsewhere' | 'spare' | 'full' | 'offline';

export class World implements Surroundings {
  readonly clock = new Clock(T0);
  readonly random: SeededRandom;
  readonly center = new DataCenter(this.clock);
  readonly database = new MemoryDatabase(
    () => this.relay(),
    () => this.random.chance(this.faultRates.conflicts),
  );
  readonly backups = new Backups(this.clock, this.center, this.database);
  readonly faultRates: FaultRates = {
    slowCalls: false,
    laggingProbes: 0,
    lostAnswers: 0,
    rollbacks: 0,
    lateParts: 0,
    conflicts: 0,
  };
  readonly crashRates: CrashRates = { deaths: 0, freezes: 0 };
  readonly agentFaults = new Map<string, AgentFaults>();
  readonly tenants: readonly Tenant[];
  readonly platformId = newId();
  /** Until then, the job that sets the platform's upgrades back does not run. */
  resetsAwayUntil = 0;
  /** How late a wake-up may come. */
  lagMs = 5_000;
  /** Until then, other tenants' work takes every bulk slot. */
  bulkFullUntil = 0;
  /** When each key that was refused a bulk slot is next checked. */
  private readonly queuedUntil = new Map<string, number>();
  readonly windows: Surroundings['windows'] = new Map();
  readonly budgets: Surroundings['budgets'] = new Map();
  operatorPatch: Surroundings['operatorPatch'];
  readonly configPatches: Surroundings['configPatches'] = new Map();
  /** Hostnames of the machines whose replacement someone has asked for. */
  readonly replacedOnRequest = new Set<string>();
  readonly withdrawals = new Withdrawals(this);
  readonly exemptions = new Exemptions();
  /** When an operator declared each lost provider lost, by its ID. */
  readonly lostSites = new Map<string, number>();
  /** Invariants that are checked after every change to the database. */
  readonly onCommit: (() => void)[] = [];
  private readonly agents = new Map<string, Agent>();
  /** The power-cycle orders that have woken an agent. */
  private readonly announced = new Set<string>();
  readonly log: string[] = [];
  private readonly leases = new MemoryLeases(this.database);
  private servers: Server[] = [];
  private started = 0;
  private readonly wakes = new Map<string, { isOff: boolean }>();

  /** The first invariant violation. */
  broken: string | undefined;
  /** If set, violations of other invariants are ignored. */
  soleInvariant: string | undefined;

  constructor(
    seed: number,
    /** Checks invariants before and after an action. */
    private readonly watch: (world: World, action: Action) => () => void,
    private readonly oldAgents = false,
    private readonly dataDisks = false,
  ) {
    this.random = new SeededRandom(seed);
    this.tenants = ['acme', 'globex'].map((name) => ({ id: newId(), name, className: `${name}-workers` }));
    this.found();
    this.center.start(() => undefined);
    this.backups.start();
    for (let i = 0; i < SERVERS; i++) {
      this.startServer();
    }
    this.sweep();
  }

  do<T>(action: Action, change: () => T): T {
    const look = this.watch(this, action);
    try {
      return change();
    } finally {
      this.center.etcds.forEach((etcd) => etcd.settle());
      this.center.changed(action.machine);
      this.note(action.by.name, action.kind, action.machine.config?.hostname ?? action.machine.ref);
      look();
    }
  }

  /** The tenant has asked for a change to the cluster's machines, which waits for no window, and which no budget puts off. */
  requestChange(name: string): void {
    this.windows.delete(name);
    Object.assign(this.budgets.get(name) ?? {}, { bindsUpgrade: false });
  }

  runningBackupOf(clusterId: string): Date | undefined {
    const where = {
      clusterId,
      claimedUntil: { gt: new Date(this.clock.now + MOST_SKEW_MS) },
      startedAt: { not: null },
    };
    return this.database.table('backupSchedule').find({ where })[0]?.['startedAt'] as Date | undefined;
  }

  break(sentence: string): void {
    if (this.soleInvariant === undefined || sentence.startsWith(`${this.soleInvariant}:`)) {
      this.broken ??= sentence;
    }
  }

  note(...words: readonly string[]): void {
    this.log.push(`${((this.clock.now - T0) / 1000).toFixed(0).padStart(6)} s  ${words.join('  ')}`);
  }

  agentFaultsOf(providerId: string): AgentFaults {
    const faults = this.agentFaults.get(providerId);
    if (faults === undefined) {
      throw new Error('no such provider');
    }
    return faults;
  }

  /** The ID of one of the platform's providers. All but `metal` start when they are first needed. */
  site(name: SiteName): string {
    const known = this.database.table('provider').find({ where: { name } })[0]?.['id'] as string | undefined;
    if (known !== undefined) {
      return known;
    }
    const providerId = this.provide(this.platformId, { name, hidden: true });
    Object.assign(this.agentFaultsOf(providerId), { isFull: name === 'full', isOffline: name === 'offline' });
    return providerId;
  }

  clusterNamed(name: string): Row | undefined {
    return this.database.table('cluster').rows.find((row) => row['name'] === name);
  }

  private found(): void {
    const tenants = this.database.table('tenant');
    tenants.insert({ id: this.platformId, name: 'platform', displayName: '', kind: 'platform' });
    this.provide(this.platformId, { name: 'metal', alias: 'default', hidden: true });
    for (const { id, name, className } of this.tenants) {
      tenants.insert({ id, name, displayName: '' });
      const providerId = this.provide(id, { name: 'own' });
      const shape = { cpus: 2, memoryBytes: 4, diskBytes: 8, ...(this.dataDisks && { dataDiskBytes: 2 }) };
      for (const one of [className, `${className}-large`]) {
        this.database
          .table('machineClass')
          .insert({ id: newId(), tenantId: id, name: one, providerId, shape });
      }
    }
  }

  private provide(tenantId: string, about: { name: string; alias?: string; hidden?: boolean }): string {
    const providerId = newId();
    this.database.table('provider').insert({ id: providerId, tenantId, ...about });
    const { serverPorts } = this;
    const faults = {
      awayUntil: 0,
      failingUntil: 0,
      isOffline: false,
      isFull: false,
      slow: false,
      lies: false,
      duplicates: false,
      echoes: 0,
      hasPower: !this.oldAgents,
    };
    this.agentFaults.set(providerId, faults);
    const agentId = newId();
    const identity = { agentId, agentName: 'agent', providerId, tenantId, ofPlatform: about.hidden === true };
    const agent = new Agent(
      this,
      { ...NATURE, name: `agent-of-${about.name}` },
      identity,
      serverPorts,
      faults,
    );
    this.agents.set(providerId, agent);
    agent.start();
    return providerId;
  }

  private get serverPorts(): ServerPorts {
    const work = new PrismaTenantUnitOfWork(this.database.app);
    const requests = new MachineRequestRepository();
    const audit = { append: () => Promise.resolve(), allowed: () => Promise.resolve() };
    const machines = new ProviderMachineRepository();
    const signal = { subscribe: () => () => undefined, mayHaveWork: () => Promise.resolve(true) };
    const places = { admit: () => undefined };
    return {
      work: new AgentWork(work, requests, signal, new AgentLeaseSettings()),
      reports: new AgentReports(work, requests, machines, new PrismaOutbox(), audit, places),
      power: new AgentPower(work, new PowerOperationRepository(), requests, signal, new PrismaOutbox()),
      heard: (id, supportsPower) => {
        this.database.table('provider').change({ id }, { lastHeartbeatAt: new Date(), supportsPower });
      },
    };
  }

  private startServer(): void {
    this.started += 1;
    const actor: Actor = { name: `server-${this.started}`, isAlive: true, frozenUntil: 0 };
    const server = new Server(
      {
        world: this,
        database: this.database,
        secrets: new WorldSecrets(this.database, this.platformId, (...turn) => this.expectTrust(...turn)),
        discovery: this.discovery,
        backups: this.backups.tools,
        queue: {
          enqueue: async (keys) => keys.forEach((key) => this.enqueue(key)),
          wake: async (key, at) => this.wake(key, at),
        },
        crashRates: this.crashRates,
        skew: this.random.between(-MOST_SKEW_MS, MOST_SKEW_MS),
        died: () => {
          this.note(actor.name, 'dies');
          this.servers = this.servers.filter((s) => s.actor !== actor);
          this.clock.after(5_000, () => this.startServer(), NATURE);
        },
      },
      actor,
    );
    this.servers.push(server);
  }

  /** Every machine must stay reachable with the new secrets. */
  private expectTrust(clusterId: string, secrets: SecretsBundle): void {
    const rows = this.database.table('machine').find({ where: { clusterId, goneAt: null } });
    const lost = this.center.machines.find(
      (m) => m.exists && m.config !== undefined && !m.knows(secrets) && rows.some(({ id }) => id === m.id),
    );
    if (lost !== undefined) {
      this.break(`staysInTouch: ${lost.config?.hostname ?? lost.ref} does not trust the new CAs`);
    }
  }

  private get discovery() {
    const { center } = this;
    const ask = (): void => {
      if (center.isDiscoveryAway) {
        throw new DomainError('unavailable', 'DISCOVERY_UNAVAILABLE', 'it does not answer');
      }
    };
    return {
      list: async (id: string) => {
        ask();
        return [...(center.affiliates.get(id) ?? [])].map(([nodeId, hostname]) => ({
          id: nodeId,
          nodeId,
          hostname,
        }));
      },
      delete: async (id: string, affiliateId: string) => {
        ask();
        center.affiliates.get(id)?.delete(affiliateId);
      },
    };
  }

  /** Delivers the hints of committed changes, late and unordered. */
  private relay(): void {
    this.noteAbandoned();
    this.onCommit.forEach((check) => check());
    const outbox = this.database.table('outbox');
    const keys = outbox.rows.flatMap(({ hintKey }) => (hintKey === null ? [] : [hintKey as string]));
    outbox.rows = [];
    for (const { id, providerId, powerAction, powerAskedAt } of this.database.table('machineRequest').rows) {
      const order =
        powerAction === 'cycle' ? `${id as string} ${(powerAskedAt as Date).getTime()}` : undefined;
      if (order !== undefined && !this.announced.has(order)) {
        this.announced.add(order);
        this.agents.get(providerId as string)?.notify();
      }
    }
    for (const key of keys) {
      this.clock.after(
        this.random.between(10, 1_000),
        () => {
          this.leases.markDue(key);
          this.enqueue(key);
        },
        NATURE,
      );
    }
  }

  private noteAbandoned(): void {
    const refused = this.database
      .table('cluster')
      .rows.flatMap((row) => (row['abandoned'] as AbandonedMachines | null)?.nodeIds ?? []);
    const abandoned = this.database.table('machineRequest').rows.filter((row) => row['abandonedAt'] !== null);
    for (const machine of this.center.machines) {
      machine.isRefused ||= refused.includes(`node-${machine.id}`);
      machine.isAbandoned ||= abandoned.some(({ id }) => id === machine.requestId);
    }
  }

  private sweep(): void {
    this.leases.due().forEach((key) => this.enqueue(key));
    this.clock.after(SWEEP_MS, () => this.sweep(), NATURE);
  }

  private enqueue(key: string): void {
    const server = this.random.pick(this.servers);
    if (server !== undefined) {
      const run = (): void => void server.loop.run(key, () => this.takeBulkSlot(key)).catch(() => undefined);
      this.clock.after(Math.max(10, (this.queuedUntil.get(key) ?? 0) - this.clock.now), run, server.actor);
    }
  }

  private takeBulkSlot(key: string): boolean {
    const { bulkFullUntil, clock } = this;
    this.queuedUntil.set(key, Math.min(bulkFullUntil, clock.now + QUEUED_CHECK_MS));
    return clock.now >= bulkFullUntil;
  }

  private wake(key: string, at: Date): void {
    const before = this.wakes.get(key);
    if (before !== undefined) {
      before.isOff = true;
    }
    const lag = this.random.between(0, 2_000);
    const known = this.newsOf(key);
    const wake = this.clock.after(
      at.getTime() - this.clock.now + lag,
      () => this.unlessUnchanged(key, wake, known, this.clock.now + this.lagMs),
      NATURE,
    );
    this.wakes.set(key, wake);
  }

  private newsOf(key: string): number {
    return this.center.newsOf(key.slice(key.indexOf(':') + 1));
  }

  /** Late wake-ups are allowed, so a reconcile of an unchanged cluster is deferred until the next change. */
  private unlessUnchanged(key: string, wake: { isOff: boolean }, known: number, latest: number): void {
    if (wake.isOff) {
      return;
    }
    if (this.newsOf(key) !== known || this.clock.now >= latest) {
      this.enqueue(key);
    } else {
      this.clock.after(LOOK_MS, () => this.unlessUnchanged(key, wake, known, latest), NATURE);
    }
  }
}
