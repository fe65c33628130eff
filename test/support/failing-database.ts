/** An API and a worker on a database that a test can replace with an earlier copy, as a failover does. */
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { TestingModule } from '@nestjs/testing';
import path from 'node:path';
import { withClient } from '../../src/infrastructure/prisma/database-checks';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { Metrics } from '../../src/platform/metrics/metrics';
import { ReconcileLog } from '../../src/reconcile/runtime/reconcile-metrics';
import { createTestApi, send, startApi, type Answered } from './api';
import { createTestDatabase, type TestDatabase } from './database';
import { platformAdmin } from './platform-admin';
import { poll, type Probe } from './poll';
import { temporaryDirectory } from './simulated-cloud';
import { startWorker, stopWorker } from './worker';

const nameOf = ({ adminUrl }: TestDatabase): string => new URL(adminUrl).pathname.slice(1);

export const until = <T>(what: string, probe: Probe<T>): Promise<T> =>
  poll(what, probe, { withinMs: 60_000, everyMs: 20, retriesErrors: true });

export class FailingDatabase {
  /** The messages that the worker has logged as errors. */
  readonly errors: string[] = [];
  private readonly copies: TestDatabase[] = [];
  private readonly temporary = temporaryDirectory();
  readonly store = path.join(this.temporary.dir, 'store');
  private api: NestFastifyApplication | undefined;
  private worker: TestingModule | undefined;

  private constructor(
    private readonly database: TestDatabase,
    readonly tokens: { readonly acme: string; readonly platform: string },
  ) {}

  /** Nothing runs yet. */
  static async create(): Promise<FailingDatabase> {
    const seeded = await createTestApi();
    const tokens = {
      acme: await seeded.token('acme', 'admin'),
      platform: await seeded.token('platform', 'platform-admin'),
    };
    await seeded.sql.end();
    const own = new FailingDatabase(seeded.database, tokens);
    own.api = seeded.app;
    await own.stop();
    return own;
  }

  envOf({ appUrl, systemUrl, adminUrl } = this.database): Record<string, string> {
    return {
      DATABASE_URL: appUrl,
      DATABASE_SYSTEM_URL: systemUrl,
      DATABASE_OWNER_URL: adminUrl,
      SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
      BACKUP_DIR: this.store,
      BACKUP_DRILLS: 'false',
      LOG_LEVEL: 'silent',
    };
  }

  async startApi(): Promise<void> {
    this.api = await startApi(this.database, this.envOf());
  }

  async startWorker(): Promise<void> {
    const log = {
      debug() {},
      info() {},
      warn() {},
      error: (_: object, message: string) => void this.errors.push(message),
    };
    this.worker = await startWorker(this.envOf(), {
      intervals: { journal: 250 },
      override: (builder) => builder.overrideProvider(ReconcileLog).useValue(log),
    });
  }

  async start(): Promise<void> {
    await this.startApi();
    await this.startWorker();
  }

  async stop(): Promise<void> {
    await this.api?.get(Lifecycle).stop();
    await this.api?.close();
    await (this.worker && stopWorker(this.worker));
    this.api = undefined;
    this.worker = undefined;
    await this.disconnect();
  }

  async remove(): Promise<void> {
    await this.stop();
    await Promise.all([this.database, ...this.copies].map((one) => one.drop()));
    this.temporary.remove();
  }

  call(
    token: string,
    method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE',
    url: string,
    body?: object,
  ): Promise<Answered> {
    return send(this.api as NestFastifyApplication, method, url, { token, body });
  }

  admin(...args: string[]): Promise<string> {
    return platformAdmin(this.envOf(), ...args).then((lines) => lines.join('\n'));
  }

  async select(text: string, database = this.database): Promise<unknown[]> {
    const { rows } = await withClient(database.adminUrl, (client) =>
      client.query({ text, rowMode: 'array' }),
    );
    return rows.flat();
  }

  async gauge(name: string): Promise<number> {
    const text = await this.worker?.get(Metrics).registry.getSingleMetricAsString(`quorate_${name}`);
    return Number(text?.split(' ').at(-1));
  }

  async journaled(): Promise<void> {
    const pending = 'SELECT 1 FROM journal_outbox UNION SELECT 1 FROM journal_state WHERE last_number = 0';
    await until('the journal has every change', async () => (await this.select(pending)).length === 0);
  }

  async checked(): Promise<void> {
    const done = 'SELECT 1 FROM journal_check WHERE incarnation = database_incarnation()';
    await until('a worker has checked the database', async () => (await this.select(done)).length === 1);
  }

  /** A migrated database without rows. */
  async empty(): Promise<TestDatabase> {
    this.copies.push(await createTestDatabase());
    return this.copies.at(-1) as TestDatabase;
  }

  /** Running processes lose their connections. */
  async copy(): Promise<TestDatabase> {
    const name = nameOf(this.database);
    await this.onServer(`ALTER DATABASE ${name} ALLOW_CONNECTIONS false`);
    await this.disconnect();
    const copy = await createTestDatabase(name);
    await this.onServer(`ALTER DATABASE ${name} ALLOW_CONNECTIONS true`);
    this.copies.push(copy);
    return copy;
  }

  /** The copy takes the database's address, and `copy` then names the former database. */
  async failOverTo(copy: TestDatabase, database = this.database): Promise<void> {
    const name = nameOf(database);
    const other = nameOf(copy);
    await this.onServer(`ALTER DATABASE ${name} ALLOW_CONNECTIONS false`);
    await this.disconnect(database);
    await this.onServer(`
      ALTER DATABASE ${name} RENAME TO ${name}_x; ALTER DATABASE ${other} RENAME TO ${name};
      ALTER DATABASE ${name}_x RENAME TO ${other}; ALTER DATABASE ${other} ALLOW_CONNECTIONS true`);
  }

  private disconnect(database = this.database): Promise<unknown> {
    const sessions = `pg_stat_activity WHERE datname = '${nameOf(database)}'`;
    return until(
      'all sessions have ended',
      async () => (await this.onServer(`SELECT pg_terminate_backend(pid) FROM ${sessions}`)).rowCount === 0,
    );
  }

  private onServer(statement: string) {
    return withClient(process.env['TEST_POSTGRES_URL'] ?? '', (client) => client.query(statement));
  }
}
