/** Tests config changes on running machines, including rejections and reboots, and operator actions on single machines. */
import { newId } from '../../src/platform/ids';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';
import { recordReboots } from '../support/record-reboots';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

test(
  'a machine that rejects its config blocks no other, says why, and accepts a fixed one',
  async () => {
    const id = await world.create('refused', 's', 1);
    const bad = 'machine: {kubelet: {nodeIP: {validSubnets: [not-a-cidr]}}}';
    const setId = await world.addWorker(id, 'spare');
    await world.sql.query(
      `INSERT INTO config_patches (id, tenant_id, cluster_id, machine_set_id, name, weight, origin, content)
       SELECT $1, tenant_id, id, $2, 'bad', 200, 'tenant', $3 FROM clusters WHERE id = $4`,
      [newId(), setId, bad, id],
    );
    await world.hint(id);
    // The control plane comes up although a worker's config is refused.
    await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
    const told = 'not-a-cidr';
    await eventually('it is explained', async () => (await world.explain(id)).includes(told));
    const operation = await world.sql.query<{ state: string; error: unknown }>(
      `SELECT state, error FROM operations WHERE cluster_id = $1`,
      [id],
    );
    expect(operation.rows).toMatchObject([{ state: 'Failed', error: { code: 'CONFIG_REJECTED' } }]);
    expect(JSON.stringify(operation.rows)).toContain(told);

    await world.sql.query('DELETE FROM config_patches WHERE cluster_id = $1', [id]);
    await world.operate(id, 'update');
    const ready = `SELECT ready FROM cluster_machines WHERE cluster_id = $1 AND set_name = 'spare'`;
    await eventually(
      'the worker runs',
      async () => (await world.sql.query<{ ready: boolean }>(ready, [id])).rows[0]?.ready === true,
      LIMIT_MS,
    );
    const mended = `SELECT count(*)::int AS n FROM operations WHERE cluster_id = $1 AND state = 'Succeeded'`;
    await eventually(
      'the update is done',
      async () => (await world.sql.query<{ n: number }>(mended, [id])).rows[0]?.n === 1,
      LIMIT_MS,
    );
  },
  3 * LIMIT_MS,
);

test(
  'a machine reboots only once for a config even if recording the result fails',
  async () => {
    const id = await world.create('unheard', 's', 1);
    const setId = await world.addWorker(id, 'spare');
    const done = async (): Promise<boolean> => (await world.operation(id, 'create')) === 'Succeeded';
    await eventually('it is made', done, LIMIT_MS);
    await world.sql.query(`
      CREATE FUNCTION lose() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'lost'; END $$;
      CREATE TRIGGER lost BEFORE UPDATE OF config_hash ON machines FOR EACH ROW
        WHEN (old.upgrade ->> 'kind' = 'config') EXECUTE FUNCTION lose()`);
    await world.sql.query(
      `INSERT INTO config_patches (id, tenant_id, cluster_id, machine_set_id, name, weight, origin, content)
       SELECT $1, tenant_id, id, $3, 'env', 100, 'tenant', 'machine: {env: {A: b}}' FROM clusters WHERE id = $2`,
      [newId(), id, setId],
    );
    await world.operate(id, 'update');
    const reboots = async (): Promise<(string | null)[]> => {
      const text = `SELECT outcome FROM step_journal WHERE cluster_id = $1 AND type = 'RebootIntoConfig'`;
      return (await world.sql.query<{ outcome: string | null }>(text, [id])).rows.map((row) => row.outcome);
    };
    const ended = async (): Promise<boolean> =>
      (await world.operation(id, 'update')) === 'Succeeded' || (await reboots()).length > 1;
    await eventually('the update is done', ended, LIMIT_MS).finally(() =>
      world.sql.query('DROP TRIGGER lost ON machines'),
    );
    expect(await reboots()).toEqual(['failed']);
  },
  2 * LIMIT_MS,
);

/** What an operator says of a machine and of its cluster, as commands write it. */
async function replacesOnRequest(id: string): Promise<void> {
  const { rows } = await world.sql.query<{ id: string; name: string }>(
    `SELECT id, name FROM cluster_machines WHERE cluster_id = $1 ORDER BY name`,
    [id],
  );
  const [machine = { id: '', name: '' }] = rows;
  const mark = async (kind: string): Promise<void> => {
    await world.sql.query(
      `INSERT INTO machine_marks (tenant_id, cluster_id, machine_id, kind, by, at, reason)
       SELECT tenant_id, id, $2, $3, 'token:ann', now(), 'bad disk' FROM clusters WHERE id = $1`,
      [id, machine.id, kind],
    );
  };
  const asked = async (): Promise<unknown> =>
    (
      await world.sql.query<{ state: string; code: string }>(
        `SELECT state, error ->> 'code' AS code FROM operations WHERE cluster_id = $1 AND kind = 'remediate' ORDER BY id DESC LIMIT 1`,
        [id],
      )
    ).rows[0];
  const setPause = (pause: object | null): Promise<unknown> =>
    world.sql.query('UPDATE clusters SET pause = $2 WHERE id = $1', [id, pause]);

  await setPause({ by: 'token:ann', at: new Date().toISOString(), reason: 'audit' });
  await mark('keep');
  await mark('replace');
  await world.operate(id, 'remediate', machine.id);
  await eventually('it is said who paused it', async () =>
    (await world.explain(id)).includes('paused by token:ann'),
  );
  expect(await asked()).toMatchObject({ code: null });
  await setPause(null);
  await world.hint(id);
  await eventually('it is refused', async () => ((await asked()) as { state: string }).state === 'Failed');
  expect(await asked()).toEqual({ state: 'Failed', code: 'REPLACEMENT_REFUSED' });
  const { rows: refusals } = await world.sql.query(
    `SELECT message FROM events WHERE cluster_id = $1 AND reason = 'ReplacementRefused'`,
    [id],
  );
  expect(refusals).toEqual([{ message: expect.stringMatching(/cannot be replaced: .*unprotect it\.$/) }]);

  await world.sql.query('DELETE FROM machine_marks WHERE cluster_id = $1', [id]);
  await mark('replace');
  await world.operate(id, 'remediate', machine.id);
  await eventually(
    'it is replaced',
    async () => ((await asked()) as { state: string }).state === 'Succeeded',
    LIMIT_MS,
  );
  const names = await world.sql.query<{ name: string }>(
    `SELECT name FROM cluster_machines WHERE cluster_id = $1`,
    [id],
  );
  expect(names.rows).toHaveLength(3);
  expect(names.rows.map(({ name }) => name)).not.toContain(machine.name);
  expect((await world.sql.query('SELECT 1 FROM machine_marks WHERE cluster_id = $1', [id])).rowCount).toBe(0);
}

/** The provider is permanently offline, so no agent destroys the machines. */
async function endsByForce(id: string): Promise<void> {
  await world.sql.query(
    `UPDATE machine_requests SET lease_expires_at = now() + interval '1 day' WHERE cluster_id = $1`,
    [id],
  );
  await world.delete(id);
  const forceable = async (): Promise<number> =>
    (
      await world.sql.query<{ n: number }>(
        `SELECT count(*)::int AS n FROM clusters, jsonb_array_elements(stuck) s WHERE id = $1 AND (s ->> 'forceable')::bool`,
        [id],
      )
    ).rows[0]?.n ?? 0;
  await eventually('all wait for the provider', async () => (await forceable()) === 3, LIMIT_MS);
  await world.sql.query(
    `INSERT INTO machine_marks (tenant_id, cluster_id, machine_id, kind, by, at, reason)
     SELECT tenant_id, cluster_id, id, 'end', 'token:ann', now(), 'fire' FROM cluster_machines WHERE cluster_id = $1`,
    [id],
  );
  await world.hint(id);
  await eventually('gone', async () => (await world.state(id)) === undefined, LIMIT_MS);
  const told = await world.sql.query(`SELECT 1 FROM events WHERE cluster_id = $1 AND reason = 'EndForced'`, [
    id,
  ]);
  expect(told.rowCount).toBe(3);
  expect(world.cloud.list('lab').filter(({ ref }) => ref.startsWith('rebooted'))).toHaveLength(3);
}

test(
  'a config that needs a reboot is rolled out to one control-plane machine at a time',
  async () => {
    const id = await world.create('rebooted', 'm', 3);
    await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
    const boots = async (): Promise<string[]> => {
      const { rows } = await world.sql.query<{ boot: string }>(
        `SELECT facts ->> 'bootId' AS boot FROM machines WHERE cluster_id = $1`,
        [id],
      );
      return rows.map(({ boot }) => boot);
    };
    const before = await boots();
    const reboots = await recordReboots(world.sql, id);
    await world.sql.query(
      `INSERT INTO config_patches (id, tenant_id, cluster_id, name, weight, origin, content)
       SELECT $1, tenant_id, id, 'env', 100, 'tenant', 'machine: {env: {A: b}}' FROM clusters WHERE id = $2`,
      [newId(), id],
    );
    await world.operate(id, 'update');
    const succeeded = `SELECT count(*)::int AS n FROM operations WHERE cluster_id = $1 AND kind = 'update' AND state = 'Succeeded'`;
    await eventually(
      'the update is done',
      async () => (await world.sql.query<{ n: number }>(succeeded, [id])).rows[0]?.n === 1,
      LIMIT_MS,
    );
    const after = await boots();
    expect(after.filter((boot) => before.includes(boot))).toEqual([]);
    expect((await reboots()).map(({ rebooting }) => rebooting)).toEqual([1, 1, 1]);
    const rejected = await world.sql.query(
      `SELECT 1 FROM events WHERE cluster_id = $1 AND reason = 'ConfigRejected'`,
      [id],
    );
    expect(rejected.rowCount).toBe(0);
    await replacesOnRequest(id);
    await endsByForce(id);
  },
  3 * LIMIT_MS,
);
