/** The API in front of a ClusterFixture, for scenarios in which people act as they do on an installation. */
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { addToken, send, startApi, type Answered } from './api';
import { LIMIT_MS, type ClusterFixture } from './cluster-fixture';
import { eventually } from './reconcile-fixture';

type Caller = (method: 'GET' | 'POST', path: string, body?: object) => Promise<Answered['body']>;

export interface ServedFixture {
  readonly app: NestFastifyApplication;
  /** Paths are those below the tenant's own. */
  readonly tenant: Caller;
  readonly operator: Caller;
  /** Waits for the end of an operation, and returns it. */
  finish(started: Answered['body']): Promise<Answered['body']>;
  close(): Promise<void>;
}

export async function serve({ env, sql, tenantId }: ClusterFixture): Promise<ServedFixture> {
  const logins = { appUrl: env['DATABASE_URL'] ?? '', systemUrl: env['DATABASE_SYSTEM_URL'] ?? '' };
  const app = await startApi(logins, { ...env, BACKUPS: 'on' });
  const { rows } = await sql.query<{ id: string }>(`SELECT id FROM tenants WHERE kind = 'platform'`);
  const callerOf =
    (prefix: string, token: string): Caller =>
    async (method, path, body = method === 'POST' ? {} : undefined) =>
      (await send(app, method, prefix + path, { token, body })).body;
  const tenant = callerOf('tenants/acme/', await addToken(sql, tenantId, 'admin'));
  return {
    app,
    tenant,
    operator: callerOf('', await addToken(sql, rows[0]?.id ?? '', 'platform-admin')),
    async finish(started) {
      expect(started).toHaveProperty('kind');
      const ended = 'SELECT FROM operations WHERE id = $1 AND finished_at IS NOT NULL';
      await eventually(
        `the end of the ${started.kind}`,
        async () => (await sql.query(ended, [started.id])).rowCount === 1,
        LIMIT_MS,
      );
      return tenant('GET', `operations/${started.id}`);
    },
    async close() {
      await app.get(Lifecycle).stop();
      await app.close();
    },
  };
}
