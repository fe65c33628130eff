/** What a role for a prefix and a guest reach beyond the walk over all routes: creations, deleted clusters and streams. */
import { withinReach } from '../../src/database/cluster-reach';
import { clientOf } from '../../src/database/prisma/prisma-tenant-unit-of-work';
import { TenantUnitOfWork } from '../../src/database/tenant-unit-of-work';
import { patternOf } from '../../src/domain/access/cluster-patterns';
import type { Assignment } from '../../src/domain/service-addresses/assignment';
import { freeAddresses } from '../../src/domain/service-addresses/free-addresses';
import { newId } from '../../src/platform/ids';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';
import { EventStream } from '../support/event-stream';

let api: TestApi;
let admin: string;
let previews: string;

const get = (token: string, path: string): Promise<Answered> =>
  api.send('GET', `tenants/acme/${path}`, { token });
const post = (token: string, path: string, body: object): Promise<Answered> =>
  api.send('POST', `tenants/acme/${path}`, { token, body });
const sync = (token: string, name: string, more = ''): Promise<Answered> =>
  post(token, 'templates:sync', { template: managedTemplate(name) + more });
const grant = async (role: string, clusters?: string[]): Promise<string> =>
  (await post(admin, 'tokens', { name: `t-${newId()}`, role, clusters })).body.token;
const idOf = async (name: string): Promise<string> => (await get(admin, `clusters/${name}`)).body.id;
const listed = async (token: string): Promise<string[]> =>
  (await get(token, 'clusters')).body.items.map(({ name }: { name: string }) => name);
const codesOf = ({ body }: Answered): string[] => body.errors.map(({ code }: { code: string }) => code);

/** Creates a cluster with a backup and an event, and returns the `bootstrapSpec` that restores it. */
async function createWithHistory(name: string): Promise<string> {
  await sync(admin, name);
  const values = [newId(), api.tenantIds.acme, await idOf(name), name];
  await api.sql.query(
    `INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, taken_at, reason, snapshot_bytes, stored_bytes, sha256, talos_version, kubernetes_version, verified_at)
     VALUES ($1, $2, $3, $4, now(), 'schedule', 544, 200, 'ab', '1.8.2', '1.31.1', now())`,
    values,
  );
  await api.sql.query(
    `INSERT INTO events (id, tenant_id, cluster_id, type, reason, message) VALUES ($1, $2, $3, 'Normal', 'Test', 'event of ' || $4)`,
    values,
  );
  return `bootstrapSpec:\n  clusterUUID: ${values[2]}\n  snapshot: ${values[0]}\n`;
}

/** What the reconciler does at the end of a deletion. */
const remove = (name: string): Promise<unknown> =>
  api.sql.query(
    `WITH gone AS (DELETE FROM clusters WHERE name = $1 RETURNING tenant_id, id)
     INSERT INTO outbox (tenant_id, kind, object_id, change) SELECT tenant_id, 'Cluster', id, 'deleted' FROM gone`,
    [name],
  );

let ofProd: string;
beforeAll(async () => {
  api = await createTestApi();
  await api.app.listen(0, '127.0.0.1');
  admin = await api.token('acme', 'admin');
  await api.sql.query('INSERT INTO tenant_quotas (tenant_id, clusters) VALUES ($1, 100)', [
    api.tenantIds.acme,
  ]);
  previews = await grant('operator', ['pr-*']);
  ofProd = await createWithHistory('prod');
  await sync(admin, 'shop');
});
afterAll(() => api.close());

describe('a role for a prefix', () => {
  test.each(['*', 'p*r', '*-pr', 'pr-**', 'PR-*', 'pr_*', 'pr%*', 'a,b*'])('cannot be %s', async (prefix) => {
    const answer = await post(admin, 'tokens', { name: 'bad', role: 'viewer', clusters: [prefix] });
    expect(answer.text).toContain('followed by one *');
  });

  test('creates, changes and deletes clusters with that prefix', async () => {
    expect((await post(previews, 'clusters', { name: 'pr-1', recommended: true })).status).toBe(202);
    expect((await post(previews, 'templates:preview', { template: managedTemplate('pr-2') })).status).toBe(
      200,
    );
    expect((await sync(previews, 'pr-2')).body.kind).toBe('create');
    const template = managedTemplate('pr-2').replace('kubernetes:', 'labels:\n  a: b\nkubernetes:');
    expect((await post(previews, 'templates:sync', { template })).body.kind).toBe('update');
    expect(await listed(previews)).toEqual(['pr-1', 'pr-2']);
    const deletion = await api.send('DELETE', 'tenants/acme/clusters/pr-2', { token: previews });
    await remove('pr-2');
    expect((await get(previews, `operations/${deletion.body.id}`)).body.kind).toBe('delete');
  });

  test('gets the same refusal for another cluster as for a free name', async () => {
    const refusals = async (name: string): Promise<string[]> =>
      [
        await sync(previews, name),
        await post(previews, 'clusters', { name }),
        await post(previews, 'templates:preview', { template: managedTemplate(name) }),
      ].map(({ status, body }) => `${status} ${body.detail}`.replace(name, 'NAME'));
    expect(await refusals('prod')).toEqual(await refusals('prad'));
    expect((await sync(previews, 'prad')).status).toBe(403);
  });

  test('creates nothing as a viewer, and no deleted cluster that its list names', async () => {
    expect((await sync(await grant('viewer', ['pr-*']), 'pr-9')).status).toBe(403);
    await sync(admin, 'blog');
    const mixed = await grant('operator', ['blog', 'mix-*']);
    await sync(mixed, 'mix-1');
    expect(await listed(mixed)).toEqual(['blog', 'mix-1']);
    await remove('blog');
    expect((await sync(mixed, 'blog')).status).toBe(403);
  });

  test('is enforced by the database alone', async () => {
    const reach = {
      of: 'token',
      tenantId: api.tenantIds.acme,
      clusterIds: [],
      patterns: ['db-*'],
      readOnly: false,
    } as const;
    const insert = (name: string): Promise<number> =>
      withinReach(reach, () =>
        api.app.get(TenantUnitOfWork).run(
          reach.tenantId,
          (tx) => clientOf(tx).$executeRaw`
            INSERT INTO clusters (id, tenant_id, name, spec, template_text, created_with_talos, endpoint_host)
            VALUES (gen_random_uuid(), ${reach.tenantId}::uuid, ${name}, '{}', '', '1.8.2', ${name})`,
        ),
      );
    await expect(insert('other')).rejects.toThrow('row-level security');
    expect(await insert('db-1')).toBe(1);
    await remove('db-1');
  });

  test('has the history of its deleted clusters, and of no other', async () => {
    const own = await createWithHistory('pr-old');
    const foreign = await createWithHistory('retired');
    await remove('pr-old');
    await remove('retired');
    for (const path of ['backups', 'events', 'operations']) {
      const { text } = await get(previews, path);
      expect([path, text.includes('pr-old'), /retired|prod/.test(text)]).toEqual([path, true, false]);
    }
    for (const source of [ofProd, foreign]) {
      const refused = await sync(previews, 'pr-copy', source);
      expect(codesOf(refused)).toEqual(['BACKUP_NOT_FOUND']);
      expect(refused.text).not.toMatch(/retired|prod/);
    }
    expect((await sync(previews, 'pr-copy', own)).body.kind).toBe('create');
  });

  test("cannot name a machine, whether it is another cluster's, free or unknown", async () => {
    const taken = newId();
    const free = newId();
    await api.sql.query(
      `INSERT INTO machines (id, tenant_id, cluster_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, addresses)
       VALUES ($1, $3, $4, 'a', '', '', '["10.96.0.9"]'), ($2, $3, NULL, 'b', '', '', '[]')`,
      [taken, free, api.tenantIds.acme, await idOf('prod')],
    );
    const naming = (id: string): string => `---\nkind: Workers\nmachines:\n  - ${id}\n`;
    for (const id of [taken, free, newId()]) {
      expect(codesOf(await sync(previews, 'pr-metal', naming(id)))).toEqual(['MACHINE_OUT_OF_SCOPE']);
    }
    await sync(admin, 'pr-metal', naming(free));
    expect((await sync(previews, 'pr-metal', naming(free))).status).toBeLessThan(300);
  });

  test("cannot add a class that selects the tenant's own machines, but keeps one that is stored", async () => {
    await post(admin, 'machine-classes', { name: 'storage', selector: { role: 'storage' } });
    const pool = (name: string): string =>
      `---\nkind: Workers\nname: ${name}\nmachineClass: {name: storage, size: unlimited}\n`;
    expect(codesOf(await sync(previews, 'pr-disks', pool('a')))).toEqual(['MACHINE_OUT_OF_SCOPE']);
    await sync(admin, 'pr-disks', pool('a'));
    expect((await sync(previews, 'pr-disks', pool('a'))).status).toBeLessThan(300);
    expect(codesOf(await sync(previews, 'pr-disks', pool('a') + pool('b')))).toEqual([
      'MACHINE_OUT_OF_SCOPE',
    ]);
  });

  test("takes a machine class, also for an autoscaled pool, but no other cluster's released address", async () => {
    await post(admin, 'providers', { name: 'metal' });
    await post(admin, 'machine-classes', {
      name: 'small',
      provider: 'metal',
      cpus: 2,
      memoryBytes: 2 ** 32,
      diskBytes: 2 ** 35,
    });
    const pool = '---\nkind: Workers\nmachineClass:\n  name: small\n  autoscale: {min: 0, max: 3}\n';
    expect((await sync(previews, 'pr-pool', pool)).body.kind).toBe('create');

    const released = (address: string, clusterName: string): Assignment =>
      ({ address, clusterName, clusterId: newId(), tenantId: 't', releasedAt: new Date(1) }) as Assignment;
    const assignments = [released('10.0.0.1', 'prod'), released('10.0.0.3', 'pr-1')];
    const supply = {
      range: { first: '10.0.0.1', last: '10.0.0.3' },
      assignments,
      machines: [],
      restsFrom: null,
    };
    expect(freeAddresses(supply, { tenantId: 't', granted: [patternOf('pr-*')!] })).toEqual([
      '10.0.0.3',
      '10.0.0.2',
    ]);
  });

  test("lists the classes that the platform offers, and not the tenant's own", async () => {
    const token = await api.token('platform', 'platform-admin');
    const shape = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
    await api.send('POST', 'tenants/platform/providers', { token, body: { name: 'fleet' } });
    const body = { name: 'offered', provider: 'fleet', ...shape, defaultQuota: 5, acceptSharedNetwork: true };
    await api.send('POST', 'offered-classes', { token, body });
    await post(admin, 'machine-classes', { name: 'own', selector: { rack: 'a' } });
    expect((await get(previews, 'machine-classes')).body.items).toMatchObject([{ name: 'offered' }]);
    expect([
      (await get(admin, 'machine-classes/own')).status,
      (await get(previews, 'machine-classes/own')).status,
    ]).toEqual([200, 403]);
  });

  test("reads the size of a backup's control plane, also after the cluster's deletion", async () => {
    await createWithHistory('pr-sized');
    const { size } = (await get(previews, 'clusters/pr-sized')).body;
    const backups = async (): Promise<unknown> =>
      (await get(previews, 'backups?cluster=pr-sized')).body.items;
    expect(await backups()).toMatchObject([
      { controlPlaneSize: expect.stringMatching(`^${size}$`), clusterDeleted: false },
    ]);
    await api.sql.query(
      `INSERT INTO backup_schedules (cluster_id, tenant_id, cluster_name, due_at, deleted_cluster)
       SELECT id, tenant_id, name, now(), jsonb_build_object('spec', spec) FROM clusters WHERE name = 'pr-sized'
       ON CONFLICT (cluster_id) DO UPDATE SET deleted_cluster = excluded.deleted_cluster`,
    );
    await remove('pr-sized');
    expect(await backups()).toMatchObject([{ controlPlaneSize: size, clusterDeleted: true }]);
  });

  test('watches matching clusters come and go, and no others', async () => {
    await api.publish();
    const stream = new EventStream(`${await api.app.getUrl()}/api/v1/tenants/acme/watch?begin=now`);
    await stream.open(await grant('viewer', ['pr-*']));
    await stream.next();
    await sync(admin, 'staging');
    await sync(admin, 'pr-late');
    await api.publish();
    const own = await idOf('pr-late');
    const foreign = await idOf('staging');
    const frames = await stream.until(({ data }) => data.type === 'ADDED' && data.id === own);
    await remove('staging');
    await remove('pr-late');
    await api.publish();
    frames.push(...(await stream.until(({ data }) => data.type === 'DELETED' && data.id === own)));
    stream.close();
    expect(JSON.stringify(frames)).not.toMatch(new RegExp(`staging|${foreign}`));
  });
});

describe('a guest', () => {
  test("lists clusters without their conditions, notes or the tenant's labels, and has no watch", async () => {
    const guest = await grant('guest');
    await post(admin, 'clusters/shop:pause', { reason: 'private-note' });
    await api.sql.query(`UPDATE tenants SET labels = '{"customer": "private-number"}' WHERE name = 'acme'`);
    await api.sql.query(`UPDATE clusters SET conditions = $1, verdict = $2 WHERE name = 'shop'`, [
      JSON.stringify([
        { type: 'Ready', status: 'False', reason: 'R', message: 'private-condition', lastTransitionTime: '' },
      ]),
      { status: 'at-risk', reason: 'R', message: 'private-verdict', next: 'private-next', actor: 'tenant' },
    ]);
    const read = async (token: string): Promise<string[]> => {
      const paths = ['tenants', 'tenants/acme', 'tenants/acme/clusters', 'tenants/acme/clusters:summary'];
      const answers = await Promise.all(paths.map((path) => api.send('GET', path, { token })));
      return [...new Set(answers.flatMap(({ text }) => text.match(/private-\w+/g) ?? []))].sort();
    };
    expect(await read(admin)).toEqual(
      expect.arrayContaining(['private-condition', 'private-note', 'private-number']),
    );
    expect(await read(guest)).toEqual([]);
    expect(await listed(guest)).toContain('shop');
    expect((await get(guest, 'watch')).status).toBe(403);
  });

  test.each([[undefined], [['shop']], [['sh*']]])(
    "of %s gets no group while the cluster's bindings are missing",
    async (clusters) => {
      await api.sql.query(`UPDATE clusters SET bootstrapped_at = now() WHERE name = 'shop'`);
      expect((await post(admin, 'clusters/shop/kubeconfig', {})).body.kubeconfig).toMatch(
        / in system:masters$/,
      );
      const guest = await grant('guest', clusters);
      expect((await post(guest, 'clusters/shop/kubeconfig', {})).body.kubeconfig).toMatch(/ in $/);
      expect((await post(guest, 'clusters/shop/kubeconfig', { breakGlass: true })).status).toBe(403);
    },
  );
});
