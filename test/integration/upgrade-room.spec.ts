/** What an upgrade by replacement reads of its provider, and what its machine costs. The tests write the reconciler's rows. */
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { addRequests } from '../../src/infrastructure/prisma/provision/add-machine-requests';
import { readMachineQuotas } from '../../src/infrastructure/prisma/provision/read-machine-quotas';
import { withProviderRoom } from '../../src/infrastructure/prisma/provision/read-provider-room';
import type { ClusterRows } from '../../src/reconcile/cluster/cluster-rows';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';

let api: TestApi;
let prisma: SystemPrisma;

/** `shop` of acme is being upgraded, and `other` of globex has a request for a machine. */
beforeAll(async () => {
  api = await createTestApi();
  prisma = api.app.get(SystemPrisma);
  for (const [tenant, name] of [
    ['acme', 'shop'],
    ['globex', 'other'],
  ] as const) {
    const sent = { token: await api.token(tenant, 'admin'), body: { template: managedTemplate(name) } };
    await api.send('POST', `tenants/${tenant}/templates:sync`, sent);
  }
  await api.sql.query(`
    INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
    SELECT gen_random_uuid(), p.tenant_id, s.cluster_id, s.id, p.id, s.name, 1, '{}'
    FROM machine_sets s, providers p WHERE p.alias = 'default';
    INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec)
    SELECT gen_random_uuid(), s.tenant_id, c.id, s.id, s.provider_id, c.name, '{"shape": {}}'
    FROM machine_request_sets s JOIN clusters c ON c.id = s.cluster_id;
    INSERT INTO machines (id, tenant_id, provider_id, request_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint,
                          cluster_id, machine_set_id, hostname, upgrade_replacement)
    SELECT gen_random_uuid(), r.tenant_id, r.provider_id, r.id, r.name, '', '', r.cluster_id, s.machine_set_id, r.name,
           jsonb_build_object('state', 'running', 'target', '1.8.3', 'at', now())
    FROM machine_requests r JOIN machine_request_sets s ON s.id = r.request_set_id WHERE r.name = 'shop'`);
});
afterAll(() => api.close());

async function shop(): Promise<ClusterRows> {
  const { id } = await prisma.cluster.findFirstOrThrow({ where: { name: 'shop' } });
  return withProviderRoom(prisma, rowsOf((await readClusterRecords(prisma, id))!));
}

interface Refusal {
  readonly code?: string;
  /** It is the first machine of its control plane. */
  readonly isFirst?: true;
  readonly isRestoring?: true;
  readonly remediation?: 'open' | 'ended' | 'of another machine';
}

async function refuse({
  code = 'CAPACITY_DEPLETED',
  isFirst,
  isRestoring,
  remediation,
}: Refusal): Promise<void> {
  await api.sql.query(
    `UPDATE machine_requests SET phase = 'Failed', last_error = $1, spec = $2 WHERE name = 'other'`,
    [{ code }, { shape: {}, ...(!isFirst && { isRepair: true }) }],
  );
  await api.sql.query(`UPDATE clusters SET restore = $1 WHERE name = 'other'`, [isRestoring ? {} : null]);
  await api.sql.query('DELETE FROM remediations');
  await api.sql.query(
    `INSERT INTO remediations (id, tenant_id, cluster_id, machine_set_id, request_id, hostname, reason, message, arithmetic,
                               attempt, replacement_request_id, started_at, ended_at)
     SELECT gen_random_uuid(), s.tenant_id, s.cluster_id, s.id, gen_random_uuid(), '', '', '', '{}', 1,
            CASE WHEN $1 = 'of another machine' THEN gen_random_uuid() ELSE r.id END, now(), CASE WHEN $1 = 'ended' THEN now() END
     FROM machine_requests r JOIN machine_sets s ON s.cluster_id = r.cluster_id WHERE r.name = 'other' AND $1 IS NOT NULL`,
    [remediation ?? null],
  );
}

test.each<[string, string, Refusal]>([
  ['a repair for lack of room', 'needed', { remediation: 'open' }],
  ['a repair for its own quota', 'needed', { remediation: 'open', code: 'QUOTA_EXCEEDED' }],
  ['a restore', 'needed', { isRestoring: true }],
  ['a repair for another reason', 'spare', { remediation: 'open', code: 'IMAGE_MISSING' }],
  ['a resize', 'spare', { remediation: 'ended' }],
  ['the resize of a cluster that is repairing a worker', 'spare', { remediation: 'of another machine' }],
  ['a new cluster from a backup', 'spare', { isFirst: true, isRestoring: true }],
])("when the provider refuses another tenant %s, an upgrade's room is %s", async (_, expected, refusal) => {
  await refuse(refusal);
  expect((await shop()).providerRoom).toBe(expected);
});

test("an upgrade's second machine changes none of the tenant's quotas", async () => {
  const token = await api.token('acme', 'admin');
  const quotas = async (): Promise<unknown[]> => [
    (await api.send('GET', 'tenants/acme/quota', { token })).body,
    await readMachineQuotas(prisma, api.tenantIds.acme, []),
  ];
  const before = await quotas();
  const { cluster, sets } = await shop();
  const added = await addRequests(prisma, cluster, sets[0]!, 2, { isOptional: true });

  expect(added).toHaveLength(1);
  expect(before).toMatchObject([
    { sizes: expect.arrayContaining([expect.objectContaining({ name: 'xs', used: 1 })]) },
    [{ held: 0 }],
  ]);
  expect(await quotas()).toEqual(before);
});
