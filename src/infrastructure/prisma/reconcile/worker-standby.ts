/**
 * Keeps a worker on standby while a worker of another release is active. The two would render different machine configs
 * and undo each other's work. Between two checks, `PgLeaseRepository` already grants this worker no lease.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { WORKER_SESSIONS, type OtherReleases } from '../../../database/other-releases';
import { reasonOf } from '../../../reconcile/runtime/reason-of';
import type { ReconcileLog } from '../../../reconcile/runtime/reconcile-metrics';
import type { ReconcileLeader } from './reconcile-leader';

export interface Reconciling {
  start(): Promise<void>;
  /** Resolves when the reconciles in progress have ended. */
  pause(): Promise<void>;
}

/** How many checks in a row must find no other worker before this one takes over. One that loses its session reconnects after 2 s. */
const CONFIRMATIONS = 5;

export class WorkerStandby {
  private isActive = false;
  private missingConfirmations = 0;
  private readonly stopping = new AbortController();
  private watching: Promise<void> | undefined;

  constructor(
    private readonly others: Pick<OtherReleases, 'haveActiveWorker'>,
    private readonly session: Pick<ReconcileLeader, 'rename'>,
    private readonly log: ReconcileLog,
    private readonly pollMs = 1_000,
  ) {}

  /** Whether another release has reconciled too recently for this worker to have taken over. */
  get isWaiting(): boolean {
    return !this.isActive && this.missingConfirmations > 0;
  }

  /** Resolves also on standby, because a rolling upgrade stops an old replica only after a new one is ready. */
  async start(work: Reconciling): Promise<void> {
    await this.check(work);
    // If `work` fails to start later, the unhandled rejection ends the process, as a failed start does.
    this.watching = this.watch(work);
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.watching;
  }

  private async watch(work: Reconciling): Promise<void> {
    const { signal } = this.stopping;
    // The jitter parts two releases that took over at the same moment, and then both went on standby.
    const nextMs = (): number => this.pollMs * (this.isActive ? CONFIRMATIONS : 0.9 + Math.random() / 5);
    while (await sleep(nextMs(), true, { signal }).catch(() => false)) {
      await this.check(work);
    }
  }

  private async check(work: Reconciling): Promise<void> {
    const wasActive = this.isActive;
    try {
      await ((await this.others.haveActiveWorker()) ? this.standBy(work) : this.confirm());
    } catch (error) {
      this.log.warn({ error: reasonOf(error) }, 'cannot check for workers of another release');
      this.missingConfirmations = CONFIRMATIONS;
    }
    if (this.isActive && !wasActive) {
      this.log.info({}, 'active: no worker of another release reconciles');
      await work.start();
    }
  }

  private async standBy(work: Reconciling): Promise<void> {
    if (this.isActive || this.missingConfirmations < CONFIRMATIONS) {
      this.log.warn({}, 'on standby while a worker of another release is active');
    }
    this.missingConfirmations = CONFIRMATIONS;
    if (this.isActive) {
      this.isActive = false;
      await work.pause();
    }
    await this.session.rename(WORKER_SESSIONS.standby);
  }

  private async confirm(): Promise<void> {
    this.missingConfirmations = Math.max(0, this.missingConfirmations - 1);
    if (!this.isActive && this.missingConfirmations === 0) {
      await this.session.rename(WORKER_SESSIONS.active);
      this.isActive = true;
    }
  }
}
