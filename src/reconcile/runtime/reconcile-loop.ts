/** Runs one reconcile: acquire the lease, repeat (observe, plan, write status, execute steps), release. */
import { LRUCache } from 'lru-cache';
import type { Plan, Step, Urgency } from '../../domain/planner/model/plan';
import { DomainError } from '../../domain/shared/errors';
import { WorkerLags } from '../../domain/shared/worker-lags';
import { failurePauseMs, lagPauseMs, pollIntervalMs, slowResyncMs, type Jitter, type Wait } from './backoff';
import { WATCHED_MS, type IdleWatch, type ObjectWatch } from './idle-watch';
import { FencedOut, type Lease } from './lease';
import type { Acquisition, LeaseRepository, Release } from './lease.repository';
import type { ReconcileResult, ReconcileLog, ReconcileMetrics } from './reconcile-metrics';
import type { ReconcileQueue } from './reconcile-queue';
import type { Reconciler } from './reconciler';
import type { StepJournal } from './step-journal';
import { reasonOf } from './reason-of';
import { takeSteps } from './take-steps';

export interface LoopOptions {
  /** ID of this loop in leases and the journal. Must be unique among running processes. */
  readonly owner: string;
  /** Lease duration. The lease is renewed three times per duration. */
  readonly leaseMs: number;
  /** Maximum observe-and-plan rounds per reconcile, so that a plan that never converges frees its slot. */
  readonly maxRounds: number;
  /** Maximum number of non-disruptive `parallel` steps that run concurrently. */
  readonly parallelSteps: number;
  readonly journalKeep: number;
  readonly longestPollMs?: number;
}

/** Caps the delay before a waiting or failed reconcile is repeated. Tests lower it. */
export class PollLimit {
  readonly longestPollMs: number = Infinity;
}

export const LOOP_DEFAULTS = { leaseMs: 30_000, maxRounds: 8, parallelSteps: 4, journalKeep: 200 } as const;

export interface LoopParts<Snapshot, S extends Step> {
  readonly reconciler: Reconciler<Snapshot, S>;
  readonly leases: LeaseRepository;
  readonly journal: StepJournal;
  readonly queue: Pick<ReconcileQueue, 'enqueue' | 'wake'>;
  readonly metrics: ReconcileMetrics;
  readonly log: ReconcileLog;
  readonly now: () => Date;
  readonly jitter: Jitter;
  /** Probes settled and queued objects. Without it, only a full reconcile checks them. */
  readonly idle?: Pick<IdleWatch, 'keep'>;
}

type Acquired = Extract<Acquisition, { is: 'acquired' }>;
type Watched = { readonly watch: ObjectWatch; readonly forMs: number };
type Outcome =
  | { readonly is: 'settled'; readonly watched?: Watched | undefined }
  | { readonly is: 'requeued'; readonly dueInMs: number }
  | { readonly is: 'failed'; readonly dueInMs: number; readonly error: string }
  | { readonly is: 'lagging'; readonly dueInMs: number; readonly isUnobserved: boolean }
  | { readonly is: 'queued'; readonly dueInMs: 0; readonly watched: Watched | undefined }
  | { readonly is: 'gone' };

/** One reconcile in progress. */
interface Attempt extends Acquired {
  readonly takeBulkSlot: () => boolean;
  /** That of the latest plan. */
  urgency?: Urgency;
}

/** Delay before an unfinished reconcile continues. Requeueing frees the slot for other keys. */
const REQUEUE_MS = 50;
/** Delay when a reconcile repeats the same steps, to avoid a busy loop. */
const UNSETTLED_PAUSE_MS = 1_000;
/** Consecutive failures before a condition reports them. One or two are normal while machines boot. */
const FAILURES_BEFORE_CONDITION = 3;
/** Longer delays get no timer and rely on the periodic sweep, which is only seconds late. */
const LONGEST_WAKE_MS = 600_000;
const FAILED_TARGETS_CACHE = { max: 10_000, ttl: 600_000 };

export class ReconcileLoop<Snapshot, S extends Step> {
  /** Per key, the targets whose steps failed last time. Their steps run last, so that they block no other machine. */
  private readonly failedTargets: LRUCache<string, ReadonlySet<string>>;

  constructor(
    private readonly parts: LoopParts<Snapshot, S>,
    private readonly options: LoopOptions,
  ) {
    this.failedTargets = new LRUCache({
      ...FAILED_TARGETS_CACHE,
      perf: { now: () => parts.now().getTime() },
      ttlResolution: 0,
    });
  }

  /**
   * Reconciles one key. Failures are recorded in the key's row; throws only if the database is unavailable.
   * @param takeBulkSlot is asked before bulk steps. If it returns false, the key is queued as bulk work.
   */
  async run(key: string, takeBulkSlot = (): boolean => true): Promise<ReconcileResult> {
    const { leases, metrics, reconciler, now } = this.parts;
    const startedAt = now().getTime();
    const acquired = await leases.acquire(key, this.options.owner, this.options.leaseMs);
    if (acquired.is === 'not-due') {
      await this.wakeWhenDue(key, acquired.dueInMs);
    }
    const result =
      acquired.is === 'acquired' ? await this.reconcile({ ...acquired, takeBulkSlot }) : acquired.is;
    metrics.reconcileEnded(reconciler.kind, result, (now().getTime() - startedAt) / 1000);
    return result;
  }

  private async reconcile(acquired: Attempt): Promise<ReconcileResult> {
    const { lease } = acquired;
    const { leases, log } = this.parts;
    const heartbeat = setInterval(() => {
      leases.extend(lease, this.options.leaseMs).catch((error: unknown) => {
        log.warn({ key: lease.key, error: reasonOf(error) }, 'cannot renew the lease');
      });
    }, this.options.leaseMs / 3);
    try {
      const outcome = await this.rounds(acquired).catch((error: unknown) => this.failed(acquired, error));
      await this.settle(acquired, outcome);
      return outcome.is;
    } catch (error) {
      if (error instanceof FencedOut) {
        return 'fenced-out';
      }
      throw error;
    } finally {
      clearInterval(heartbeat);
    }
  }

  private async rounds(acquired: Attempt): Promise<Outcome> {
    const { lease, unobservedMs, queuedMs } = acquired;
    const { reconciler, journal } = this.parts;
    const failedTargets = this.failedTargets.get(lease.key) ?? new Set<string>();
    this.failedTargets.delete(lease.key);
    let journalled = false;
    let hasObserved = false;
    const taken: string[] = [];
    const staleCodes = new Set<string>();
    try {
      if (acquired.takenOver || acquired.failures > 0) {
        await journal.abandonOlder(lease);
      }
      for (let round = 0; round < this.options.maxRounds; round += 1) {
        const snapshot = await reconciler.observe(lease.id, lease, { unobservedMs, queuedMs });
        hasObserved = true;
        if (snapshot === undefined) {
          return { is: 'gone' };
        }
        const plan = reconciler.plan(snapshot);
        acquired.urgency = urgencyOf(plan);
        const hasChanged = await reconciler.writeStatus(snapshot, plan, lease);
        if (plan.steps.length === 0) {
          return await this.scheduleNext(plan, snapshot, {
            previousMs: acquired.waitedMs,
            hasChanged: hasChanged || journalled,
          });
        }
        if (!mayTakeSteps(acquired)) {
          return { is: 'queued', dueInMs: 0, watched: await this.watch(plan, snapshot) };
        }
        journalled = true;
        taken.push(plan.steps.map(({ type, target }) => `${type} ${target}`).join());
        const isDisruptive = plan.steps.some((step) => step.disruptive);
        acquired.urgency = urgencyAfter(plan, isDisruptive);
        const stale = await this.take(failedLast(plan.steps, failedTargets), snapshot, lease, staleCodes);
        if (!stale && isDisruptive) {
          // At most one disruptive step per reconcile. The next reconcile observes its effect.
          return { is: 'requeued', dueInMs: REQUEUE_MS };
        }
      }
      const isProgressing = new Set(taken).size === taken.length;
      return { is: 'requeued', dueInMs: isProgressing ? REQUEUE_MS : UNSETTLED_PAUSE_MS };
    } catch (error) {
      if (error instanceof WorkerLags) {
        const dueInMs = lagPauseMs(acquired.waitedMs, this.parts.jitter);
        return { is: 'lagging', dueInMs, isUnobserved: !hasObserved };
      }
      throw error;
    } finally {
      if (journalled) {
        await journal.prune(lease, this.options.journalKeep).catch(() => undefined);
      }
    }
  }

  /**
   * Executes the steps. A plan that is stale for the same reason as an earlier one is a failure, so that it backs off.
   * @returns true if a write conflict showed that the plan is stale.
   */
  private async take(
    steps: readonly S[],
    snapshot: Snapshot,
    lease: Lease,
    staleCodes: Set<string>,
  ): Promise<boolean> {
    const failed = (target: string): void => {
      this.failedTargets.set(lease.key, new Set([...(this.failedTargets.get(lease.key) ?? []), target]));
    };
    try {
      await takeSteps({ ...this.parts, failed }, steps, snapshot, lease, this.options.parallelSteps);
      return false;
    } catch (error) {
      if (error instanceof DomainError && error.kind === 'stale' && !staleCodes.has(error.code)) {
        staleCodes.add(error.code);
        return true;
      }
      throw error;
    }
  }

  private async scheduleNext(
    plan: Plan<S>,
    snapshot: Snapshot,
    seen: Pick<Wait, 'previousMs' | 'hasChanged'>,
  ): Promise<Outcome> {
    const { reconciler } = this.parts;
    const watched = await this.watch(plan, snapshot);
    if (watched !== undefined) {
      return { is: 'settled', watched };
    }
    const { requeueAfterMs: soonestMs, longestWaitMs: longestMs } = plan;
    if (soonestMs === undefined) {
      return { is: 'settled' };
    }
    if (longestMs === undefined) {
      return { is: 'requeued', dueInMs: Math.max(soonestMs, 1) };
    }
    const waitMs = pollIntervalMs({ soonestMs, longestMs, ...seen }, this.parts.jitter);
    return { is: 'requeued', dueInMs: Math.max(reconciler.planValidForMs(plan, snapshot, waitMs), 1) };
  }

  private async watch({ watchedForMs: forMs }: Plan<S>, snapshot: Snapshot): Promise<Watched | undefined> {
    const { idle, reconciler } = this.parts;
    if (idle === undefined || forMs === undefined) {
      return undefined;
    }
    const watch = await reconciler.watch?.(snapshot);
    return watch && { watch, forMs };
  }

  private async failed(acquired: Acquired, error: unknown): Promise<Outcome> {
    const outcome = this.failure(acquired, error);
    if (acquired.failures + 1 >= FAILURES_BEFORE_CONDITION) {
      await this.parts.reconciler.showFailure(error, acquired.lease).catch((cause: unknown) => {
        // Recording fails too if the database is down. The reconcile's error is already logged.
        this.parts.log.warn({ key: acquired.lease.key, error: reasonOf(cause) }, 'cannot record failure');
      });
    }
    return outcome;
  }

  private failure(acquired: Acquired, error: unknown): Outcome {
    if (error instanceof FencedOut) {
      throw error;
    }
    const { lease, failures } = acquired;
    const reason = reasonOf(error);
    const retryAfterMs = error instanceof DomainError ? error.options.retryAfterMs : undefined;
    const dueInMs = retryAfterMs ?? failurePauseMs(failures, this.parts.jitter);
    const facts = { key: lease.key, tenant: lease.tenantId, failures: failures + 1, dueInMs, error: reason };
    this.parts.log.warn(facts, 'reconcile failed');
    return { is: 'failed', dueInMs, error: reason };
  }

  private async settle(acquired: Attempt, outcome: Outcome): Promise<void> {
    const { leases, jitter, queue, metrics } = this.parts;
    const { lease } = acquired;
    if (outcome.is === 'gone') {
      return leases.forget(lease);
    }
    const watched = 'watched' in outcome ? outcome.watched : undefined;
    const dueInMs = await leases.release(lease, {
      dueInMs:
        outcome.is === 'settled'
          ? ((watched && WATCHED_MS) ?? slowResyncMs(jitter))
          : Math.min(outcome.dueInMs, this.options.longestPollMs ?? Infinity),
      checkInMs: outcome.is === 'queued' ? watched && WATCHED_MS : undefined,
      ...resultOf(outcome, acquired),
      urgency: acquired.urgency,
      isQueued: outcome.is === 'queued',
      isSettled: outcome.is === 'settled',
    });
    if (watched !== undefined) {
      // Start the watch even if a hint arrived meanwhile: the next reconcile replaces it.
      this.parts.idle?.keep(lease, watched.watch, watched.forMs);
    }
    if (dueInMs <= 0) {
      metrics.hinted('loop', 1);
      await this.enqueueOrLog(lease.key, queue.enqueue([lease.key]));
    } else if (outcome.is !== 'settled') {
      await this.wakeWhenDue(lease.key, dueInMs);
    }
  }

  private async wakeWhenDue(key: string, dueInMs: number): Promise<void> {
    if (dueInMs < LONGEST_WAKE_MS) {
      const at = new Date(this.parts.now().getTime() + Math.max(0, dueInMs));
      await this.enqueueOrLog(key, this.parts.queue.wake(key, at));
    }
  }

  /** A queue failure is only logged, because the sweep still finds the key by its `due_at`. */
  private async enqueueOrLog(key: string, sent: Promise<void>): Promise<void> {
    await sent.catch((error: unknown) => {
      this.parts.log.warn({ key, error: reasonOf(error) }, 'cannot enqueue a reconcile hint');
    });
  }
}

const urgencyOf = ({ urgency = 'urgent' }: Plan): Urgency => urgency;

/** A running cluster is checked at once after a disruption, also if the step's answer is lost. */
const urgencyAfter = (plan: Plan, isDisruptive: boolean): Urgency =>
  isDisruptive && plan.urgency === 'bulk-with-checks' ? 'urgent' : urgencyOf(plan);

const mayTakeSteps = ({ urgency, takeBulkSlot }: Attempt): boolean => urgency === 'urgent' || takeBulkSlot();

const failedLast = <S extends Step>(steps: readonly S[], failedTargets: ReadonlySet<string>): S[] => [
  ...steps.filter(({ target }) => !failedTargets.has(target)),
  ...steps.filter(({ target }) => failedTargets.has(target)),
];

/** Neither lag nor a wait for a slot is a failure of the object, or shows that its failures have ended. */
function resultOf(outcome: Outcome, { failures }: Acquired): Omit<Release, 'dueInMs'> {
  if (outcome.is === 'lagging') {
    return { failures, lastError: reasonOf(new WorkerLags()), isUnobserved: outcome.isUnobserved };
  }
  return outcome.is === 'failed'
    ? { failures: failures + 1, lastError: outcome.error }
    : { failures: outcome.is === 'queued' ? failures : 0, lastError: undefined };
}
