/** The warnings that depend on a template's machine classes and extensions. */
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { freePort } from '../support/free-port';

const GIB = 2 ** 30;
const SHAPE = { provider: 'fleet', cpus: 2, memoryBytes: 4 * GIB, diskBytes: 20 * GIB };

const template = (className: string): string => `kind: Cluster
name: shop
kubernetes: {version: v1.34.3}
talos: {version: v1.13.7}
---
kind: ControlPlane
managed: {enabled: true, size: m}
---
kind: Workers
name: db
machineClass: {name: ${className}, size: 1}
systemExtensions: [siderolabs/iscsi-tools]
patches:
  - name: data
    inline:
      apiVersion: v1alpha1
      kind: UserVolumeConfig
      name: data
      provisioning: {diskSelector: {match: '!system_disk'}, minSize: 1GiB}
`;

let api: TestApi;
let token: string;
const post = (path: string, body: object): Promise<Answered> =>
  api.send('POST', `tenants/acme/${path}`, { token, body });
const warningsOf = ({ body }: Answered, wanted: string): unknown[] =>
  (body.warnings as { code: string }[]).filter(({ code }) => code === wanted);

beforeAll(async () => {
  // An Image Factory that does not answer leaves the extensions unchecked.
  api = await createTestApi({
    TENANT_PROVIDERS: 'true',
    IMAGE_FACTORY_URL: `http://127.0.0.1:${await freePort()}`,
  });
  token = await api.token('acme', 'admin');
  const operator = await api.token('platform', 'platform-admin');
  const staff = (path: string, body: object): Promise<Answered> =>
    api.send('POST', path, { token: operator, body });
  const offer = { ...SHAPE, acceptSharedNetwork: true };
  await staff('tenants/platform/providers', { name: 'fleet' });
  await staff('offered-classes', { ...offer, name: 'plain' });
  await staff('offered-classes', { ...offer, name: 'storage', dataDiskBytes: 5 * GIB });
});
afterAll(() => api.close());

test('a volume gets a warning at its class if that has no data disk, also when the class changes', async () => {
  const misfits = async (className: string): Promise<unknown[]> =>
    warningsOf(await post('templates:preview', { template: template(className) }), 'VOLUME_DOES_NOT_FIT');
  const warning = { line: 11, reason: expect.stringContaining('Class plain has no data disk') };
  expect(await misfits('plain')).toMatchObject([warning]);
  expect(await misfits('storage')).toEqual([]);
  expect((await post('templates:sync', { template: template('storage') })).status).toBe(202);
  expect(await misfits('plain')).toMatchObject([warning]);
});

test('the plan of an upgrade to Talos 1.13.8 warns a cluster with iscsi-tools of Longhorn', async () => {
  await post('templates:sync', { template: template('storage') });
  expect(
    warningsOf(await post('clusters/shop/upgrade:plan', { talosVersion: 'v1.13.8' }), 'TALOS_CAUTION'),
  ).toContainEqual(expect.objectContaining({ reason: expect.stringContaining('Longhorn') }));
});

test("a class of the tenant's own is compared too, except for a token that may not read it", async () => {
  await post('providers', { name: 'rack' });
  await post('machine-classes', { ...SHAPE, name: 'own', provider: 'rack' });
  const scoped = await post('tokens', { name: 'ci', role: 'operator', clusters: ['shop'] });
  const body = { template: template('own').replace('name: db', 'name: other') };
  const misfitsFor = async (caller: string): Promise<unknown[]> =>
    warningsOf(
      await api.send('POST', 'tenants/acme/templates:preview', { token: caller, body }),
      'VOLUME_DOES_NOT_FIT',
    );
  expect(await misfitsFor(token)).toHaveLength(1);
  expect(await misfitsFor(scoped.body.token as string)).toEqual([]);
});
