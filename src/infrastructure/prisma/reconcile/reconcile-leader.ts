/**
 * Leader election by PostgreSQL advisory lock. Leader-only work runs in the session that holds the lock, so a replica
 * that loses the lock also loses the ability to write.
 */
import { Client } from 'pg';
import { reasonOf } from '../../../reconcile/runtime/reason-of';
import type { ReconcileLog } from '../../../reconcile/runtime/reconcile-metrics';
import { endSilentConnections } from '../../../database/prisma/end-silent-connections';
import { WORKER_SESSIONS } from '../../../database/other-releases';

export interface LeaderDuty {
  /** Called when this replica becomes leader. The returned function is called when it loses leadership. */
  lead(session: Client): () => void;
}

export interface LeaderOptions {
  readonly url: string;
  readonly log: ReconcileLog;
  /** How often a replica that is not leader tries to take the leader lock. A blocking wait would hold back vacuum. */
  readonly retryMs?: number;
  /** PostgreSQL ends the leader's session after this idle time, so that a hung leader loses its lock. */
  readonly silentMs?: number;
}

const LOCK = `SELECT pg_try_advisory_lock(hashtextextended('quorate:relay', 0)) AS mine`;

/** A live leader's session is never idle this long: the outbox relay runs a statement every few seconds. */
const SILENT_MS = 30_000;

export class ReconcileLeader {
  private session: Client | undefined;
  private timer: NodeJS.Timeout | undefined;
  private resign: (() => void) | undefined;
  private name: string = WORKER_SESSIONS.standby;
  private stopped = false;
  private trying: Promise<void> = Promise.resolve();

  constructor(
    private readonly options: LeaderOptions,
    private readonly duty: LeaderDuty,
  ) {}

  get leads(): boolean {
    return this.resign !== undefined;
  }

  start(): Promise<void> {
    this.trying = this.attempt();
    return this.trying;
  }

  async stop(): Promise<void> {
    this.stopped = true;
    clearTimeout(this.timer);
    await this.trying;
    this.stepDown();
    const session = this.session;
    this.session = undefined;
    await session?.end().catch(() => undefined);
  }

  /** Names the session, also after it reconnects. Throws if there is none, because no other release would see the name. */
  async rename(name: string): Promise<void> {
    if (name === this.name) {
      return;
    }
    if (this.session === undefined) {
      throw new Error('the worker has no session');
    }
    await this.session.query(`SELECT set_config('application_name', $1, false)`, [name]);
    this.name = name;
  }

  private async attempt(): Promise<void> {
    try {
      const session = this.session ?? (await this.connect());
      const { rows } = await session.query<{ mine: boolean }>(LOCK);
      // The end of the session can arrive together with the answer.
      if (rows[0]?.mine === true && this.session === session) {
        this.options.log.info({}, 'elected leader for the outbox relay');
        this.resign = this.duty.lead(session);
        return;
      }
    } catch (error) {
      this.options.log.warn({ error: reasonOf(error) }, 'leader election failed');
      this.lose();
    }
    this.tryLater();
  }

  private async connect(): Promise<Client> {
    const silentMs = this.options.silentMs ?? SILENT_MS;
    const session = new Client({
      connectionString: this.options.url,
      keepAlive: true,
      application_name: this.name,
      options: `-c idle_session_timeout=${silentMs} -c idle_in_transaction_session_timeout=${silentMs}`,
      connectionTimeoutMillis: 10_000,
    });
    const lost = () => {
      if (this.session === session && !this.stopped) {
        this.lose();
        this.tryLater();
      }
    };
    session.on('error', lost);
    session.on('end', lost);
    await session.connect();
    // Detect a dead database host, which would otherwise leave no leader until the kernel times out.
    endSilentConnections(2 * silentMs)(session);
    this.session = session;
    return session;
  }

  private lose(): void {
    this.stepDown();
    const session = this.session;
    this.session = undefined;
    session?.end().catch(() => undefined);
  }

  private stepDown(): void {
    const resign = this.resign;
    this.resign = undefined;
    resign?.();
  }

  private tryLater(): void {
    clearTimeout(this.timer);
    if (!this.stopped) {
      this.timer = setTimeout(() => {
        this.trying = this.attempt();
      }, this.options.retryMs ?? 2_000);
    }
  }
}
