/** Calls the Talos proxy without credentials, with invalid or forged ones, and as a tenant with a same-named cluster. */
import { createTls } from '../../src/platform/network/grpc-tls';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { callerUri, TalosProxyCa, type TalosCallerId } from '../../src/modules/talos-access/talos-proxy-ca';
import { newId } from '../../src/platform/ids';
import { logInJob } from '../support/job-login';
import { poll } from '../support/poll';
import { MACHINE } from '../support/raw-machine';
import { TalosProxyFixture } from '../support/talos-proxy-fixture';
import { TalosconfigClient } from '../support/talosconfig-client';

const VERSION = `${MACHINE}Version`;
const UNKNOWN =
  'UNAUTHENTICATED: this talosconfig is invalid, expired or revoked. Create a new one: quorate cluster talosconfig NAME.';

describe('isolation at the Talos proxy', () => {
  let world: TalosProxyFixture;
  let theirs: string;
  let victim: TalosCallerId;
  beforeAll(async () => {
    world = await TalosProxyFixture.start();
    const token = await world.api.token('acme', 'admin');
    theirs = await world.talosconfig('globex', 'admin');
    const { rows } = await world.api.sql.query<{ id: string }>(
      `SELECT id FROM api_tokens WHERE hash = sha256($1)`,
      [Buffer.from(token)],
    );
    victim = {
      tenantId: world.api.tenantIds.acme,
      clusterId: world.ids['acme/shop'] ?? '',
      tokenId: rows[0]?.id ?? '',
    };
  });
  afterAll(async () => {
    const reached = ['shop-cp-1', 'worker-1', 'worker-2', 'other-cp'] as const;
    const calls = reached.flatMap((machine) => world.machines[machine].received);
    await world.stop();
    // No refused call reached a machine of tenant acme.
    expect(calls).toEqual([]);
  });

  /** With that certificate, or with none. */
  const visitor = (pair?: { readonly certificatePem: string; readonly keyPem: string }): TalosconfigClient =>
    world.keep(
      new TalosconfigClient(theirs, {}, ({ ca }) => {
        const root = Buffer.from(ca, 'base64');
        return pair === undefined
          ? createTls(root)
          : createTls(root, Buffer.from(pair.keyPem), Buffer.from(pair.certificatePem));
      }),
    );
  const issue = (id: TalosCallerId, ttlSeconds = 600) =>
    world.proxy.get(TalosProxyCa).issueCallerCertificate(id, ttlSeconds);

  test('a caller without credentials is refused', async () => {
    expect(await visitor().refusal(VERSION, { node: 'worker-1' })).toBe(UNKNOWN);
  });

  test('a certificate from another CA of the same name is refused', async () => {
    const now = new Date();
    const rogue = await CertificateAuthority.create({
      kind: 'p256',
      organization: 'quorate talos door',
      now,
    });
    const leaf = { uris: [callerUri(victim)], usage: 'client', now, ttlMs: 600_000 } as const;
    const { crt, key } = await (await CertificateAuthority.load(rogue)).issue(leaf);
    const forged = visitor({ certificatePem: crt, keyPem: key });
    expect(await forged.refusal(VERSION, { node: 'worker-1' })).toBe(UNKNOWN);
  });

  test('an expired certificate and a server certificate are refused', async () => {
    for (const pair of [
      await issue(victim, -1),
      await world.proxy.get(TalosProxyCa).issueServerCertificate(['worker-1']),
    ]) {
      expect(await visitor(pair).refusal(VERSION, { node: 'worker-1' })).toBe(UNKNOWN);
    }
  });

  test('invalid, expired and revoked tokens are refused with the same message', async () => {
    const expired = await world.api.token('acme', 'admin', new Date(0));
    const revoked = await world.api.token('acme', 'admin');
    await world.api.sql.query('UPDATE api_tokens SET revoked_at = now() WHERE hash = sha256($1)', [
      Buffer.from(revoked),
    ]);
    const answers = await Promise.all(
      ['qt_wrong', expired, revoked].map((token) =>
        world.keep(TalosconfigClient.withToken(theirs, token, 'shop')).refusal(VERSION, { node: 'worker-1' }),
      ),
    );
    expect(new Set(answers).size).toBe(1);
    expect(answers[0]).toMatch(/^UNAUTHENTICATED: The token is not valid\. /);
  });

  test("a job's login reaches only its tenant's machines while it is a member, and its ID token none", async () => {
    const job = await logInJob(world.api, 'globex', { role: 'operator' });
    const as = (token: string): TalosconfigClient =>
      world.keep(TalosconfigClient.withToken(theirs, token, 'shop'));
    const own = { node: 'their-worker' };
    expect(String(await as(job.login).call(VERSION, own))).toContain('v-of-their-worker');
    expect(await as(job.login).refusal(VERSION, { node: 'worker-1' })).toMatch(/^NOT_FOUND/);
    expect(await as(job.idToken).refusal(VERSION, own)).toMatch(/^UNAUTHENTICATED/);
    await job.remove();
    const client = as(job.login);
    const isRefused = async (): Promise<boolean> =>
      (await client.refusal(VERSION, own)).startsWith('UNAUTHENTICATED');
    await poll('the proxy refuses the login', isRefused, {
      withinMs: 60_000,
      everyMs: 100,
      retriesErrors: false,
    });
  });

  test("a tenant reaches only its own machines, and another tenant's look nonexistent", async () => {
    const globex = world.client(theirs);
    expect(String(await globex.call(VERSION, { node: 'their-worker' }))).toContain('v-of-their-worker');
    const refusalOf = async (name: string): Promise<string> =>
      (await globex.refusal(VERSION, { node: name })).replaceAll(name, 'NAME');
    const absent = await refusalOf('nowhere');
    expect(absent).toMatch(/^NOT_FOUND: there is no machine NAME in cluster shop/);
    const foreign = [
      'worker-1',
      'shop-cp-1',
      '10.7.1.1',
      '10.7.0.1',
      world.ids['worker-1'] ?? '',
      'other/other-cp',
    ];
    for (const name of foreign) {
      expect(await refusalOf(name)).toBe(absent);
      expect(
        (await globex.refusal(VERSION, { nodes: ['their-worker', name] })).replaceAll(name, 'NAME'),
      ).toBe(absent);
    }
  });

  test("a valid certificate that names another tenant's cluster is refused", async () => {
    const otherCaller = await world.api.token('globex', 'admin');
    const { rows } = await world.api.sql.query<{ id: string }>(
      `SELECT id FROM api_tokens WHERE hash = sha256($1)`,
      [Buffer.from(otherCaller)],
    );
    const tokenId = rows[0]?.id ?? '';
    const tenantId = world.api.tenantIds.globex;
    const answers = await Promise.all(
      [
        { ...victim, tokenId },
        { ...victim, tokenId, tenantId },
        { clusterId: newId(), tokenId, tenantId },
      ].map(async (id) => visitor(await issue(id)).refusal(VERSION, { node: 'worker-1' })),
    );
    expect(new Set(answers).size).toBe(1);
    expect(answers[0]).toMatch(/^NOT_FOUND: there is no cluster\. /);
  });

  test('a cluster-scoped token does not reach another cluster of the same tenant', async () => {
    const token = await world.api.token('acme', 'operator');
    const client = world.keep(TalosconfigClient.withToken(theirs, token, 'shop'));
    const isFor = (cluster: string): Promise<unknown> =>
      world.api.sql.query('UPDATE api_tokens SET clusters = $2 WHERE hash = sha256($1)', [
        Buffer.from(token),
        JSON.stringify([{ id: world.ids[`acme/${cluster}`], name: cluster }]),
      ]);
    await isFor('other');
    expect(await client.refusal(VERSION, { node: 'worker-1' })).toMatch(
      /^NOT_FOUND: there is no cluster shop/,
    );
    await isFor('shop');
    expect(await client.refusal(VERSION, { node: 'shop-cp-1' })).toMatch(/^PERMISSION_DENIED/);
  });

  test.each([
    ['operator', 'oth*', /^NOT_FOUND: there is no cluster shop/],
    ['operator', 'sh*', /^PERMISSION_DENIED: .*platform/],
    ['guest', 'sh*', /^PERMISSION_DENIED: role cluster-guest may not use the Talos API/],
    ['guest', undefined, /^PERMISSION_DENIED: role guest may not use the Talos API/],
  ])(
    'a token with the role %s for %s is refused at a managed machine of shop',
    async (role, prefix, refusal) => {
      const { body } = await world.api.send('POST', 'tenants/acme/tokens', {
        token: await world.api.token('acme', 'admin'),
        body: { name: `limited-${newId()}`, role, clusters: prefix && [prefix] },
      });
      const client = world.keep(TalosconfigClient.withToken(theirs, body.token, 'shop'));
      expect(await client.refusal(VERSION, { node: 'shop-cp-1' })).toMatch(refusal);
    },
  );

  test('a suspension, which leaves members their reads, gives a guest none', async () => {
    const token = await world.api.token('acme', 'guest');
    const suspend = (suspension: object | null): Promise<unknown> =>
      world.api.sql.query(`UPDATE tenants SET suspension = $1 WHERE name = 'acme'`, [suspension]);
    await suspend({ by: 'test', at: new Date().toISOString(), reason: 'unpaid' });
    const client = world.keep(TalosconfigClient.withToken(theirs, token, 'shop'));
    const refusal = await client.refusal(VERSION, { node: 'worker-1' }).finally(() => suspend(null));
    expect(refusal).toMatch(/^PERMISSION_DENIED: role guest/);
  });

  test('a talosconfig does not reach another cluster of the same tenant', async () => {
    const client = visitor(await issue({ ...victim, clusterId: world.ids['acme/other'] ?? '' }));
    expect(await client.refusal(VERSION, { node: 'worker-1' })).toMatch(/^NOT_FOUND/);
    expect(await client.refusal(VERSION, { node: 'other-cp', context: 'shop' })).toMatch(/^NOT_FOUND/);
  });

  test('the talosconfig of a deleted cluster does not reach a later one of the same name', async () => {
    const before = await world.talosconfig('acme', 'admin', 'other');
    await world.api.sql.query(
      `UPDATE clusters SET id = gen_random_uuid(), endpoint_host = 'later' WHERE id = $1`,
      [world.ids['acme/other']],
    );
    expect(await world.client(before).refusal(VERSION)).toMatch(/^NOT_FOUND: there is no cluster/);
  });
});
