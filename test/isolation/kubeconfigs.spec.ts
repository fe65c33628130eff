/** A kubeconfig's certificate gives an identity only at the gateway, in one cluster, and only with its own key. */
import { once } from 'node:events';
import { connect, type ConnectionOptions } from 'node:tls';
import { trustedBundle } from '../../src/domain/machine-config/secrets/rotate-cas';
import { CertificateAuthority, type LeafRequest } from '../../src/infrastructure/pki/certificate-authority';
import { accessAuthority } from '../../src/infrastructure/pki/stored-access-ca';
import { x509 } from '../../src/infrastructure/pki/webcrypto';
import { splitEndpoint } from '../../src/platform/network/machine-dialer';
import { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { AccessFixture, whoAmI, type AccessCluster } from '../support/access-fixture';
import { logInJob } from '../support/job-login';

let fixture: AccessFixture;
let shop: AccessCluster;
let token: string;
let tls: ConnectionOptions;

beforeAll(async () => {
  fixture = await AccessFixture.start();
  shop = await fixture.addCluster('acme', 'shop');
  token = await fixture.api.token('acme', 'admin');
  tls = await fixture.issue(shop, { token });
  expect(await whoAmI(tls)).toMatchObject({ groups: ['quorate:admins'] });
});
afterAll(() => fixture.close());
afterEach(() => jest.restoreAllMocks());

const leaf = (): LeafRequest => ({
  commonName: 'forged',
  usage: 'client',
  now: new Date(),
  ttlMs: 3_600_000,
});
const at = ({ endpointHost }: AccessCluster, options = tls): ConnectionOptions => ({
  ...options,
  servername: `access-${endpointHost}`,
});

test("the API server refuses the certificate, directly and under the cluster's own name", async () => {
  const ca = trustedBundle(await fixture.api.app.get(ClusterSecrets).load(shop.id), 'k8s');
  const passedThrough = { ...tls, ca, servername: shop.endpointHost };
  expect(await whoAmI(passedThrough)).toBe(401);
  expect(await whoAmI({ ...passedThrough, ...splitEndpoint(shop.server.endpoint) })).toBe(401);
});

test.each([
  ['acme', 'other'],
  ['globex', 'shop'],
] as const)('it is refused for the cluster %s/%s, even if that trusts the same CA', async (tenant, name) => {
  const other = await fixture.addCluster(tenant, name);
  await fixture.configure(other, { clientsOf: shop.id });
  expect(await whoAmI(at(other))).toBe(401);
});

test.each([
  ['guest', undefined, []],
  ['guest', ['sh*'], []],
  ['viewer', ['sh*'], ['quorate:viewers']],
  ['operator', ['sh*'], ['quorate:operators']],
])('a %s of %s gets the groups %s', async (role, clusters, groups) => {
  const name = `${role}-${clusters?.length ?? 0}`;
  const { body } = await fixture.api.send('POST', 'tenants/acme/tokens', {
    token,
    body: { name, role, clusters },
  });
  expect(await whoAmI(await fixture.issue(shop, { token: body.token }))).toMatchObject({
    user: `token:${name}`,
    groups,
  });
});

test('it is refused for a new cluster of the same name', async () => {
  const first = await fixture.addCluster('acme', 'reused');
  const old = await fixture.issue(first, { token });
  expect(await whoAmI(old)).toMatchObject({ groups: ['quorate:admins'] });
  await fixture.api.sql.query(`UPDATE clusters SET name = 'former' WHERE id = $1`, [first.id]);
  const second = await fixture.addCluster('acme', 'reused');
  await fixture.configure(second, { clientsOf: first.id });
  expect(await whoAmI(at(second, old))).toBe(401);
});

test("a certificate with another's sealed extension gets no identity, whichever CA signed it", async () => {
  const sealed = new x509.X509Certificate(String(tls.cert)).extensions.at(-1)!;
  const own = await CertificateAuthority.load(
    await CertificateAuthority.create({ kind: 'p256', now: new Date() }),
  );
  const access = await accessAuthority(fixture.api.app.get(SecretRepository), () => new Date()).authority();
  for (const ca of [own, access]) {
    const { crt, key } = await ca.issue({ ...leaf(), extensionFor: () => sealed });
    expect(await whoAmI({ ...tls, cert: crt, key })).toBe(401);
  }
});

test('an expired certificate gets no identity', async () => {
  const now = Date.now();
  jest.spyOn(Date, 'now').mockReturnValue(now + 2 * 3_600_000);
  expect(await whoAmI(tls)).toBe(401);
});

test('the session of a connection with a certificate gives a later one no identity', async () => {
  const first = connect(tls).resume();
  const [session] = (await once(first, 'session')) as [Buffer];
  first.destroy();
  expect(await whoAmI({ ...tls, cert: undefined, key: undefined, session })).toMatchObject({
    user: 'system:anonymous',
  });
});

test("nothing reaches a server whose certificate is another cluster's", async () => {
  const cluster = await fixture.addCluster('acme', 'impostor');
  await fixture.configure(cluster, { servingOf: shop.id });
  const options = await fixture.issue(cluster, { token });
  expect(await whoAmI(options)).toBe('closed');
  expect(
    await whoAmI({ ...options, cert: undefined, key: undefined }, { authorization: 'Bearer secret' }),
  ).toBe('closed');
});

test("a job's login reaches only its own clusters, under the job's name, until its member is removed", async () => {
  const job = await logInJob(fixture.api, 'acme', { role: 'operator', clusters: ['pr-*'], preview: true });
  const own = await fixture.issue(await fixture.addCluster('acme', 'pr-7'), { token: job.login });
  expect(await whoAmI(own)).toMatchObject({
    user: `user:${job.member}`,
    groups: expect.arrayContaining(['quorate:operators', `quorate:group:${job.member}`]),
  });
  expect(await whoAmI(at(shop, own))).toBe(401);
  expect(
    (await fixture.api.send('POST', `${shop.path}/kubeconfig`, { token: job.login, body: {} })).status,
  ).toBe(404);
  await job.remove();
  await fixture.restartGateway();
  expect(await whoAmI({ ...own, port: fixture.port })).toBe(401);
});
