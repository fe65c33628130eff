/** Tests kubeconfigs from the API through the gateway, and every way in which their access ends. */
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { connect as connectTcp } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect, type ConnectionOptions } from 'node:tls';
import { Client } from 'pg';
import { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import { AccessFixture, openStream, whoAmI, type AccessCluster } from '../support/access-fixture';
import type { Answered } from '../support/api';
import { freePort } from '../support/free-port';
import { eventually } from '../support/reconcile-fixture';

let fixture: AccessFixture;
let shop: AccessCluster;
let admin: string;

beforeAll(async () => {
  fixture = await AccessFixture.start();
  shop = await fixture.addCluster('acme', 'shop');
  admin = await fixture.api.token('acme', 'admin');
});
afterAll(() => fixture.close());

async function asAdmin(method: 'POST' | 'PATCH' | 'DELETE', path: string, body?: object): Promise<Answered> {
  const answer = await fixture.api.send(method, `tenants/acme/${path}`, { token: admin, body });
  expect(answer.status).toBeLessThan(300);
  return answer;
}

async function newUser(): Promise<{ name: string; token: string; tls: ConnectionOptions }> {
  const name = `user-${randomBytes(4).toString('hex')}`;
  const { token } = (await asAdmin('POST', 'tokens', { name, role: 'operator' })).body;
  return { name, token, tls: await fixture.issue(shop, { token }) };
}

const anybody = { user: expect.stringMatching(/^token:/) };

describe('a connection with a kubeconfig', () => {
  test("reaches the API server under the user's name and groups", async () => {
    const { name, tls } = await newUser();
    expect(await whoAmI(tls)).toEqual({
      user: `token:${name}`,
      groups: ['quorate:operators'],
      httpVersion: '1.1',
    });
  });

  test.each([true, false])('gets HTTP/2 only if the API server has it: %s', async (hasHttp2) => {
    const cluster = await fixture.addCluster('acme', `http2-${hasHttp2}`, { hasHttp2 });
    const tls = await fixture.issue(cluster, { token: admin });
    const socket = connect({ ...tls, ALPNProtocols: ['h2', 'http/1.1'] });
    await once(socket, 'secureConnect');
    expect(socket.alpnProtocol).toBe(hasHttp2 ? 'h2' : 'http/1.1');
    socket.destroy();
    expect(await whoAmI(tls)).toMatchObject(anybody);
  });

  test('gets no identity without a certificate, and passes a bearer token on', async () => {
    const tls = { ...(await newUser()).tls, cert: undefined, key: undefined };
    expect(await whoAmI(tls)).toMatchObject({ user: 'system:anonymous' });
    expect(await whoAmI(tls, { authorization: 'Bearer gitops' })).toMatchObject({ user: 'Bearer gitops' });
  });

  test('carries more than its buffers hold in both directions, unchanged', async () => {
    const { tls } = await newUser();
    const sent = randomBytes(16 * 1024 * 1024);
    const call = request({
      host: tls.host,
      port: tls.port,
      method: 'POST',
      path: '/echo',
      agent: new Agent(tls),
    });
    const [response] = (await once(call.end(sent), 'response')) as [IncomingMessage];
    const received = createHash('sha256');
    for await (const chunk of response) {
      received.update(chunk as Buffer);
    }
    expect(received.digest('hex')).toBe(createHash('sha256').update(sent).digest('hex'));
  });

  test('gets its response after it has finished sending', async () => {
    const socket = connect((await newUser()).tls);
    await once(socket, 'secureConnect');
    expect(await text(socket.end('GET / HTTP/1.0\r\n\r\n'))).toContain('quorate:operators');
  });

  test("works on the cluster's own port", async () => {
    const port = await freePort();
    await fixture.api.sql.query('UPDATE clusters SET gateway_port = $1 WHERE id = $2', [port, shop.id]);
    const tls = { ...(await newUser()).tls, port };
    expect(
      await eventually('the port is open', async () => {
        const seen = await whoAmI(tls);
        return seen !== 'closed' && seen;
      }),
    ).toMatchObject(anybody);
  });

  test('lasts through a CA rotation until the old CA is dropped, and a new one works in every phase', async () => {
    const cluster = await fixture.addCluster('acme', 'rotated');
    const old = await fixture.issue(cluster, { token: admin });
    const seen = [await whoAmI(old)];
    for (const revision of [0, 1, 2]) {
      await fixture.api.app
        .get(ClusterSecrets)
        .turn(cluster.id, revision, undefined, () => Promise.resolve(true));
      expect(await whoAmI(await fixture.issue(cluster, { token: admin }))).toMatchObject(anybody);
      await fixture.configure(cluster);
      expect(await whoAmI(await fixture.issue(cluster, { token: admin }))).toMatchObject(anybody);
      seen.push(await whoAmI(old));
    }
    expect(seen).toMatchObject([anybody, anybody, anybody, 401]);
  });
});

describe('access ends for new and open connections, and for nobody else', () => {
  async function expectEnd(tls: ConnectionOptions, end: () => Promise<unknown>): Promise<void> {
    const other = await openStream((await newUser()).tls);
    const stream = await openStream(tls);
    await end();
    await stream.closed;
    expect(await whoAmI(tls)).toBe(401);
    expect(await other.isAlive()).toBe(true);
  }

  const expire = (column: string) => (name: string) =>
    fixture.api.sql.query(`UPDATE api_tokens SET ${column} = now() - interval '1 second' WHERE name = $1`, [
      name,
    ]);

  test.each<[string, (name: string) => Promise<unknown>]>([
    ['is revoked', (name) => asAdmin('DELETE', `tokens/${name}`)],
    ['is rotated', (name) => asAdmin('POST', `tokens/${name}:rotate`, {})],
    ['is reissued', (name) => asAdmin('POST', `tokens/${name}:reissue`, { role: 'operator' })],
    ['expires', expire('expires_at')],
  ])('when the token %s', async (_, end) => {
    const { name, tls } = await newUser();
    await expectEnd(tls, () => end(name));
  });

  test('when the token gets another role, which its next kubeconfig has', async () => {
    const { name, token, tls } = await newUser();
    await expectEnd(tls, () => asAdmin('PATCH', `tokens/${name}`, { role: 'viewer' }));
    expect(await whoAmI(await fixture.issue(shop, { token }))).toMatchObject({ groups: ['quorate:viewers'] });
  });

  test("when a former secret's grace period ends, also if it got the kubeconfig during that period", async () => {
    const { name, token, tls: before } = await newUser();
    const rotated = await asAdmin('POST', `tokens/${name}:rotate`, { keepFormerSeconds: 3600 });
    const during = await fixture.issue(shop, { token });
    const renewed = await fixture.issue(shop, { token: rotated.body.token });
    expect(await whoAmI(before)).toMatchObject(anybody);
    await expectEnd(during, () => expire('former_until')(name));
    expect([await whoAmI(before), await whoAmI(renewed)]).toMatchObject([401, anybody]);
  });

  test('when the browser session that got the kubeconfig signs out', async () => {
    const { token, tls: ofToken } = await newUser();
    const session = await fixture.api.send('POST', 'session', { body: { token } });
    const headers = {
      cookie: session.headers['set-cookie']?.split(';')[0] ?? '',
      'x-quorate-csrf': session.body.csrfToken,
    };
    const day = await fixture.api.send('POST', `${shop.path}/kubeconfig`, {
      headers,
      body: { ttlSeconds: 86_400 },
    });
    expect(Date.parse(day.body.expiresAt) - Date.now()).toBeLessThan(13 * 3_600_000);
    expect(day.body.warning).toContain('because your browser session ends then');
    await expectEnd(await fixture.issue(shop, { headers }), () =>
      fixture.api.send('DELETE', 'session', { headers }),
    );
    expect(await whoAmI(ofToken)).toMatchObject(anybody);
  });

  test('when the cluster is deleted', async () => {
    const tls = await fixture.issue(await fixture.addCluster('acme', 'doomed'), { token: admin });
    await expectEnd(tls, () =>
      fixture.api.sql.query(`UPDATE clusters SET delete_requested_at = now() WHERE name = 'doomed'`),
    );
  });

  test('while the tenant is suspended, and once it is deleted', async () => {
    const { api } = fixture;
    const cluster = await fixture.addCluster('globex', 'shop');
    const tls = await fixture.issue(cluster, { token: await api.token('globex', 'admin') });
    const token = await api.token('platform', 'platform-admin');
    await expectEnd(tls, () =>
      api.send('POST', 'tenants/globex:suspend', { token, body: { reason: 'unpaid' } }),
    );
    await api.send('POST', 'tenants/globex:resume', { token });
    await expectEnd(tls, () => api.sql.query(`UPDATE tenants SET deleted_at = now() WHERE name = 'globex'`));
  });
});

test('a break-glass kubeconfig passes through, and outlasts its token', async () => {
  const { token } = (await asAdmin('POST', 'tokens', { name: 'glass', role: 'admin' })).body;
  const tls = await fixture.issue(shop, { token, body: { breakGlass: true } });
  await asAdmin('DELETE', 'tokens/glass');
  expect(tls.servername).toBe(shop.endpointHost);
  expect(await whoAmI(tls)).toMatchObject({ user: 'token:glass', groups: ['system:masters'] });
});

test('while a server of another release runs, a kubeconfig is revocable too', async () => {
  const old = new Client({
    connectionString: fixture.api.database.systemUrl,
    application_name: 'quorate 0123abcd max 23 release 0.9.0',
  });
  await old.connect();
  const { tls } = await newUser().finally(() => old.end());
  const { rows } = await fixture.api.sql.query(
    `SELECT detail FROM audit_events WHERE action = 'kubeconfig.create' AND tenant_id = $1 ORDER BY seq DESC LIMIT 1`,
    [fixture.api.tenantIds.acme],
  );
  expect([tls.servername, rows[0].detail.revocable]).toEqual([`access-${shop.endpointHost}`, true]);
});

test("behind a load balancer, the client's own address must be in the authorized networks", async () => {
  const cluster = await fixture.addCluster('acme', 'private');
  await fixture.api.sql.query(
    `UPDATE clusters SET spec = jsonb_set(spec, '{features,authorizedNetworks}', '["192.0.2.0/24"]') WHERE id = $1`,
    [cluster.id],
  );
  await fixture.restartGateway({ KUBE_GATEWAY_TRUSTED_PROXIES: '127.0.0.1/32' });
  const tls = await fixture.issue(cluster, { token: admin });
  const from = async (source: string): Promise<string> => {
    const socket = connectTcp(fixture.port, '127.0.0.1');
    await new Promise((resolve) => socket.write(`PROXY TCP4 ${source} 127.0.0.1 1 2\r\n`, resolve));
    const secured = connect({ ...tls, socket });
    secured.write('GET / HTTP/1.0\r\n\r\n');
    return text(secured).catch(String);
  };
  expect(await from('192.0.2.7')).toContain('quorate:admins');
  expect(await from('198.51.100.7')).toContain('access denied');
  await fixture.restartGateway();
});

describe('without the database', () => {
  const untilRefused = (tls: ConnectionOptions): Promise<true> =>
    eventually('the gateway knows of the revocation', async () => (await whoAmI(tls)) === 401);

  async function duringOutage(work: () => Promise<void>): Promise<void> {
    const { sql } = fixture.api;
    await sql.query(`ALTER DATABASE ${sql.database ?? ''} CONNECTION LIMIT 0`);
    await sql.query(
      `SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()`,
    );
    await work().finally(() => sql.query(`ALTER DATABASE ${sql.database ?? ''} CONNECTION LIMIT -1`));
  }

  test('a database that may have lost a revocation counts as unavailable', async () => {
    const { name, tls } = await newUser();
    await asAdmin('DELETE', `tokens/${name}`);
    await untilRefused(tls);
    const { sql } = fixture.api;
    const confirm = jest
      .spyOn(fixture.gatewayCredentials(), 'confirm')
      .mockRejectedValue(new Error('behind'));
    await sql.query(`UPDATE journal_check SET incarnation = 'earlier'`);
    await sql.query('UPDATE api_tokens SET revoked_at = NULL WHERE name = $1', [name]);
    expect(await whoAmI(tls)).toBe(401);
    confirm.mockRestore();
    await eventually('the gateway trusts the database again', async () => (await whoAmI(tls)) !== 401);
    await sql.query('UPDATE journal_check SET incarnation = NULL');
  });

  test('a lookup that hangs lets valid users in, and keeps revoked ones out', async () => {
    const valid = await newUser();
    const revoked = await newUser();
    await asAdmin('DELETE', `tokens/${revoked.name}`);
    await untilRefused(revoked.tls);
    await fixture.api.sql.query('BEGIN; LOCK TABLE api_tokens');
    const seen = [await whoAmI(valid.tls), await whoAmI(revoked.tls)];
    await fixture.api.sql.query('ROLLBACK');
    expect(seen).toMatchObject([anybody, 401]);
  });

  test('valid kubeconfigs work and ended ones do not, although this replica has seen none of them', async () => {
    const valid = await newUser();
    const revoked = await newUser();
    const demoted = await newUser();
    const rotated = await newUser();
    await asAdmin('DELETE', `tokens/${revoked.name}`);
    await asAdmin('PATCH', `tokens/${demoted.name}`, { role: 'viewer' });
    await asAdmin('POST', `tokens/${rotated.name}:rotate`, {});
    await fixture.restartGateway();
    const stream = await openStream(await fixture.issue(shop, { token: admin }));
    const newest = await newUser();
    await duringOutage(async () => {
      const users = [valid, newest, revoked, demoted, rotated];
      const seen = await Promise.all(users.map(({ tls }) => whoAmI({ ...tls, port: fixture.port })));
      expect(seen).toMatchObject([anybody, anybody, 401, 401, 401]);
      expect(await stream.isAlive()).toBe(true);
    });
  });

  test('a gateway that starts during the outage serves nobody until it ends', async () => {
    const { tls } = await eventually('the API is back', () => newUser().catch(() => undefined));
    await duringOutage(async () => {
      await fixture.restartGateway();
      expect(await fixture.isGatewayReady()).toBe(false);
      expect(await whoAmI({ ...tls, port: fixture.port })).toBe('closed');
    });
    await eventually('the gateway is ready', () => fixture.isGatewayReady());
    expect(await whoAmI({ ...tls, port: fixture.port })).toMatchObject(anybody);
  });
});
