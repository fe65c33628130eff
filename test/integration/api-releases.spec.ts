import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { HttpImageFactory } from '../../src/infrastructure/image-factory/http-image-factory';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { PrismaReleaseFeed } from '../../src/infrastructure/prisma/releases/prisma-release-feed';
import { RefreshReleases } from '../../src/modules/releases/refresh-releases';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { fixSupportDate } from '../support/support-date';

const managed = (name: string, talos: string, kubernetes: string, size = 'xs'): string =>
  `kind: Cluster\nname: ${name}\nkubernetes:\n  version: v${kubernetes}\ntalos:\n  version: v${talos}\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  size: ${size}\n`;

let api: TestApi;
let operator: string;
let staff: string;
beforeAll(async () => {
  api = await createTestApi();
  fixSupportDate(api);
  operator = await api.token('acme', 'operator');
  staff = await api.token('platform', 'platform-admin');
});
afterAll(() => api.close());

const sync = (template: string, query = ''): Promise<Answered> =>
  api.send('POST', `tenants/acme/templates:sync${query}`, { token: operator, body: { template } });
const refusals = ({ body }: Answered): string[] =>
  ((body.errors ?? []) as { code: string }[]).map(({ code }) => code);
const read = (path: string, token = operator): Promise<Answered> => api.send('GET', path, { token });
const put = (path: string, body: object, headers: Record<string, string> = {}): Promise<Answered> =>
  api.send('PUT', `version-policies/${path}`, { token: staff, body, headers });
const audited = async (tenant: 'acme' | 'platform', object: string): Promise<string[]> => {
  const { rows } = await api.sql.query<{ action: string }>(
    'SELECT action FROM audit_events WHERE tenant_id = $1 AND object = $2 ORDER BY seq',
    [api.tenantIds[tenant], object],
  );
  return rows.map(({ action }) => action);
};
const options = async (): Promise<{
  versions: string[];
  xs: string[];
  policy: Record<string, unknown>;
}> => {
  const { body } = await read('options');
  return {
    versions: body.talosVersions.map(({ version }: { version: string }) => version),
    xs: body.sizes.find(({ name }: { name: string }) => name === 'xs').talosVersions,
    policy: body.versionPolicy,
  };
};

test('the options name the default versions of a new cluster', async () => {
  expect((await read('options')).body.defaultVersions).toEqual({
    talosVersion: '1.14.9',
    kubernetesVersion: '1.36.8',
  });
});

test('the versions in the options are those that validation accepts', async () => {
  const { body } = await read('options');
  type Range = { min: string; max: string };
  const offered = body.talosVersions as { version: string; kubernetes: Range; managed: Range | null }[];
  const validate = async (template: string): Promise<number> =>
    (await api.send('POST', 'tenants/acme/templates:validate', { token: operator, body: { template } }))
      .status;
  const own = (text: string): string =>
    text.replace(/managed:[^]*$/, 'machines: [5b9c1d1e-5a0f-4b1c-9a57-0d8a0c3a1f01]\n');
  const minorOf = ({ version }: { version: string }): string => version.split('.', 2).join('.');
  const ends = offered.filter(
    (one, at) =>
      minorOf(one) !== minorOf(offered[at - 1] ?? one) || minorOf(one) !== minorOf(offered[at + 1] ?? one),
  );
  expect(ends.length).toBeGreaterThan(10);
  for (const { version, kubernetes, managed: ours } of [...offered.slice(0, 2), ...ends]) {
    const { min, max } = ours ?? kubernetes;
    const answers = [
      await validate(managed('offered', version, `${min}.0`)),
      await validate(managed('offered', version, `${max}.0`)),
      await validate(own(managed('offered', version, `${kubernetes.min}.0`))),
      await validate(own(managed('offered', version, `${kubernetes.max}.0`))),
    ];
    const asManaged = ours === null ? 422 : 200;
    expect([version, ...answers]).toEqual([version, asManaged, asManaged, 200, 200]);
  }
  expect(offered.find(({ version }) => version === '1.8.0')?.managed).toBeNull();
  expect(offered.find(({ version }) => version === '1.13.1')).toBeUndefined();
  expect(await validate(managed('offered', '1.13.1', '1.36.0'))).toBe(422);
});

describe('releases', () => {
  test('are listed newest first, with Kubernetes range, end of support and withdrawal', async () => {
    const { body } = await read('releases');
    const of = (version: string) => body.items.find((item: { version: string }) => item.version === version);
    expect(body.items[0].version).toBe('1.14.9');
    expect(of('1.14.0')).toMatchObject({
      kubernetes: { min: '1.32', max: '1.37', managedMin: '1.33' },
      supportEndedOn: null,
      discovered: false,
    });
    expect(of('1.13.9')).toMatchObject({ supportEndedOn: '2026-09-03', withdrawn: null });
    expect(of('1.13.1').withdrawn).toMatchObject({ use: '1.13.2' });
    expect(body.refreshedAt).toBeNull();
  });

  test('only an operator can withdraw and restore one', async () => {
    const body = { reason: 'its kernel eats disks', use: 'v1.13.8' };
    const withdraw = (version: string, token: string, sent: object = body): Promise<Answered> =>
      api.send('POST', `releases/${version}:withdraw`, { token, body: sent });
    const restore = (version: string): Promise<Answered> =>
      api.send('POST', `releases/${version}:restore`, { token: staff });

    expect((await withdraw('v1.13.9', await api.token('acme', 'admin'))).status).toBe(403);
    expect((await withdraw('v1.13.9', staff)).body).toMatchObject({
      version: '1.13.9',
      withdrawn: { reason: body.reason, use: '1.13.8' },
    });
    const refused = await sync(managed('withdrawn', '1.13.9', '1.36.3'));
    expect(refused.body.errors).toMatchObject([
      {
        code: 'TALOS_WITHDRAWN',
        reason: 'Talos 1.13.9 was withdrawn: its kernel eats disks.',
        remedy: 'Use v1.13.8.',
      },
    ]);
    expect((await options()).versions).not.toContain('1.13.9');

    expect((await restore('1.13.9')).body.withdrawn).toBeNull();
    expect((await options()).versions).toContain('1.13.9');
    expect((await sync(managed('withdrawn', '1.13.9', '1.36.3'))).status).toBe(202);
    expect(await audited('platform', 'release/1.13.9')).toEqual(['release.withdraw', 'release.restore']);

    const codes = await Promise.all([
      withdraw('1.13.77', staff),
      withdraw('nonsense', staff),
      withdraw('1.13.9', staff, { ...body, use: '1.13.9' }),
      withdraw('1.13.9', staff, { ...body, use: '1.13.1' }),
      withdraw('1.13.9', staff, { ...body, reason: 'a\nb' }),
      restore('1.13.1'),
    ]);
    expect(codes.map((answer) => [answer.status, answer.body.code])).toEqual([
      [404, 'RELEASE_NOT_FOUND'],
      [404, 'RELEASE_NOT_FOUND'],
      [422, 'RELEASE_REPLACEMENT_INVALID'],
      [422, 'RELEASE_REPLACEMENT_INVALID'],
      [422, 'REQUEST_INVALID'],
      [409, 'RELEASE_WITHDRAWN_AT_SOURCE'],
    ]);
  });
});

describe('version policies', () => {
  test('are set by the platform, with an ETag and two audit entries, and restrict new clusters', async () => {
    const before = await read('version-policies/tenants/acme', staff);
    expect(before.body).toMatchObject({ scope: 'tenant', subject: 'acme', policy: {}, version: 0 });
    const policy = { talosVersions: ['v1.13.8', '1.14.0'], managedMinimum: '1.13.0' };
    const written = await put('tenants/acme', policy, { 'if-match': before.headers['etag'] ?? '' });
    expect(written.body).toMatchObject({
      policy: { talosVersions: ['1.13.8', '1.14.0'], managedMinimum: '1.13.0' },
      effective: { managedMinimum: '1.13.0', generalMinimum: '1.8.0', allowPrereleases: false },
      version: 1,
    });
    expect(written.headers['etag']).toBe('"1"');
    expect((await put('tenants/acme', {}, { 'if-match': '"0"' })).body.code).toBe('VERSION_CONFLICT');

    expect(await options()).toMatchObject({
      versions: ['1.13.8', '1.14.0'],
      xs: ['1.13.8', '1.14.0'],
      policy: { managedMinimum: '1.13.0' },
    });
    expect(refusals(await sync(managed('narrow', '1.13.7', '1.36.3')))).toEqual(['TALOS_NOT_OFFERED']);
    const globex = await api.token('globex', 'operator');
    expect((await read('options', globex)).body.talosVersions.length).toBeGreaterThan(20);

    await put('tenants/acme', {});
    expect((await options()).versions.length).toBeGreaterThan(20);
    for (const tenant of ['acme', 'platform'] as const) {
      expect(await audited(tenant, 'version-policy/tenant/acme')).toEqual([
        'version-policy.write',
        'version-policy.write',
      ]);
    }
  });

  test('a tier policy restricts only that tier, and never widens the installation policy', async () => {
    await put('tiers/xs', { managedMinimum: '1.13.0', allowPrereleases: true });
    const asked = async (size: string, talos = '1.12.11'): Promise<string[]> =>
      refusals(await sync(managed('tiered', talos, '1.35.0', size), '?dryRun=true'));
    expect([await asked('xs'), await asked('s')]).toEqual([['TALOS_TOO_OLD'], []]);
    expect(await asked('xs', '1.14.0-rc.1')).toEqual(['TALOS_PRERELEASE']);
    expect((await options()).xs[0]).toBe('1.13.0');

    await put('installation', { endOfSupport: 'refuse' });
    expect(await asked('s', '1.11.6')).toEqual(expect.arrayContaining(['TALOS_END_OF_SUPPORT']));
    expect((await read('version-policies/tiers/xs', staff)).body.effective).toMatchObject({
      endOfSupport: 'refuse',
      allowPrereleases: false,
    });
    await put('installation', {});
    await put('tiers/xs', {});
  });

  test('one of two concurrent writes from the same version fails', async () => {
    const { headers } = await read('version-policies/tiers/xl', staff);
    const answers = await Promise.all(
      Array.from({ length: 8 }, (_, days) =>
        put('tiers/xl', { supportGraceDays: days }, { 'if-match': headers['etag'] ?? '' }),
      ),
    );
    expect(answers.map(({ status }) => status).sort()).toEqual([200, ...Array<number>(7).fill(412)]);
  });

  test('reject an invalid version, tier or tenant, and are read-only for support', async () => {
    expect((await put('tenants/acme', { managedMinimum: '1.13' })).body.errors).toMatchObject([
      { path: '/managedMinimum' },
    ]);
    expect((await put('tenants/acme', { minimum: '1.13.0' })).status).toBe(422);
    expect((await put('tiers/huge', {})).body.code).toBe('TIER_NOT_FOUND');
    expect((await put('tenants/nobody', {})).body.code).toBe('TENANT_NOT_FOUND');
    const support = await api.token('platform', 'platform-support');
    expect((await read('version-policies/tenants/acme', support)).status).toBe(200);
    const body = {};
    expect((await api.send('PUT', 'version-policies/tenants/acme', { token: support, body })).body.code).toBe(
      'FORBIDDEN',
    );
  });
});

describe('upgrade targets of an existing cluster', () => {
  test('are listed with the same refusals that a sync gives', async () => {
    expect((await sync(managed('living', '1.12.10', '1.35.0', 'm'))).status).toBe(202);
    const { body } = await read('tenants/acme/clusters/living/upgrades');
    const of = (version: string) =>
      body.talos.targets.find((target: { version: string }) => target.version === version);
    expect([body.talos.current, body.kubernetes.current]).toEqual(['1.12.10', '1.35.0']);
    expect(of('1.14.9')).toMatchObject({ allowed: false, code: 'MINOR_SKIPPED', next: '1.13.14' });
    expect(of('1.13.1')).toMatchObject({ allowed: false, code: 'TALOS_WITHDRAWN', remedy: 'Use v1.13.2.' });
    expect(of('1.13.9')).toMatchObject({ allowed: true, warnings: [{ code: 'TALOS_CAUTION' }] });
    expect(body.kubernetes.targets.map((target: { version: string }) => target.version)).toEqual([
      '1.37.4',
      '1.36.8',
      '1.36.3',
      '1.36.2',
      '1.36.1',
      '1.36.0',
      '1.35.12',
      '1.35.4',
      '1.35.2',
    ]);
    for (const { version, code } of body.talos.targets) {
      const asked = refusals(await sync(managed('living', version, '1.35.0', 'm'), '?dryRun=true'));
      expect([version, asked]).toEqual([version, code === undefined ? [] : [code]]);
    }
    for (const { version, code } of body.kubernetes.targets) {
      const asked = refusals(await sync(managed('living', '1.12.10', version, 'm'), '?dryRun=true'));
      expect([version, asked]).toEqual([version, code === undefined ? [] : [code]]);
    }
  });

  test('respect the version policy and machines that are behind', async () => {
    await put('tenants/acme', { talosVersions: ['1.12.11', '1.13.8'] });
    await api.sql.query(
      `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready, talos_version)
       SELECT gen_random_uuid(), tenant_id, id, 'control-planes', 'behind', 'control-plane', true, 'Running', true, '1.11.6' FROM clusters WHERE name = 'living'`,
    );
    const { body } = await read('tenants/acme/clusters/living/upgrades');
    const allowed = body.talos.targets.filter((target: { allowed: boolean }) => target.allowed);
    expect(allowed.map((target: { version: string }) => target.version)).toEqual(['1.12.11']);
    await put('tenants/acme', {});
  });
});

describe('the release refresh from the Image Factory', () => {
  let factory: Server;
  let listed: { status: number; body: string };
  let asked = 0;
  let prisma: SystemPrisma;
  let time = new Date('2026-10-01T00:00:00Z');
  const replica = (): RefreshReleases => {
    const url = `http://127.0.0.1:${(factory.address() as AddressInfo).port}`;
    return new RefreshReleases({
      url,
      factory: new HttpImageFactory({ url }),
      feed: new PrismaReleaseFeed(prisma),
      now: () => time,
      jitter: () => 0.5,
    });
  };
  const later = (minutes: number): void => {
    time = new Date(time.getTime() + minutes * 60_000);
  };
  const known = async (version: string) =>
    (await read('releases')).body.items.find((item: { version: string }) => item.version === version);
  beforeAll((done) => {
    prisma = new SystemPrisma({ url: api.database.systemUrl, poolSize: 4 });
    factory = createServer((_request, response) => {
      asked += 1;
      response.writeHead(listed.status).end(listed.body);
    }).listen(0, '127.0.0.1', () => done());
  });
  afterAll(async () => {
    factory.closeAllConnections();
    factory.close();
    await prisma.$disconnect();
  });

  test('runs on one replica only, and offers new patches of known minors', async () => {
    listed = { status: 200, body: '["v1.7.0","v1.13.9","v1.13.30","v1.15.0","v1.16.0-alpha.0","latest"]' };
    const ran = await Promise.all(Array.from({ length: 6 }, () => replica().runIfDue()));
    expect([ran.filter(Boolean).length, asked]).toEqual([1, 1]);
    expect(await known('1.13.30')).toMatchObject({
      discovered: true,
      releasedOn: null,
      kubernetes: { min: '1.31', max: '1.36' },
    });
    expect(await known('1.15.0')).toMatchObject({ discovered: true, kubernetes: null });
    expect((await read('releases')).body.refreshedAt).toBe('2026-10-01T00:00:00.000Z');
    expect(await known('1.7.0')).toBeUndefined();
    const { versions } = await options();
    expect([versions.includes('1.13.30'), versions.includes('1.15.0')]).toEqual([true, false]);
    expect((await sync(managed('fresh', '1.13.30', '1.36.3'))).status).toBe(202);
    expect(refusals(await sync(managed('too-fresh', '1.15.0', '1.37.0')))).toEqual(['TALOS_TOO_NEW']);
  });

  test('backs off after failures, and keeps the known releases', async () => {
    listed = { status: 500, body: 'no' };
    expect(await replica().runIfDue()).toBe(false);
    for (const minutes of [60, 5, 10]) {
      later(minutes - 1);
      expect([minutes, await replica().runIfDue()]).toEqual([minutes, false]);
      later(1);
      expect([minutes, await replica().runIfDue()]).toEqual([minutes, true]);
    }
    expect(await known('1.13.30')).toMatchObject({ discovered: true });
    listed = { status: 200, body: '[]' };
    later(20);
    expect(await replica().runIfDue()).toBe(true);
    expect(await known('1.13.30')).toMatchObject({ discovered: true });
  });

  test('keeps a withdrawn release withdrawn', async () => {
    const body = { reason: 'no', use: '1.13.9' };
    await api.send('POST', 'releases/1.13.30:withdraw', { token: staff, body });
    listed = { status: 200, body: '["v1.13.30"]' };
    later(60);
    expect(await replica().runIfDue()).toBe(true);
    expect(await known('1.13.30')).toMatchObject({ withdrawn: { use: '1.13.9' }, discovered: true });
  });
});
