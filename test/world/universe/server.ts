/** A simulated worker process with the real loop, reconciler and adapters. It may crash or hang between any two effects. */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { ClusterPlan } from '../../../src/domain/planner/model/cluster-plan';
import { PrismaClusterStateRepository } from '../../../src/infrastructure/prisma/clusters/prisma-cluster-state.repository';
import { PrismaFencedWrites } from '../../../src/infrastructure/prisma/reconcile/reconcile-fenced-writes';
import { ClusterReconciler } from '../../../src/reconcile/cluster/cluster-reconciler';
import type { ObservedCluster } from '../../../src/reconcile/cluster/cluster-rows';
import type { ClusterStep } from '../../../src/domain/planner/model/cluster-step';
import type { StepTools } from '../../../src/reconcile/cluster/step-tools';
import type { ClusterSecrets } from '../../../src/reconcile/ports/cluster-secrets';
import { NEWEST_PLATFORM_REVISION } from '../../../src/domain/platform-config/platform-config';
import type { Discovery } from '../../../src/reconcile/ports/discovery';
import type { Lease } from '../../../src/reconcile/runtime/lease';
import { LOOP_DEFAULTS, ReconcileLoop } from '../../../src/reconcile/runtime/reconcile-loop';
import type { ReconcileQueue } from '../../../src/reconcile/runtime/reconcile-queue';
import type { MemoryDatabase } from '../database/memory-database';
import { MemoryJournal } from '../database/memory-journal';
import { MemoryLeases } from '../database/memory-leases';
import { checkReplay } from '../replay-invariant';
import { checkAdvice, checkStep, checkVerdict } from '../step-invariants';
import type { Actor } from './clock';
import { FakeKubernetesApi } from './kubernetes-api';
import { FakeTalosApi, type Surroundings } from './talos-api';
import { FakeEtcdMaintenance } from './etcd-maintenance';
import { checkSchemas } from '../schema-invariant';

/** The probability of a failure at each effect. */
export interface CrashRates {
  deaths: number;
  freezes: number;
}

const FOR_EVER = new Promise<never>(() => undefined);
const none = (): void => undefined;
const UNCOUNTED = { reconcileEnded: none, stepEnded: none, hinted: none, outboxLag: none };

export const SETTINGS = {
  publicUrl: 'https://quorate.test',
  providerAddress: 'providers.test:8081',
  gatewayAddress: 'gateway.test:8443',
  gatewayPort: 8443,
  clusterPorts: { first: 20_000, last: 20_099 },
  discoveryUrl: 'https://discovery.test',
};

/** A change of `operatorPatch` reaches all clusters at once, as it does those of one stage. */
export const platformConfigsOf = (world: Surroundings): StepTools['platformConfigs'] => ({
  declare: () => Promise.resolve(),
  assignNewest: ({ platformConfigId }) => Promise.resolve(platformConfigId),
  assignAlike: ({ platformConfigId }) => Promise.resolve(platformConfigId),
  read: (id = '') =>
    Promise.resolve({
      revision: NEWEST_PLATFORM_REVISION,
      operatorPatch: world.configPatches.get(id) ?? world.operatorPatch,
    }),
  readAll: () => Promise.resolve([]),
});

export interface ServerTools {
  readonly world: Surroundings;
  readonly database: MemoryDatabase;
  readonly secrets: ClusterSecrets;
  readonly discovery: Discovery;
  readonly backups: NonNullable<StepTools['backups']>;
  readonly queue: Pick<ReconcileQueue, 'enqueue' | 'wake'>;
  readonly crashRates: CrashRates;
  /** Clock skew in milliseconds. */
  readonly skew: number;
  readonly died: () => void;
}

/** Checks every plan and step, and sometimes plans the same snapshot twice. */
class CheckedReconciler extends ClusterReconciler {
  constructor(
    private readonly world: Surroundings,
    tools: StepTools,
  ) {
    super(tools);
  }

  override plan(observed: ObservedCluster): ClusterPlan {
    const plan = super.plan(observed);
    if (this.world.random.chance(0.02)) {
      const again = super.plan({ ...observed, snapshot: { ...observed.snapshot } });
      if (!isDeepStrictEqual(plan, again)) {
        this.world.break('plansTheSame: one snapshot gave two plans');
      }
    }
    checkAdvice(this.world, plan, observed.snapshot);
    checkVerdict(this.world, plan, observed.snapshot);
    checkReplay(this.world, plan, observed.snapshot);
    checkSchemas(this.world);
    return plan;
  }

  override execute(step: ClusterStep, observed: ObservedCluster, lease: Lease): Promise<void> {
    checkStep(this.world, step, observed.snapshot);
    return super.execute(step, observed, lease);
  }
}

export class Server {
  readonly loop: ReconcileLoop<ObservedCluster, ClusterStep>;

  constructor(
    private readonly tools: ServerTools,
    readonly actor: Actor,
  ) {
    const { world, database, secrets, discovery, backups, queue, skew } = tools;
    const now = (): Date => new Date(world.clock.now + skew);
    const { system } = database;
    const tell = (facts: { readonly error?: string }, message: string): void =>
      world.note(actor.name, message, facts.error ?? '');
    const store = new PrismaClusterStateRepository(system, new PrismaFencedWrites(system));
    const nodes = new FakeKubernetesApi(world);
    const reconciler = new CheckedReconciler(world, {
      store: this.withCrashes(store),
      secrets: this.withCrashes(secrets),
      talos: new FakeTalosApi(world, actor),
      etcd: this.withCrashes(new FakeEtcdMaintenance(world)),
      nodes,
      // The only manifest is that of the role bindings, which no invariant concerns.
      kubernetes: {
        apply: () => Promise.resolve(),
        listCustomGroups: () => Promise.resolve([]),
        serviceFamily: () => Promise.resolve('IPv4'),
        // A simulated platform restore loses no records, so no object differs.
        diff: () => Promise.resolve([]),
        exists: () => Promise.resolve(false),
        runJob: (via) => nodes.runJob(via),
        delete: () => Promise.resolve(),
        renew: (via, made) => nodes.renew(via, made),
        syncNodeCredentials: (via, renewals) => nodes.syncNodeCredentials(via, renewals),
        dropReplacedCas: (via) => nodes.dropReplacedCas(via),
        restartSystemWorkloads: (via) => nodes.restartSystemWorkloads(via),
      },
      discovery: this.withCrashes(discovery),
      backups,
      schematics: { register: async (text) => createHash('sha256').update(text).digest('hex') },
      autoscalerCertificates: {
        issue: () =>
          Promise.resolve({
            kubernetesCa: 'ca',
            kubernetesIdentity: 'key',
            quorateCa: 'ca',
            quorateIdentity: 'key',
          }),
      },
      platformConfigs: platformConfigsOf(world),
      settings: SETTINGS,
      now,
    });
    this.loop = new ReconcileLoop(
      {
        reconciler,
        leases: this.withCrashes(new MemoryLeases(database)),
        journal: this.withCrashes(new MemoryJournal(database)),
        queue,
        metrics: UNCOUNTED,
        log: { debug: none, info: none, warn: tell, error: tell },
        now,
        jitter: () => world.random.roll(),
      },
      { ...LOOP_DEFAULTS, owner: actor.name },
    );
  }

  /** The process may crash after each effect. */
  private withCrashes<T extends object>(port: T): T {
    return new Proxy(port, {
      get: (target, name) => {
        const method = Reflect.get(target, name) as unknown;
        return typeof method === 'function'
          ? (...inputs: unknown[]) => {
              const result = method.apply(target, inputs) as object;
              return result instanceof Promise
                ? result.then(async (value: unknown) => {
                    await this.mayBreak();
                    return value;
                  })
                : this.withCrashes(result);
            }
          : method;
      },
    });
  }

  private mayBreak(): Promise<void> | undefined {
    const { world, crashRates, died } = this.tools;
    const { random, clock } = world;
    if (random.chance(crashRates.deaths)) {
      this.actor.isAlive = false;
      died();
      return FOR_EVER;
    }
    if (random.chance(crashRates.freezes)) {
      this.actor.frozenUntil = clock.now + random.between(5_000, 90_000);
      return clock.sleep(0);
    }
    return undefined;
  }
}
