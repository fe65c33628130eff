/**
 * Keeps a new worker from reconciling while a worker of an older release runs. The two would render different machine
 * configs and undo each other's rollouts.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client, Pool } from 'pg';
import { OLDER_SESSIONS, OLDER_WORKERS } from '../../../database/statements/worker-sessions';
import { reasonOf } from '../../../reconcile/runtime/reason-of';
import type { ReconcileLog } from '../../../reconcile/runtime/reconcile-metrics';

export const hasOlderWorkers = async (session: Client | Pool): Promise<boolean> =>
  (await session.query(OLDER_WORKERS, [OLDER_SESSIONS])).rowCount !== 0;

const POLL_MS = 1_000;
/** How many polls in a row must find no worker of an older release. One that loses its session reconnects after 2 s. */
const CONFIRMATIONS = 5;

export class WorkerStandby {
  /** A worker of an older release may be the one that reconciles. */
  isOnStandby = false;
  private stopped = false;
  private waiting: Promise<void> | undefined;

  constructor(
    private readonly pool: Pool,
    private readonly log: ReconcileLog,
  ) {}

  /** Resolves even while the worker is on standby: a rolling upgrade stops an old replica only after a new one is ready. */
  async start(activate: () => Promise<void>): Promise<void> {
    if (await this.noOlderWorkers()) {
      return activate();
    }
    this.isOnStandby = true;
    this.log.warn({}, 'on standby until all workers of the previous release have stopped');
    // If the worker fails to leave standby, the unhandled rejection ends the process, as a failed start does.
    this.waiting = this.wait(activate);
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.waiting;
  }

  private async wait(activate: () => Promise<void>): Promise<void> {
    for (let confirmed = 0; confirmed < CONFIRMATIONS;) {
      await sleep(POLL_MS);
      if (this.stopped) {
        return;
      }
      confirmed = (await this.noOlderWorkers()) ? confirmed + 1 : 0;
    }
    this.isOnStandby = false;
    this.log.info({}, 'leaving standby');
    await activate();
  }

  private async noOlderWorkers(): Promise<boolean> {
    try {
      return !(await hasOlderWorkers(this.pool));
    } catch (error) {
      this.log.warn({ error: reasonOf(error) }, 'cannot check for workers of the previous release');
      return false;
    }
  }
}
