/** The views of machine requests, patches, configs and jobs: who sees them, and that no secret is in them. */
import type { AddressInfo } from 'node:net';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { JobIntervals, PeriodicJobs } from '../../src/infrastructure/bullmq/periodic-jobs';
import { connectQueues } from '../../src/infrastructure/bullmq/queue-connection';
import { JobRuns } from '../../src/infrastructure/prisma/reconcile/job-runs';
import { FakeTerminal } from '../fakes/terminal';
import { createTestApi, HIDDEN_PROVIDER, managedTemplate, type Answered, type TestApi } from '../support/api';
import { eventually, silent } from '../support/reconcile-fixture';

const SECRET = 'planted0secret0value';
const PATCH = `machine: {env: {${SECRET}: ${SECRET}}, registries: {config: {${SECRET}.test: {auth: {password: ${SECRET}}}}}}`;
/** Requests are listed by their IDs, which grow with time. */
const LAST_ID = 'ffffffff-ffff-7fff-bfff-ffffffffffff';
const SHOP = 'tenants/acme/clusters/shop';

let api: TestApi;
let tokens: Record<'staff' | 'acme' | 'globex', string>;
const get = (who: keyof typeof tokens, path: string): Promise<Answered> =>
  api.send('GET', path, { token: tokens[who] });

/** Runs a command against the API, and returns the lines that it prints. Cells are separated by ` | `. */
async function cli(who: keyof typeof tokens, command: string): Promise<string[]> {
  const { port } = api.app.getHttpServer().address() as AddressInfo;
  const terminal = new FakeTerminal();
  try {
    Object.assign(terminal.env, { QUORATE_ENDPOINT: `http://127.0.0.1:${port}`, QUORATE_TOKEN: tokens[who] });
    await terminal.run(...command.split(' '));
    return (terminal.stdout + terminal.stderr)
      .trimEnd()
      .replaceAll(/(?<=\S) {3,}/g, ' | ')
      .split('\n');
  } finally {
    terminal.remove();
  }
}

/** The cluster has a control-plane machine, a request that fails, and a worker from the tenant's own provider. */
beforeAll(async () => {
  api = await createTestApi({ MANAGED_CONFIG_PATCH: PATCH });
  await api.app.listen(0, '127.0.0.1');
  tokens = {
    staff: await api.token('platform', 'platform-support'),
    acme: await api.token('acme', 'admin'),
    globex: await api.token('globex', 'admin'),
  };
  const post = async (path: string, body: object): Promise<void> =>
    expect(
      (await api.send('POST', `tenants/acme/${path}`, { token: tokens.acme, body })).status,
    ).toBeLessThan(300);
  await post('providers', { name: 'own-metal' });
  await post('machine-classes', {
    name: 'own',
    provider: 'own-metal',
    cpus: 2,
    memoryBytes: 2 ** 32,
    diskBytes: 2 ** 35,
  });
  await post('templates:sync', {
    template: `${managedTemplate('shop')}---\nkind: Workers\nname: web\nmachineClass: {name: own, size: 1}\npatches: [{name: own-patch, inline: {machine: {env: {A: ${SECRET}}}}}]\n`,
  });
  await api.sql.query(`
    INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version) SELECT id, tenant_id, id, 'agent-1', '1' FROM providers;
    INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
    SELECT s.id, p.tenant_id, s.cluster_id, s.id, p.id, s.name, 1, '{"cpus": 2, "memoryBytes": 4, "diskBytes": 8}'
    FROM machine_sets s JOIN providers p ON p.hidden = (s.role = 'control-plane');
    INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, machine_id, claimed_by,
                                  attempt, provider_machine_ref, created_at)
    SELECT id, tenant_id, cluster_id, id, provider_id, name || '-1', jsonb_build_object('shape', shape), 'Provisioned', id, provider_id,
           1, 'vm-101', now() - interval '1 hour' FROM machine_request_sets;
    INSERT INTO machines (id, tenant_id, provider_id, request_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint,
                          cluster_id, machine_set_id, hostname, failure_domain, config_hash, config_applied_at, facts_at, facts)
    SELECT id, tenant_id, provider_id, id, provider_machine_ref, 'a:1', 'a:2', cluster_id, id, name, 'pve1', 'former', now(), now(),
           '{"contact": "configured", "talosVersion": "1.8.1", "schematicId": ""}' FROM machine_requests;
    INSERT INTO config_patches (id, tenant_id, cluster_id, machine_id, name, weight, origin, content)
    SELECT id, tenant_id, cluster_id, id, 'site', 600, 'provider', '${PATCH}' FROM machines;
    INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec, phase, claimed_by, attempt, last_error)
    SELECT '${LAST_ID}', s.tenant_id, cluster_id, s.id, provider_id, 'failing', jsonb_build_object('shape', shape), 'Failed', provider_id, 3,
           '{"code": "AUTH", "message": "401 from https://root:${SECRET}@pve.test with password: ${SECRET}", "at": "2026-06-01T12:00:00.000Z"}'
    FROM machine_request_sets s JOIN providers p ON p.id = provider_id AND p.hidden`);
});
afterAll(() => api.close());

describe('request sets', () => {
  test("staff see each request of the platform's providers with its agent, attempts, error and machine", async () => {
    const { body, text } = await get('staff', 'fleet/request-sets');
    expect(body.items).toMatchObject([
      {
        tenant: 'acme',
        cluster: 'shop',
        role: 'control-plane',
        provider: HIDDEN_PROVIDER,
        replicas: 1,
        requests: [
          {
            state: 'Provisioned',
            agent: 'agent-1',
            attempts: 1,
            machine: { ref: 'vm-101', failureDomain: 'pve1' },
          },
          { name: 'failing', state: 'Failed', attempts: 3, machine: null, lastError: { code: 'AUTH' } },
        ],
      },
    ]);
    expect([text.includes('401 from'), text.includes(SECRET), text.includes('own-metal')]).toEqual([
      true,
      false,
      false,
    ]);
  });

  test("the provider's page shows the same error, also without its secret", async () => {
    const { text } = await get('staff', `tenants/platform/providers/${HIDDEN_PROVIDER}`);
    expect([text.includes('401 from'), text.includes(SECRET)]).toEqual([true, false]);
  });

  test.each([
    ['tenant=acme&cluster=shop', 1],
    [`provider=${HIDDEN_PROVIDER}`, 1],
    ['tenant=globex&cluster=shop', 0],
  ])('the filter %s finds %i', async (filter, count) => {
    expect((await get('staff', `fleet/request-sets?${filter}`)).body.items).toHaveLength(count);
  });

  test.each(['cluster=other', 'provider=own-metal'])('the filter %s is refused', async (filter) => {
    expect((await get('staff', `fleet/request-sets?${filter}`)).body.code).toBe('REQUEST_INVALID');
  });

  test('fleet request-sets prints a row for each request, and only those of the tenant that it names', async () => {
    const set = `acme/shop | control-planes`;
    expect(await cli('staff', 'fleet request-sets --tenant acme --cluster shop')).toEqual([
      'CLUSTER | SET | REQUEST | PROVIDER | STATE | AGENT | ATTEMPTS | MACHINE | LAST ERROR',
      `${set} | control-planes-1 | ${HIDDEN_PROVIDER} | Provisioned | agent-1 | 1 | vm-101 | -`,
      `${set} | failing | ${HIDDEN_PROVIDER} | Failed | agent-1 | 3 | - | 401 from **REDACTED** with password: **REDACTED**`,
    ]);
    expect(await cli('staff', 'fleet request-sets --tenant globex')).toEqual([
      'No matching MachineRequestSets.',
    ]);
  });
});

test("staff see the read-only patches in their order, and no value, no tenant's patch and none of the tenant's provider", async () => {
  const { body, text } = await get('staff', `${SHOP}/read-only-patches`);
  const fields = ['machine.env', 'machine.registries.config'];
  expect(body.items.slice(0, 2)).toMatchObject([
    { role: 'control-plane', name: 'site', origin: 'provider', fields },
    { role: 'control-plane', name: 'operator', origin: 'operator', fields },
  ]);
  expect(body.items.filter(({ role }: { role: string }) => role === 'worker')).toMatchObject([
    { name: 'managed-kubespan', origin: 'quorate' },
  ]);
  expect(text).not.toMatch(new RegExp(`${SECRET}|own-patch`));
});

test('fleet patches prints each patch with its origin and fields', async () => {
  expect((await cli('staff', 'fleet patches shop --tenant acme')).slice(0, 3)).toEqual([
    'ROLE | WEIGHT | NAME | ORIGIN | FIELDS',
    'control-plane | 600 | site | provider | machine.env, machine.registries.config',
    'control-plane | 700 | operator | operator | machine.env, machine.registries.config',
  ]);
});

test('cluster machine configs prints the wanted and the running image', async () => {
  expect(await cli('acme', 'cluster machine configs shop --tenant acme')).toEqual([
    'MACHINE | CONFIG | WANTED IMAGE | RUNNING IMAGE',
    'web-1 | Outdated | Talos 1.8.2 | Talos 1.8.1',
  ]);
});

test.each([
  '  the platform runs etcd:\n    cluster.etcd\n',
  '    any other field\n\nExceptions, which a patch for the control plane can set\n',
  '\n\nFields that the platform owns on workers\n',
])('cluster machine platform-settings prints %j', async (text) => {
  expect((await cli('acme', 'cluster machine platform-settings shop --tenant acme')).join('\n')).toContain(
    text,
  );
});

test('set-role refuses admin for a token that is limited to a cluster, and names the flag that works', async () => {
  await cli('acme', 'token create ci --role viewer --cluster shop --tenant acme');
  const setRole = 'token set-role ci admin --tenant acme';
  expect((await cli('acme', setRole)).at(-1)).toContain('--all-clusters');
  expect((await cli('acme', `${setRole} --all-clusters`)).at(-1)).toBe(
    'Token ci is admin, and keeps its secret.',
  );
});

test("a tenant sees its worker's images and config, and nothing of the control plane's machine", async () => {
  const { body, text } = await get('acme', `${SHOP}/machine-configs`);
  expect(body.machines).toEqual([
    {
      name: expect.stringContaining('web'),
      config: 'Outdated',
      wantedImage: { talosVersion: '1.8.2', schematicId: null },
      runningImage: { talosVersion: '1.8.1', schematicId: '' },
    },
  ]);
  expect(text).toContain('the platform runs etcd');
  expect(text).not.toMatch(new RegExp(`${SECRET}|${HIDDEN_PROVIDER}|vm-101|pve1|agent-1`));
  await api.sql.query(`UPDATE machines SET facts = '{"contact": "unreachable"}'`);
  expect((await get('acme', `${SHOP}/machine-configs`)).body.machines[0].runningImage).toEqual({
    talosVersion: null,
    schematicId: null,
  });
});

test.each([
  ['acme', 'fleet/request-sets'],
  ['acme', `${SHOP}/read-only-patches`],
  ['acme', 'installation/jobs'],
  ['globex', `${SHOP}/machine-configs`],
  ['staff', `${SHOP}/machine-configs`],
] as const)('%s cannot read %s', async (who, path) => {
  expect([403, 404]).toContain((await get(who, path)).status);
});

test("staff cannot list the patches of a tenant's own control plane", async () => {
  await api.sql.query('UPDATE clusters SET managed = false');
  const { status } = await get('staff', `${SHOP}/read-only-patches`);
  await api.sql.query('UPDATE clusters SET managed = true');
  expect(status).toBe(403);
});

describe('jobs', () => {
  const jobOf = async (name: string): Promise<Answered['body']> =>
    (await get('staff', 'installation/jobs')).body.jobs.find((job: { name: string }) => job.name === name);

  test("a job's failure is shown without its secret, and stays after a run that succeeds", async () => {
    const connection = await connectQueues({
      queueUrl: undefined,
      systemUrl: api.database.systemUrl,
      poolSize: 3,
    });
    const intervals = Object.assign(new JobIntervals(), { prune: 3_600_000, schedulerCheck: 50 });
    const jobs = new PeriodicJobs(connection, intervals, silent, new JobRuns(api.app.get(SystemPrisma)));
    let fails = true;
    jobs.register('prune', async () => {
      if (fails) {
        throw new Error(`cannot reach postgres://quorate:${SECRET}@db.test`);
      }
    });
    await jobs.start();
    try {
      const runUntil = (state: string) =>
        eventually(
          state,
          async () => {
            await jobs.run('prune');
            const job = await jobOf('prune');
            return job?.state === state && job;
          },
          60_000,
        );
      const failing = await runUntil('Failing');
      expect(failing).toMatchObject({
        intervalSeconds: 3600,
        lastFailure: { message: 'Error: cannot reach **REDACTED**' },
      });
      fails = false;
      expect((await runUntil('OK')).lastFailure.message).toBe(failing.lastFailure.message);
      expect((await get('staff', 'installation/jobs')).body).toMatchObject({
        problem: null,
        queues: [
          { name: 'reconcile', backlog: { waiting: 0, active: 0, delayed: 0 }, lastRunAt: null },
          { name: 'monitoring', lastRunAt: null },
          {
            name: 'periodic',
            lastRunAt: expect.any(String),
            lastFailure: { message: failing.lastFailure.message },
          },
          { name: 'reconcile-bulk', backlog: { waiting: 0, active: 0, delayed: 0 } },
        ],
      });
    } finally {
      await jobs.stop();
    }
  });

  test("a failed reconcile is shown with its cluster and code, and without the message that quotes a tenant's patch", async () => {
    await api.sql.query(`
      INSERT INTO reconcile_keys (key, tenant_id, finished_at, last_error)
      SELECT 'cluster:' || id, tenant_id, now(), 'PATCH_NOT_APPLICABLE: own-patch: no path /machine/env/${SECRET}' FROM clusters
      ON CONFLICT (key) DO UPDATE SET finished_at = excluded.finished_at, last_error = excluded.last_error`);
    const { body } = await get('staff', 'installation/jobs');
    expect(body.queues[0].lastFailure.message).toBe('PATCH_NOT_APPLICABLE in cluster acme/shop');
    expect(await cli('staff', 'platform jobs')).toEqual(
      expect.arrayContaining([
        'QUEUE | WAITING | ACTIVE | DELAYED | LAST RUN | LAST FAILURE',
        expect.stringMatching(/^reconcile \| 0 \| 0 \| 0 \| \w+ ago \| \w+ ago: PATCH_NOT_APPLICABLE in /),
        'JOB | STATE | EVERY | LAST RUN | LAST FAILURE',
      ]),
    );
  });

  test('a failure whose message is cut inside an emoji is stored', async () => {
    const runs = new JobRuns(api.app.get(SystemPrisma));
    runs.failed('backups', `a${'💥'.repeat(200)}`);
    await runs.write();
    expect((await jobOf('backups')).lastFailure.message).toBe(`a${'💥'.repeat(149)}`);
  });

  test('while the queue cannot be read, its backlog is unknown and the stored runs are still shown', async () => {
    await api.sql.query(`INSERT INTO job_runs (name, ran_at) VALUES ('sweep', now());
                         REVOKE USAGE ON SCHEMA bullmq FROM quorate_system; ALTER SCHEMA bullmq OWNER TO CURRENT_USER`);
    const { body } = await get('staff', 'installation/jobs');
    expect(body).toMatchObject({ problem: expect.any(String), queues: Array(4).fill({ backlog: null }) });
    expect(body.jobs).toContainEqual(
      expect.objectContaining({ name: 'sweep', state: 'Unknown', intervalSeconds: null }),
    );
    await api.sql.query('DELETE FROM job_runs');
    const lines = await cli('staff', 'platform jobs');
    expect(lines[0]).toMatch(/^The queues could not be read: ./);
    expect(lines).toContain('monitoring | unknown | unknown | unknown | - | -');
    expect(lines.join('\n')).not.toContain('No periodic job is scheduled');
  });
});

test('during a move, a set is listed at both providers, and each request names its own', async () => {
  await api.sql.query(`
    INSERT INTO providers (id, tenant_id, name) SELECT gen_random_uuid(), id, 'target' FROM tenants WHERE kind = 'platform';
    UPDATE machine_request_sets SET provider_id = (SELECT id FROM providers WHERE name = 'target') WHERE name = 'control-planes'`);
  for (const provider of ['target', HIDDEN_PROVIDER]) {
    expect((await get('staff', `fleet/request-sets?provider=${provider}`)).body.items).toMatchObject([
      { provider: 'target', requests: [{ provider: HIDDEN_PROVIDER }, { provider: HIDDEN_PROVIDER }] },
    ]);
  }
});
