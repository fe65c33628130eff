/** The collection job and the monitoring and usage routes, with two tenants that use the same cluster name. */
import type { MachineReading } from '../../src/domain/monitoring/derive-sample';
import { floorTo } from '../../src/domain/monitoring/samples';
import { NOT_PROBED } from '../../src/domain/planner/model/verdict';
import { recordVerdict } from '../../src/domain/planner/status/verdict/record-verdict';
import { HOUR_MS } from '../../src/domain/shared/units';
import { CollectionRepository } from '../../src/modules/monitoring/collection.repository';
import { ControlPlaneRepository } from '../../src/modules/monitoring/control-plane.repository';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import type { ControlPlane } from '../../src/modules/monitoring/control-planes';
import { type CollectionJob, MetricsCollector } from '../../src/modules/monitoring/metrics-collector';
import { getClusterMetrics } from '../../src/modules/monitoring/monitoring.schemas';
import { FleetMetricsRepository, MetricsRepository } from '../../src/modules/monitoring/metrics.repository';
import { SizeNotices } from '../../src/modules/monitoring/size-notices';
import { EventRepository } from '../../src/modules/events/event.repository';
import { SizeRepository } from '../../src/modules/sizes/size.repository';
import { TenantUnitOfWork } from '../../src/database/tenant-unit-of-work';
import type { ResponseOf } from '../../src/platform/http/route';
import { recordUsage } from '../../src/infrastructure/prisma/usage/record-usage';
import { type Answered, createTestApi, managedTemplate, TENANTS, type TestApi } from '../support/api';

const MINUTE = 60_000;
const ids = { acme: '', globex: '' };
const tokens = { acme: '', globex: '', staff: '' };
let api: TestApi;
let prisma: SystemPrisma;

beforeAll(async () => {
  api = await createTestApi();
  prisma = api.app.get(SystemPrisma);
  tokens.staff = await api.token('platform', 'platform-support');
  for (const tenant of TENANTS) {
    const token = (tokens[tenant] = await api.token(tenant, 'admin'));
    await api.send('POST', `tenants/${tenant}/templates:sync`, {
      token,
      body: { template: managedTemplate('twin') },
    });
    ids[tenant] = (await get(tenant, `tenants/${tenant}/clusters/twin`)).body.id as string;
  }
  await prisma.cluster.updateMany({ data: { state: 'Ready', bootstrappedAt: new Date() } });
});
afterAll(() => api.close());

const get = (as: keyof typeof tokens, path: string): Promise<Answered> =>
  api.send('GET', path, { token: tokens[as] });

type Read = (plane: ControlPlane) => MachineReading | Promise<MachineReading>;

/** Two workers claim one interval, and each job is delivered twice. */
async function collect(slot: number, read: Read, queuedMs = 0): Promise<void> {
  let now = slot + 50_000;
  const jobs: CollectionJob[] = [];
  const collector = new MetricsCollector({
    repository: new CollectionRepository(prisma),
    planes: new ControlPlaneRepository(prisma),
    scraper: {
      scrape: async (plane) => ({ at: now, caExpiresAt: 2 * now, machines: { a: await read(plane) } }),
    },
    enqueue: async (added) => void jobs.push(...added),
    intervalMs: MINUTE,
    now: () => now,
    onResult: () => undefined,
    onError: () => undefined,
  });
  await Promise.all([collector.enqueueDue(), collector.enqueueDue()]);
  expect(jobs.flatMap(({ clusterIds }) => clusterIds).sort()).toEqual(Object.values(ids).sort());
  now += queuedMs;
  for (const job of [...jobs, ...jobs]) {
    await collector.collect(job);
  }
}

describe('collection', () => {
  const minute = (n: number): number => start + n * MINUTE;
  const start = floorTo(Date.now(), MINUTE) - 7 * MINUTE;
  const healthy: Read = ({ clusterId }) => ({
    apiReady: true,
    memoryRatio: clusterId === ids.acme ? 0.25 : 0.5,
  });
  const globexDown: Read = (plane) => (plane.clusterId === ids.globex ? { apiReady: false } : healthy(plane));

  test('a scrape that hangs does not keep the next from starting', async () => {
    const waiting: (() => void)[] = [];
    await collect(minute(0), async (plane) => {
      await new Promise<void>((resolve) => waiting.push(resolve) >= 2 && waiting.forEach((go) => go()));
      return healthy(plane);
    });
    expect(await prisma.clusterSample.count({ where: { hourly: false } })).toBe(2);
  });

  test('two minutes of outage are downtime, and two minutes without Quorate are unknown', async () => {
    await collect(minute(1), globexDown);
    await collect(minute(2), globexDown);
    await collect(minute(3), globexDown, 2 * MINUTE);
    await collect(minute(5), (plane) =>
      plane.clusterId === ids.acme ? Promise.reject(new Error('no secrets')) : healthy(plane),
    );
    await collect(minute(6), healthy);
    await collect(minute(7), healthy);
    const { body } = await get('globex', 'tenants/globex/clusters/twin/metrics');
    expect(body.availability).toEqual({
      ratio: 0.666667,
      upSeconds: 240,
      downSeconds: 120,
      plannedDownSeconds: 0,
      unknownSeconds: 120,
    });
    const { times, series } = body as ResponseOf<typeof getClusterMetrics>;
    const first = times.indexOf(new Date(start).toISOString());
    expect(series.availability.slice(first, first + 6)).toEqual([1, 0, 0, null, null, 1]);
    expect(series.memoryRatio.slice(first, first + 6)).toEqual([0.5, null, null, null, null, 0.5]);
    expect((await get('acme', 'tenants/acme/clusters/twin/metrics?range=30d')).body).toMatchObject({
      availability: { ratio: 1, unknownSeconds: 180 },
      series: { memoryRatio: expect.arrayContaining([0.25]) },
    });
  });

  test('a failed scrape has its own cluster probed, and no other', async () => {
    await api.sql.query(`
      INSERT INTO machines (id, tenant_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id, machine_set_id, facts)
      SELECT id, '${api.tenantIds.platform}', id, 'a:1', 'a:2', cluster_id, id, '{"kubernetesReady": true}'
      FROM machine_sets WHERE role = 'control-plane'`);
    await collect(minute(8), globexDown);
    const { rows } = await api.sql.query('DELETE FROM machines RETURNING cluster_id, event_at');
    expect(rows.filter((row) => row.event_at !== null)).toMatchObject([{ cluster_id: ids.globex }]);
    await collect(minute(9), healthy);
  });

  test('a planned outage of 25 seconds between two samples counts once, and only for its cluster', async () => {
    const verdict = { ...NOT_PROBED, downtime: { endedSeconds: 25, isPlanned: true } };
    await api.sql.query('UPDATE clusters SET verdict = $2 WHERE id = $1', [ids.globex, verdict]);
    await collect(minute(10), healthy);
    await collect(minute(11), healthy);
    const availabilityOf = async (tenant: keyof typeof ids): Promise<unknown> =>
      (await get(tenant, `tenants/${tenant}/clusters/twin/metrics`)).body.availability;
    expect(await availabilityOf('globex')).toMatchObject({ downSeconds: 180 + 25, plannedDownSeconds: 25 });
    expect(await availabilityOf('acme')).toMatchObject({ downSeconds: 0 });
    await api.sql.query('UPDATE clusters SET verdict = NULL');
  });

  test("an upgrade is marked on its own cluster's charts", async () => {
    await prisma.operation.updateMany({ where: { clusterId: ids.acme }, data: { kind: 'upgrade' } });
    expect((await get('acme', 'tenants/acme/clusters/twin/metrics')).body.markers).toMatchObject([
      { kind: 'upgrade', message: 'Talos upgrade' },
    ]);
    expect((await get('globex', 'tenants/globex/clusters/twin/metrics')).body.markers).toEqual([]);
  });

  test("Prometheus gets a tenant's own targets and values, and nothing for a gap", async () => {
    const { body } = await get('acme', 'tenants/acme/prometheus-targets');
    expect(body).toMatchObject([{ labels: { tenant: 'acme', cluster: 'twin' } }]);
    const { text } = await get('acme', body[0].labels.__metrics_path__ as string);
    expect(text).toContain('\nquorate_control_plane_memory_ratio 0.25\n');
    expect(text).not.toContain('cpu');
  });

  test('a control plane that a restore took down after its latest sample is listed first', async () => {
    const restoring = {
      status: 'restoring',
      reason: 'Restoring',
      message: '',
      actor: 'nobody',
      next: '',
    } as const;
    const { stored } = recordVerdict(undefined, { ...restoring, planned: true, isDown: true }, new Date());
    const setVerdict = (verdict: string | null): Promise<number> =>
      prisma.$executeRaw`UPDATE clusters SET verdict = ${verdict}::jsonb WHERE id = ${ids.acme}::uuid`;
    await setVerdict(JSON.stringify(stored));
    const { body } = await get('staff', 'fleet/metrics');
    await setVerdict(null);
    expect(body.items).toMatchObject([{ tenant: 'acme', concern: 'API unavailable' }, { tenant: 'globex' }]);
  });

  test('operators see managed control planes, worst first, and no others', async () => {
    expect((await get('staff', 'fleet/metrics')).body.items).toMatchObject([
      { tenant: 'globex', concern: 'Recent downtime' },
      { tenant: 'acme', concern: null },
    ]);
    await prisma.cluster.update({ where: { id: ids.globex }, data: { managed: false } });
    expect((await get('staff', 'fleet/prometheus-targets')).body).toMatchObject([
      { labels: { tenant: 'acme' } },
    ]);
    for (const route of ['metrics', 'prometheus']) {
      expect((await get('staff', `tenants/acme/clusters/twin/${route}`)).status).toBe(200);
      expect((await get('staff', `tenants/globex/clusters/twin/${route}`)).status).toBe(404);
    }
  });
});

describe('sizing advice', () => {
  const heapOf = (tenant: 'acme' | 'globex'): number => (tenant === 'acme' ? 800 : 300) * 2 ** 20;
  const noticesOf = async (tenant: 'acme' | 'globex'): Promise<unknown[]> =>
    (await get(tenant, `tenants/${tenant}/events`)).body.items.filter(
      ({ reason }: { reason: string }) => reason === 'LargerSizeAdvised',
    );

  test('is announced to the tenant whose heap stays high, and again only after a week, also if it is reworded', async () => {
    await prisma.cluster.updateMany({ data: { managed: true } });
    const notices = new SizeNotices(
      api.app.get(TenantUnitOfWork),
      new FleetMetricsRepository(prisma),
      new MetricsRepository(),
      new SizeRepository(prisma),
      new EventRepository(),
    );
    let now = floorTo(Date.now(), MINUTE) + 10 * MINUTE;
    const runFor = async (minutes: number): Promise<void> => {
      for (const end = now + minutes * MINUTE; now < end; now += MINUTE) {
        await collect(now, ({ clusterId }) => {
          const liveHeapBytes = heapOf(clusterId === ids.acme ? 'acme' : 'globex');
          return {
            apiReady: true,
            api: { startTime: 1, requests: 1, errors: 0, latency: {}, liveHeapBytes },
          };
        });
      }
      await notices.announce(now);
    };
    await runFor(29);
    expect(await noticesOf('acme')).toEqual([]);
    await runFor(1);
    await runFor(1);
    const message = expect.stringMatching(/^API server heap .* size s\.$/);
    expect(await noticesOf('acme')).toMatchObject([{ message, count: 1 }]);
    expect(await noticesOf('globex')).toEqual([]);
    await api.sql.query(`UPDATE events SET last_at = last_at - interval '8 days'`);
    await notices.announce(now);
    expect(await noticesOf('acme')).toMatchObject([{ count: 2 }]);
    await api.sql.query(`UPDATE events SET message = 'other words' WHERE reason = 'LargerSizeAdvised'`);
    await notices.announce(now);
    expect(await noticesOf('acme')).toMatchObject([{ count: 2 }]);
  });
});

describe('usage', () => {
  test('follows a resize, is clipped to the period, and outlives the cluster', async () => {
    await recordUsage(prisma);
    await prisma.$executeRaw`UPDATE clusters SET generation = 2, observed_generation = 2, conditions = '[{"type": "ControlPlaneSized", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}]', spec = jsonb_set(spec, '{controlPlane,source,size}', '"m"') WHERE id = ${ids.acme}::uuid`;
    await recordUsage(prisma);
    await api.sql.query(
      `UPDATE usage_periods SET started_at = CASE tier WHEN 'xs' THEN '2025-01-30Z'::timestamptz ELSE '2025-02-02Z' END,
         ended_at = CASE WHEN ended_at IS NOT NULL THEN '2025-02-02Z'::timestamptz END`,
    );
    const where = { id: ids.acme };
    await prisma.cluster.update({ where, data: { deleteRequestedAt: new Date('2025-02-02T01:30Z') } });
    await recordUsage(prisma);
    const items = [
      { tier: 'xs', hours: 24, deleted: true },
      { tier: 'm', hours: 1.5, deleted: true },
    ];
    expect((await get('acme', 'tenants/acme/usage?to=2025-03-01')).body.items).toMatchObject(items);
    await prisma.cluster.delete({ where });
    expect((await get('acme', 'tenants/acme/usage?to=2025-03-01')).body.items).toMatchObject(items);
    expect((await get('acme', 'tenants/acme/usage')).body.items).toEqual([]);
  });

  test('is totaled for operators, and exported as CSV', async () => {
    expect((await get('staff', 'fleet/usage?to=2025-03-01')).body.totals).toEqual([
      { tenant: 'acme', tier: 'xs', hours: 24 },
      { tenant: 'acme', tier: 'm', hours: 1.5 },
      { tenant: 'globex', tier: 'xs', hours: 672 },
    ]);
    expect((await get('globex', 'tenants/globex/usage:export?to=2025-03-01')).text).toBe(
      `tenant,cluster,cluster_id,tier,hours,deleted,from,to\nglobex,twin,${ids.globex},xs,672,false,2025-02-01T00:00:00.000Z,2025-03-01T00:00:00.000Z\n`,
    );
  });
});

test.each([
  'usage?from=soon',
  'usage?to=0000-01-01',
  'usage?from=2025-02-01&to=2025-01-01',
  'clusters/twin/metrics?range=2y',
  'clusters/twin/logs?cursor=nonsense',
  'clusters/twin/logs?component=etcd',
  'clusters/twin/prometheus?component=etcd',
])('%s is refused', async (path) => {
  expect((await get('globex', `tenants/globex/${path}`)).body.errors).not.toHaveLength(0);
});

test('pruning removes deleted clusters, raw samples after a day and rollups after 30 days', async () => {
  const after = async (days: number): Promise<unknown[]> => {
    await new CollectionRepository(prisma).prune(Date.now() + days * 24 * HOUR_MS);
    return (
      await api.sql.query<object>('SELECT DISTINCT cluster_id AS id, hourly FROM cluster_samples ORDER BY 2')
    ).rows;
  };
  expect(await after(0.9)).toEqual([
    { id: ids.globex, hourly: false },
    { id: ids.globex, hourly: true },
  ]);
  expect(await after(1.1)).toEqual([{ id: ids.globex, hourly: true }]);
  expect(await after(30.1)).toEqual([]);
});
