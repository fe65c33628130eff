/** Every filter of every list in the OpenAPI document refuses a value that cannot match. */
import { readFileSync } from 'node:fs';
import { createTestApi, HIDDEN_PROVIDER, managedTemplate, type TestApi } from '../support/api';

interface Operation {
  readonly parameters?: readonly { readonly name?: string; readonly in?: string }[];
}

/** Any text can be a part of a name, or the key of a label. */
const FREE_TEXT = ['search', 'labelSelector', 'clusterLabels', 'labels'];

const { paths } = JSON.parse(readFileSync(`${__dirname}/../../docs/reference/openapi.json`, 'utf8')) as {
  paths: Record<string, { get?: Operation }>;
};
/** The routes of one named object, of the login and of the watch are no lists. */
const FILTERS = Object.entries(paths).flatMap(([template, { get }]) => {
  const path = template.replace('/api/v1/', '').replace(/^\//, '').replace('{tenant}', 'acme');
  return (/\{|^auth\/|\/watch$/.test(path) ? [] : (get?.parameters ?? []))
    .filter(({ in: place, name = '' }) => place === 'query' && ![...FREE_TEXT, 'pageToken'].includes(name))
    .map(({ name }) => [path, name]);
});

let api: TestApi;
let admin: string;
let operator: string;
beforeAll(async () => {
  api = await createTestApi();
  admin = await api.token('acme', 'admin');
  operator = await api.token('platform', 'platform-admin');
  for (const [name, talos] of Object.entries({ old: '1.13.9', rc: '1.14.0-rc.1', ten: '1.14.10' })) {
    const body = { template: managedTemplate(name) };
    await api.send('POST', 'tenants/acme/templates:sync', { token: admin, body });
    await api.sql.query(`UPDATE clusters SET running_versions = $2, spec = spec || $3 WHERE name = $1`, [
      name,
      { talos: [talos], kubernetes: ['1.34.3'] },
      { talosVersion: talos },
    ]);
  }
});
afterAll(() => api.close());

/** The names in the list, or the places of the faults. */
async function list(url: string, token = url.startsWith('tenants/') ? admin : operator): Promise<string[]> {
  const { status, body } = await api.send('GET', url, { token });
  return status === 200
    ? body.items.map(({ name }: { name: string }) => name).sort()
    : (body.errors ?? [{ path: body.code }]).map(({ path }: { path: string }) => path);
}

test('the document has filters to try', () => {
  expect(FILTERS).toEqual(expect.arrayContaining([['fleet/clusters', 'runningTalosVersion']]));
});

test.each(FILTERS)(
  '%s refuses a %s that is mistyped, a list of such values, or empty',
  async (path, name) => {
    for (const value of ['banana', 'banana,cherry', '']) {
      const [fault] = await list(`${path}?${name}=${value}`);
      expect([value, fault]).toEqual([value, expect.stringMatching(`^/query/${name}|^CLUSTER_NOT_FOUND$`)]);
    }
  },
);

describe.each(['talosVersion', 'runningTalosVersion'])('%s', (name) => {
  test.each([
    ['v1.13.9', ['old']],
    ['1.14', ['rc', 'ten']],
    ['1.14.1', []],
    ['1.13.9, 1.14.10', ['old', 'ten']],
    ['<1.14.9', ['old', 'rc']],
    ['<1.14.0', ['old', 'rc']],
    ['<1.14', ['old']],
    ['<1.13.9', []],
    ['1', [`/query/${name}`]],
    ['1.14.x', [`/query/${name}`]],
    ['>1.13.9', [`/query/${name}`]],
    ['1.34.3', [`/query/${name}`]],
    ['1.13.9,1.41.10', [`/query/${name}`]],
  ])('%s gives %j', async (value, expected) => {
    const query = `${name}=${encodeURIComponent(value)}`;
    expect([await list(`fleet/clusters?${query}`), await list(`tenants/acme/clusters?${query}`)]).toEqual([
      expected,
      expected,
    ]);
  });
});

test.each([
  'tenants/acme/backups?cluster=old',
  'tenants/acme/stuck?cluster=old',
  'tenants/acme/audit?action=token.revoke',
  'tenants/acme/audit?object=cluster/old&outcome=denied',
  'tenants/acme/audit?object=machine/worker-1',
  'fleet/clusters?waitsFor=QuorumLost',
  'fleet/clusters?waitsFor=DiscoveryUnreachable',
  'fleet/clusters?state=Degraded,Deleting',
  'fleet/clusters?runningKubernetesVersion=1.33',
  `fleet/clusters?provider=${HIDDEN_PROVIDER}`,
  'fleet/kernel-logs?tenant=globex&cluster=old',
])('%s can match, and gives an empty list', async (url) => {
  expect(await list(url)).toEqual([]);
});

test.each(['backups', 'backups:summary', 'events', 'operations', 'stuck'])(
  '%s of a cluster that does not exist is not found, like the cluster',
  async (path) => {
    expect(await list(`tenants/acme/${path}?cluster=banana`)).toEqual(['CLUSTER_NOT_FOUND']);
  },
);

test.each([
  ['acme', 'object', 'cluster/odl'],
  ['acme', 'object', 'token/banana'],
  ['acme', 'session', '01a2ffbf-c648-724c-8a62-63cdb4b908b6'],
  ['platform', 'object', 'cluster/old'],
  ['platform', 'object', 'tenant/acme/cluster/odl'],
])('the audit log of %s refuses the %s %s', async (tenant, name, value) => {
  expect(await list(`tenants/${tenant}/audit?${name}=${value}`, operator)).toEqual([`/query/${name}`]);
});

test("an operator's name without platform: is refused in a tenant's log, where it matches nothing", async () => {
  const body = { name: 'olga', role: 'platform-admin' };
  const { token } = (await api.send('POST', 'tenants/platform/tokens', { token: operator, body })).body;
  const support = { reason: 'the API server is slow', clusters: ['old'] };
  await api.send('POST', 'tenants/acme/support-sessions', { token, body: support });
  expect(await list('tenants/acme/audit?actor=platform:olga')).toHaveLength(1);
  expect(await list('tenants/acme/audit?actor=olga')).toEqual(['/query/actor']);
  expect(await list('tenants/platform/audit?actor=olga&outcome=denied', operator)).toEqual([]);
});

test('a host without machines is known once it is closed, and a period must not be reversed', async () => {
  expect(await list('fleet/clusters?failureDomain=pve2')).toEqual(['/query/failureDomain']);
  await api.sql.query(`UPDATE providers SET closed_domains = '[{"name": "pve2"}]' WHERE hidden`);
  expect(await list('fleet/clusters?failureDomain=pve2')).toEqual([]);
  const period = 'from=2026-02-01T00:00:00Z&to=2026-01-01T00:00:00Z';
  expect(await list(`tenants/acme/audit?${period}`)).toEqual(['/query/from']);
});

test('a filter does not tell whether a cluster or a provider exists that the caller cannot see', async () => {
  const body = { name: 'limited', role: 'viewer', clusters: ['old'] };
  const { token } = (await api.send('POST', 'tenants/acme/tokens', { token: admin, body })).body;
  const other = await api.token('globex', 'admin');
  for (const path of ['backups', 'events', 'operations']) {
    expect(await list(`tenants/acme/${path}?cluster=ten`, token)).toEqual(
      await list(`tenants/acme/${path}?cluster=banana`, token),
    );
    expect(await list(`tenants/globex/${path}?cluster=ten`, other)).toEqual(['CLUSTER_NOT_FOUND']);
  }
  expect(await list(`tenants/acme/machines?provider=${HIDDEN_PROVIDER}`)).toEqual(['/query/provider']);
});
