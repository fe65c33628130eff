/** Commands against the planner's transitions, in both orders. The machines are only rows. */
import { randomUUID } from 'node:crypto';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { rowsOf } from '../../src/database/statements/read-cluster-state';
import { recordDeparture } from '../../src/database/statements/write-departure';
import { TenantUnitOfWork } from '../../src/database/tenant-unit-of-work';
import type { BegunDeparture, DepartureReason } from '../../src/domain/machines/departure';
import { addRequests, addRequestSet } from '../../src/infrastructure/prisma/provision/add-machine-requests';
import { ClusterRepository } from '../../src/modules/clusters/cluster.repository';
import { ClusterMachineRepository } from '../../src/modules/clusters/machines/cluster-machine.repository';
import type { ClusterRows } from '../../src/reconcile/cluster/cluster-rows';
import { createTestApi, type Answered, type TestApi } from '../support/api';
import { eventually } from '../support/reconcile-fixture';

const WAITING = `SELECT FROM pg_stat_activity WHERE datname = current_database() AND cardinality(pg_blocking_pids(pid)) > 0`;

let api: TestApi;
let prisma: SystemPrisma;
let token: string;
let count = 0;
let id: string;
let worker: string;

const post = (path: string, body: object): Promise<Answered> =>
  api.send('POST', `tenants/acme/clusters/c${count}${path}`, { token, body });
const command = (verb: string): Promise<Answered> =>
  post(`/machines/${worker}:${verb}`, { reason: 'a test' });
const scale = (size: number, query = ''): Promise<Answered> =>
  post(`:scale${query}`, { machines: { workers: size } });
const read = async (): Promise<ClusterRows> => rowsOf((await readClusterRecords(prisma, id))!);

function record(
  rows: ClusterRows,
  state: BegunDeparture['state'],
  reason: DepartureReason,
  beforeCommit?: () => Promise<unknown>,
): Promise<void> {
  const machine = rows.machines[0]!;
  const to = { state, reason, isHeld: false, overridesProtection: false };
  return prisma.$transaction(
    async (tx) => {
      await recordDeparture(tx, rows, machine, { machineId: machine.id, to }, new Date());
      await beforeCommit?.();
    },
    { timeout: 60_000 },
  );
}

beforeAll(async () => {
  api = await createTestApi({ DATABASE_POOL: '2' });
  prisma = api.app.get(SystemPrisma);
  token = await api.token('acme', 'admin');
  const operator = await api.token('platform', 'platform-admin');
  await api.send('POST', 'tenants/platform/providers', { token: operator, body: { name: 'fleet' } });
  const shape = { cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
  const body = { name: 'small', provider: 'fleet', ...shape, defaultQuota: 50, acceptSharedNetwork: true };
  await api.send('POST', 'offered-classes', { token: operator, body });
});
afterAll(() => api.close());

beforeEach(async () => {
  const name = `c${++count}`;
  await api.send('POST', 'tenants/acme/clusters', { token, body: { name, workers: 1 } });
  id = (await prisma.cluster.findFirstOrThrow({ where: { name } })).id;
  const { cluster, sets } = await read();
  await addRequestSet(prisma, cluster, sets[1]!);
  await api.sql.query(
    `WITH machine AS (
       INSERT INTO machines (id, tenant_id, request_id, provider_machine_ref, cluster_id, machine_set_id, talos_endpoint, kubernetes_endpoint, history)
       SELECT gen_random_uuid(), tenant_id, id, name, cluster_id, $2, '', '', jsonb_build_object('healthyAt', now())
       FROM machine_requests WHERE cluster_id = $1)
     INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
     SELECT id, ordered_by, cluster_id, 'workers', name, 'worker', false, 'Running', true
     FROM machine_requests WHERE cluster_id = $1`,
    [id, sets[1]!.id],
  );
  worker = (await read()).requests[0]!.name;
});

describe('during a replacement', () => {
  let planned: ClusterRows;
  beforeEach(async () => {
    await command('remediate');
    const rows = await read();
    await addRequests(prisma, rows.cluster, rows.sets[1]!, 2);
    await record(rows, 'Draining', 'Replacement');
    planned = await read();
  });

  it.each(['keep', 'lock'])(
    '%s stops a planned wipe, ends the request and chooses the successor once',
    async (verb) => {
      expect([(await command(verb)).status, (await command(verb)).status]).toEqual([200, 200]);
      await expect(record(planned, 'Wiping', 'Replacement')).rejects.toMatchObject({ kind: 'stale' });
      const { marks, sets, requests, operations } = await read();
      expect(marks).toMatchObject([{ kind: verb }]);
      expect(sets[1]!.turnover?.first).toEqual([requests.find(({ name }) => name !== worker)!.name]);
      expect(operations.map(({ kind }) => kind)).not.toContain('remediate');
    },
  );

  it.each([
    ['a control-plane machine', 'control-plane', 'DisruptionBudget'],
    ['a worker beside a stranded one', 'worker', 'DataDisk'],
  ])(
    '%s can be replaced too, and a withdrawal fails only its own operation',
    async (_what, role, waitsFor) => {
      const { tenantId } = planned.cluster;
      const other = await prisma.clusterMachine.create({
        data: {
          id: randomUUID(),
          tenantId,
          clusterId: id,
          setName: 's',
          name: 'other',
          role,
          managed: false,
          state: 'Running',
          ready: true,
        },
      });
      await prisma.cluster.update({
        where: { id },
        data: { stuck: [{ name: worker, waitsFor, since: new Date() }] },
      });
      const replaced = async (): Promise<string[]> =>
        (await read()).operations.flatMap(({ machineId }) => machineId ?? []);
      expect((await post('/machines/other:remediate', { reason: 'a test' })).status).toBe(202);
      expect(await replaced()).toHaveLength(2);
      await command('keep');
      expect(await replaced()).toEqual([other.id]);
    },
  );

  it('a protection that arrives while the wipe is being ordered is refused', async () => {
    let answer: Promise<Answered> | undefined;
    await record(planned, 'Wiping', 'Replacement', () => {
      answer = command('keep');
      return eventually('the command waits', async () => (await api.sql.query(WAITING)).rowCount === 1);
    });
    expect((await answer)?.body).toMatchObject({ code: 'MACHINE_LEAVING' });
  });
});

describe('during a scale-down', () => {
  beforeEach(async () => {
    await scale(0);
    await record(await read(), 'Draining', 'ScaleDown');
  });

  it('a protection is refused until the pool is scaled back, which stops a planned wipe', async () => {
    const planned = await read();
    expect((await command('keep')).body.help).toContain(`quorate cluster pool scale c${count} workers 1`);
    await scale(1);
    await expect(record(planned, 'Wiping', 'ScaleDown')).rejects.toMatchObject({ kind: 'stale' });
    expect((await command('keep')).status).toBe(200);
  });

  it('a preview that promised to keep the worker is stale after the wipe, and the next one names the loss', async () => {
    const { body } = await scale(1, '?dryRun=true');
    expect(body).toMatchObject({ keptWorkers: [worker], consequences: [{ destructive: false }] });
    await record(await read(), 'Wiping', 'ScaleDown');
    expect((await scale(1, `?previewToken=${String(body.token)}`)).body.code).toBe('PREVIEW_STALE');
    expect((await scale(1, '?dryRun=true')).body.consequences).toContainEqual({
      what: expect.stringMatching(`too late.*${worker}`),
      destructive: true,
    });
  });
});

test.each([
  ['a protection', () => command('keep'), 200],
  ['a sync', () => scale(2), 202],
])(
  "%s ends although reconciles that wait for the cluster's lock fill the system pool",
  async (_, send, status) => {
    const clusters = api.app.get(ClusterRepository);
    const lock = clusters.lock.bind(clusters);
    let hasLock: () => void;
    const isLocked = new Promise<void>((resolve) => (hasLock = resolve));
    jest.spyOn(clusters, 'lock').mockImplementationOnce(async (tx, name) => {
      const locked = await lock(tx, name);
      hasLock();
      await eventually('both writes wait', async () => (await api.sql.query(WAITING)).rowCount === 2);
      return locked;
    });
    const answer = send();
    await isLocked;
    const write = () => prisma.$executeRaw`UPDATE clusters SET version = version + 1 WHERE id = ${id}::uuid`;
    await Promise.all([write(), write()]);
    expect((await answer).status).toBe(status);
  },
);

test('protecting a worker that was chosen to leave first takes it off that list', async () => {
  const where = { clusterId: id, role: 'worker' };
  await prisma.machineSet.updateMany({ where, data: { turnover: { first: [worker] } } });
  await command('keep');
  expect((await read()).sets[1]!.turnover?.first).toEqual([]);
});

test.each([
  ['Draining', []],
  ['Returning', ['1.12.6']],
])('the version check of a sync sees, of a worker that is %s, the versions %j', async (reason, versions) => {
  const conditions = [{ type: 'Departure', status: 'True', reason }];
  await prisma.clusterMachine.updateMany({
    where: { clusterId: id },
    data: { talosVersion: '1.12.6', conditions },
  });
  const observed = await api.app
    .get(TenantUnitOfWork)
    .run((await read()).cluster.tenantId, (tx) =>
      api.app.get(ClusterMachineRepository).observedTalosVersions(tx, id),
    );
  expect(observed).toEqual(versions);
});
