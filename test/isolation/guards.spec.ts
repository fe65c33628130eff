/** Disables each guard in turn and checks that the attack then succeeds, which proves that its test can fail. */
import type { CallHandler, ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import { Pool } from 'pg';
import { AccessGuard } from '../../src/modules/access/access.guard';
import { Authenticator } from '../../src/modules/access/authenticator';
import { ClusterReachInterceptor } from '../../src/modules/access/cluster-reach.interceptor';
import type { StoredToken } from '../../src/modules/access/token-lookup.repository';
import { setRequestContext } from '../../src/platform/http/request-context';
import { createTestApi, type TestApi, managedTemplate } from '../support/api';

describe('without its guard', () => {
  let api: TestApi;
  let globex: string;
  beforeAll(async () => {
    api = await createTestApi();
    globex = await api.token('globex', 'admin');
    for (const name of ['shown', 'hidden']) {
      await api.send('POST', 'tenants/globex/templates:sync', {
        token: globex,
        body: { template: managedTemplate(name) },
      });
    }
    await api.send('POST', 'tenants/globex/providers', { token: globex, body: { name: 'rack' } });
  });
  afterEach(() => jest.restoreAllMocks());
  afterAll(() => api.close());

  const clustersFor = async (token: string): Promise<string[]> => {
    const { body } = await api.send('GET', 'tenants/globex/clusters', { token });
    return ((body.items ?? []) as { name: string }[]).map(({ name }) => name);
  };

  /** Authenticates the caller, but authorizes everything. */
  function startListening(): void {
    const tenant = { id: api.tenantIds.globex, name: 'globex' };
    jest.spyOn(AccessGuard.prototype, 'canActivate').mockImplementation(async (context: ExecutionContext) => {
      const request = context.switchToHttp().getRequest<FastifyRequest>();
      const token = request.headers.authorization?.slice('Bearer '.length);
      const principal = await api.app.get(Authenticator, { strict: false }).authenticate(token);
      setRequestContext(request, { principal, tenant, requestId: request.id });
      return true;
    });
  }

  test('in the API, a tenant reads another, and a viewer changes a cluster', async () => {
    const foreign = await api.token('acme', 'admin');
    const viewer = await api.token('globex', 'viewer');
    const pause = async (): Promise<number> =>
      (
        await api.send('POST', 'tenants/globex/clusters/shown:pause', {
          token: viewer,
          body: { reason: 'to try' },
        })
      ).status;
    expect([await clustersFor(foreign), await pause()]).toEqual([[], 403]);
    startListening();
    expect([await clustersFor(foreign), await pause()]).toEqual([['hidden', 'shown'], 200]);
  });

  test('on tokens, a revoked token works', async () => {
    const revoked = await api.token('globex', 'viewer');
    await api.sql.query(
      `UPDATE api_tokens SET revoked_at = now() WHERE created_at = (SELECT max(created_at) FROM api_tokens)`,
    );
    expect(await clustersFor(revoked)).toEqual([]);
    const admit = { admit: (stored: StoredToken) => Promise.resolve(stored.principal) };
    const prototype = Authenticator.prototype as unknown as typeof admit;
    jest.spyOn(prototype, 'admit').mockImplementation(admit.admit);
    expect(await clustersFor(revoked)).toEqual(['hidden', 'shown']);
  });

  test('on support sessions, a session sees clusters outside its scope', async () => {
    const staff = await api.token('platform', 'platform-support');
    const body = { reason: 'to try the guard', clusters: ['shown'] };
    const { token } = (await api.send('POST', 'tenants/globex/support-sessions', { token: staff, body }))
      .body;
    expect(await clustersFor(token as string)).toEqual(['shown']);
    jest
      .spyOn(ClusterReachInterceptor.prototype, 'intercept')
      .mockImplementation((_context: ExecutionContext, next: CallHandler) => next.handle());
    expect(await clustersFor(token as string)).toEqual(['hidden', 'shown']);
  });

  test('in the database, each table shows one tenant the rows of another', async () => {
    const pool = new Pool({ connectionString: api.database.appUrl, max: 1 });
    // Ending a pool does not wait for its connections, and dropping the database terminates them.
    pool.on('error', () => undefined);
    const foreignRows = async (table: string): Promise<number> => {
      await pool.query(`SELECT set_config('app.tenant_id', $1, false)`, [api.tenantIds.acme]);
      const { rows } = await pool.query<{ n: number }>(
        `SELECT count(*)::int AS n FROM ${table} WHERE tenant_id = $1`,
        [api.tenantIds.globex],
      );
      return rows[0]?.n ?? 0;
    };
    const tables = [
      'clusters',
      'machine_sets',
      'operations',
      'providers',
      'api_tokens',
      'outbox',
      'audit_events',
    ];
    for (const table of tables) {
      expect([table, await foreignRows(table)]).toEqual([table, 0]);
      await api.sql.query(`ALTER TABLE ${table} DISABLE ROW LEVEL SECURITY`);
      expect([table, (await foreignRows(table)) > 0]).toEqual([table, true]);
      await api.sql.query(`ALTER TABLE ${table} ENABLE ROW LEVEL SECURITY`);
    }
    await pool.end();
  });
});
