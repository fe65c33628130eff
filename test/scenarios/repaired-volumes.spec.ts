/** The repair of a self-hosted control plane's member that has a claimed local volume. */
import { newId } from '../../src/platform/ids';
import { Registry } from '../../src/simulator/kubernetes/registry';
import { resourceKind } from '../../src/simulator/kubernetes/resource-kinds';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
let id: string;
jest.setTimeout(4 * LIMIT_MS);

const until = (what: string, isDone: () => Promise<boolean>): Promise<unknown> =>
  eventually(
    what,
    async () => {
      await world.hint(id);
      return isDone();
    },
    LIMIT_MS,
  );
const exists = async (sql: string, ...values: readonly string[]): Promise<boolean> =>
  (await world.sql.query(sql, [...values])).rowCount !== 0;

beforeAll(async () => {
  world = await ClusterFixture.start();
  await world.restartWorker(async () => {
    id = await world.create('own', 'm', 3);
    await world.sql.query('UPDATE clusters SET managed = false');
  });
  await until('it is created', async () => (await world.operation(id, 'create')) === 'Succeeded');
});
afterAll(() => world.stop());

/** Gives the oldest member a claimed volume, and records what the step Remediate would. Returns its request's ID. */
async function repairHolder(): Promise<string> {
  const { rows } = await world.sql.query<{ request_id: string; hostname: string }>(
    'SELECT request_id, hostname FROM machines ORDER BY first_seen_at LIMIT 1',
  );
  const { request_id: requestId = '', hostname = '' } = rows[0] ?? {};
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [hostname] }];
  await new Registry(world.cloud.memberOf(world.cloud.list()[0]?.ref ?? '').store).create(
    resourceKind('persistentvolumes'),
    {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name: hostname },
      spec: {
        local: { path: '/var/db' },
        claimRef: { namespace: 'shop', name: 'db' },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields }] } },
      },
    },
  );
  await world.sql.query(
    `WITH leaving AS (UPDATE machine_requests SET deprovision_requested_at = now() WHERE id = $2)
     INSERT INTO remediations (id, tenant_id, cluster_id, machine_set_id, request_id, hostname, reason, message, attempt, arithmetic, started_at, ended_at)
     SELECT $1, tenant_id, cluster_id, machine_set_id, request_id, hostname, 'Unhealthy', '', 1, '{}', now(), now()
     FROM machines WHERE request_id = $2`,
    [newId(), requestId],
  );
  return requestId;
}

const hasThreeMembers = (): Promise<boolean> =>
  exists(`SELECT FROM cluster_machines WHERE ready AND state <> 'Deleting' HAVING count(*) = 3`);

test('the member is not reset, and its provider is asked to keep its disks', async () => {
  world.destroys = false;
  const requestId = await repairHolder();
  await until('it is handed over', () =>
    exists('SELECT FROM machine_requests WHERE id = $1 AND gate_opened_at IS NOT NULL', requestId),
  );
  const { rows } = await world.sql.query('SELECT keep_disk FROM machine_requests WHERE id = $1', [requestId]);
  expect(rows).toEqual([{ keep_disk: true }]);
  expect(await world.events(id, 'MachineReset')).toEqual([]);
  expect(await world.events(id, 'LocalVolumesKept')).toEqual([expect.stringContaining('claim shop/db')]);

  world.destroys = true;
  await until(
    'it is gone',
    async () => !(await exists('SELECT FROM machines WHERE request_id = $1', requestId)),
  );
  await until('its successor works', hasThreeMembers);
});

test('at a provider that keeps no disks it gets a successor, and stays until its removal is forced', async () => {
  await world.sql.query('UPDATE providers SET supports_power = false');
  const requestId = await repairHolder();
  await until('it is stuck', () =>
    exists(`SELECT FROM clusters WHERE stuck @> '[{"cause": "LocalVolumes"}]'`),
  );
  await until('its successor works', hasThreeMembers);
  expect(world.cloud.list()).toHaveLength(4);
  expect(await world.events(id, 'MachineReset')).toEqual([]);

  await world.restartWorker(async () => {
    await world.backdate(id, 10);
    await world.sql.query(
      `WITH earlier AS (UPDATE machines SET removal = removal || '{"leftAt": "2020-01-01T00:00:00.000Z"}' WHERE request_id = $1)
       INSERT INTO machine_marks (tenant_id, cluster_id, machine_id, kind, by, at, reason)
       SELECT tenant_id, cluster_id, request_id, 'skip-drain', 'me', now(), 'copied' FROM machines WHERE request_id = $1`,
      [requestId],
    );
  });
  await until('it is destroyed', async () => world.cloud.list().length === 3);
});
