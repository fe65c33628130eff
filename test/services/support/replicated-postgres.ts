/** A real PostgreSQL primary with a streaming replica, behind one address that a failover moves. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { migrate, setLogins } from '../../../src/embedded/database/migrate';
import { startPostgres, type Postgres } from '../../../src/embedded/database/postgres';
import { withClient } from '../../../src/infrastructure/prisma/database-checks';
import { READY_MS, until } from '../../e2e/support/installation';
import type { TestDatabase } from '../../support/database';

const FLAGS = ['-c', 'fsync=off', '-c', 'wal_keep_size=512MB', '-c', 'max_connections=200'];

const query = async (server: Postgres, text: string): Promise<unknown[]> =>
  (await withClient(server.url('quorate'), (client) => client.query({ text, rowMode: 'array' }))).rows.flat();

export class ReplicatedPostgres implements TestDatabase {
  appUrl = '';
  systemUrl = '';
  adminUrl = '';
  private readonly dir = mkdtempSync(path.join(tmpdir(), 'quorate-failover-'));
  private primary!: Postgres;
  private replica!: Postgres;
  private serving!: Postgres;
  private readonly address = createServer((client) => {
    const server = connect(this.serving.port, '127.0.0.1');
    client.pipe(server).pipe(client);
    client.on('error', () => server.destroy());
    server.on('error', () => client.destroy());
  });

  async start(): Promise<void> {
    chmodSync(this.dir, 0o755);
    const primary = `${this.dir}/primary`;
    const replica = `${this.dir}/replica`;
    const first = await startPostgres({ dir: primary, flags: FLAGS });
    await withClient(first.url(), (client) => client.query('CREATE DATABASE quorate'));
    await migrate(first.url('quorate'));
    await setLogins(first.url('quorate'), { quorate_app: 'app', quorate_system: 'system' });
    await first.stop();
    // A copy of a stopped server is a base backup.
    execFileSync('cp', ['-a', primary, replica]);
    this.serving = this.primary = await startPostgres({ dir: primary, flags: FLAGS });
    writeFileSync(`${replica}/data/standby.signal`, '');
    execFileSync('chown', ['--reference', `${replica}/data`, `${replica}/data/standby.signal`]);
    appendFileSync(`${replica}/data/postgresql.auto.conf`, `primary_conninfo = '${this.primary.url()}'\n`);
    this.replica = await startPostgres({ dir: replica, flags: FLAGS });
    await once(this.address.listen(0, '127.0.0.1'), 'listening');
    const port = String((this.address.address() as AddressInfo).port);
    const url = (login = {}): string =>
      Object.assign(new URL(this.primary.url('quorate')), { port, ...login }).href;
    this.adminUrl = url();
    this.appUrl = url({ username: 'quorate_app', password: 'app' });
    this.systemUrl = url({ username: 'quorate_system', password: 'system' });
  }

  select(text: string): Promise<unknown[]> {
    return query(this.serving, text);
  }

  /** The replica gets everything up to now, and nothing later. */
  async stopReplication(): Promise<void> {
    const [position] = await query(this.primary, 'SELECT pg_current_wal_lsn()');
    const holds = async (condition: string) =>
      (await query(this.replica, `SELECT ${condition}`))[0] === true || undefined;
    await until('the replica has caught up', READY_MS, () =>
      holds(`pg_last_wal_replay_lsn() >= '${String(position)}'`),
    );
    await query(this.replica, `ALTER SYSTEM SET primary_conninfo = ''`);
    await query(this.replica, 'SELECT pg_reload_conf()');
    await until('replication has stopped', READY_MS, () =>
      holds('NOT EXISTS (SELECT FROM pg_stat_wal_receiver)'),
    );
  }

  /** Stops the primary. The address then leads to the replica, which is still read-only. */
  async losePrimary(): Promise<void> {
    await this.primary.stop();
    this.serving = this.replica;
  }

  async promote(): Promise<void> {
    await query(this.replica, 'SELECT pg_promote()');
  }

  async drop(): Promise<void> {
    await Promise.all([this.primary.stop(), this.replica.stop()]);
    this.address.close();
    rmSync(this.dir, { recursive: true, force: true });
  }
}
