/** Tests that no hostile text in a path, query or body causes an HTTP 5xx. test/sweeps has every text in every field. */
import { RouteRegistry } from '../../src/platform/http/route-registry';
import { FilledApi, TEMPLATE } from '../support/hostile-texts/filled-api';
import { nameOf, OPERATIONS, type Operation } from '../support/hostile-texts/operations';
import { isFault, ROUTES_WITH_FIELDS, sweepRoute } from '../support/hostile-texts/route-sweep';
import { VARIANTS } from '../support/hostile-texts/variants';

describe('hostile texts', () => {
  let filled: FilledApi;
  beforeAll(async () => {
    filled = await FilledApi.start();
  });
  afterAll(() => filled.close());

  async function faults(method: Operation['method'], path: string, body?: object): Promise<string[]> {
    const { api, operator, admin } = filled;
    const answers = await Promise.all(
      [operator, admin].map((token) => api.send(method, path, { token, body })),
    );
    return answers.filter(isFault).map(({ text }) => text);
  }

  test('the sweep has every declared route, and its tables name no other', () => {
    const declared = filled.api.app.get(RouteRegistry).routes.map(({ id }) => id);
    expect(OPERATIONS.map(({ id }) => id).sort()).toEqual(declared.sort());
    expect(Object.keys({ ...filled.bodies, ...VARIANTS }).filter((id) => !declared.includes(id))).toEqual([]);
  });

  test.each([
    ['exportTemplate', 'query.generation', 'integer'],
    ['scaleCluster', 'body.autoscale.*.min', 'integer'],
    ['labelMachine', 'the key of body.labels.*', 'string'],
    ['putTierVersionPolicy', 'body.talosVersions.*', 'string'],
  ])('the fields of %s include %s', (id, name, type) => {
    const fields = OPERATIONS.find((one) => one.id === id)?.fields;
    expect(fields?.find((field) => nameOf(field) === name)?.schema.type).toBe(type);
  });

  test("each route's valid body passes validation", () => {
    const { routes } = filled.api.app.get(RouteRegistry);
    const invalid = routes.filter(
      ({ id, body }) => body?.safeParse(filled.bodies[id] ?? {}).success === false,
    );
    expect(invalid.map(({ id }) => id)).toEqual([]);
  });

  test.each(ROUTES_WITH_FIELDS)(
    '%s: a hostile text in each field causes no server error',
    async (_, operation) => {
      expect(await sweepRoute(filled, operation, 'sample')).toEqual([]);
    },
  );

  test('the export of a backup that has no key is refused with that reason', async () => {
    await expect(filled.call('exportBackup')).rejects.toThrow(
      /BACKUP_UNREADABLE.*its encryption key was destroyed/,
    );
  });

  test('every integer in a body has an upper limit', () => {
    const unbounded = OPERATIONS.filter(({ fields }) =>
      fields.some(({ part, schema }) => part === 'body' && schema.maximum === Number.MAX_SAFE_INTEGER),
    );
    expect(unbounded.map(({ path }) => path)).toEqual([]);
  });

  test.each(['v1.14.00', '01.14.0', '1.14.99999999999999999999', '1.14.0-01'])(
    'version %s is rejected everywhere',
    async (version) => {
      const { api, operator, admin } = filled;
      const reason = 'a test';
      const upgrade = 'tenants/acme/clusters/some-name/upgrade';
      const requests: [string | undefined, Operation['method'], string, object][] = [
        [operator, 'POST', 'fleet/upgrades', { talosVersion: version, reason }],
        [operator, 'POST', 'fleet/upgrades', { kubernetesVersion: version, reason }],
        [operator, 'POST', `releases/${version}:withdraw`, { use: '1.13.8', reason }],
        [operator, 'POST', 'releases/1.13.9:withdraw', { use: version, reason }],
        [operator, 'POST', `releases/${version}:restore`, {}],
        [operator, 'PUT', 'version-policies/installation', { managedMinimum: version }],
        [admin, 'POST', `${upgrade}:start`, { talosVersion: version }],
        [admin, 'POST', `${upgrade}:start`, { kubernetesVersion: version }],
        [admin, 'POST', 'tenants/acme/templates:sync', { template: TEMPLATE.replace('v1.13.8', version) }],
        [admin, 'POST', 'tenants/acme/templates:sync', { template: TEMPLATE.replace('v1.36.2', version) }],
      ];
      for (const [token, method, path, body] of requests) {
        const { status, text } = await api.send(method, path, { token, body });
        expect([path, Math.floor(status / 100), text]).toEqual([
          path,
          4,
          expect.stringMatching(/version|release/i),
        ]);
      }
      for (const field of ['talosVersion', 'kubernetesVersion']) {
        const fleet = await api.send('POST', 'fleet/upgrades', {
          token: operator,
          body: { [field]: version, reason },
        });
        expect(fleet.text).toMatch(/must be a (?:major\.minor\.patch )?version/);
        expect(await faults('POST', `${upgrade}:plan`, { [field]: version })).toEqual([]);
        expect(await faults('GET', `tenants/acme/clusters?${field}=${version}`)).toEqual([]);
        expect(await faults('GET', `fleet/clusters?${field}=${version}`)).toEqual([]);
      }
    },
  );
});
