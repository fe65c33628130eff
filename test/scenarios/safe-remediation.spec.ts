/** A live one-machine control plane keeps its machine, whatever a single signal says. */
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
let id: string;
let machine: string;
jest.setTimeout(2 * LIMIT_MS);

beforeAll(async () => {
  world = await ClusterFixture.start();
  id = await world.create('alive', 'xs', 1, 3600);
  await eventually('it is backed up', async () => (await world.backups(id)).length > 0, LIMIT_MS);
  await settles();
  [machine = ''] = await world.machines(id);
});
afterAll(() => world.stop());

async function settles(): Promise<void> {
  await world.operate(id, 'update');
  await eventually('it settles', async () => (await world.operation(id, 'update')) === 'Succeeded', LIMIT_MS);
}

const explains = (text: string) =>
  eventually(
    text,
    async () => {
      await world.hint(id);
      return (await world.explain(id)).includes(text);
    },
    LIMIT_MS,
  );

/** Makes the fault twenty minutes old, once it has been seen. */
async function hang(): Promise<void> {
  await world.cloud.setFault(machine, { kind: 'hang' });
  await world.operate(id, 'update');
  await eventually(
    'its outage is recorded',
    async () => {
      await world.hint(id);
      const recorded = await world.sql.query(
        `SELECT FROM machines WHERE history #> '{outages,machine}' IS NOT NULL`,
      );
      return recorded.rowCount === 1;
    },
    LIMIT_MS,
  );
  await world.restartWorker(async () => {
    await world.sql.query(
      `UPDATE machines SET history = jsonb_set(history, '{outages,machine,since}', to_jsonb(now() - interval '20 minutes'))
         || jsonb_build_object('unhealthySince', now() - interval '20 minutes')`,
    );
  });
}

test('a reachable machine is not replaced when the inventory omits it', async () => {
  await world.sql.query('UPDATE machines SET gone_at = now()');
  await settles();
  await world.backUp(id);
  expect(await world.disruptions(id)).toEqual([]);
});

test('an unlisted machine with a hung Talos API is not replaced while its Kubernetes API responds', async () => {
  await hang();
  await explains('its Kubernetes API still responds');
  expect(await world.disruptions(id)).toEqual([]);
  await world.cloud.setFault(machine, { kind: 'none' });
  await settles();
});

test('a rebuild is cancelled when the machine returns before its provider removes it', async () => {
  // A provider that denies a machine which answers is not believed, so it first lists the machine again.
  await world.sql.query('UPDATE machines SET gone_at = NULL');
  // It then wrongly reports the machine absent, and is slow to act.
  world.reportsAbsent = true;
  world.destroys = false;
  await world.cloud.setFault(machine, { kind: 'unreachable' });
  await explains('to remove the machine before the rebuild');
  await eventually('the replacement exists', async () => world.cloud.list().length === 2);

  await world.cloud.setFault(machine, { kind: 'none' });
  await eventually(
    'it is cancelled',
    async () => (await world.events(id, 'RebuildCancelled')).length > 0,
    LIMIT_MS,
  );
  world.destroys = true;
  await settles();

  await eventually('the replacement is removed', async () => world.cloud.list().length === 1, LIMIT_MS);
  expect(world.cloud.list().map(({ ref }) => ref)).toEqual([machine]);
  expect(
    (await world.events(id, 'ConfigApplied')).filter((text) => text.includes('installing')),
  ).toHaveLength(1);
  expect(await world.disruptions(id)).toEqual(['Remediate']);
});

test("an operator's restore is withdrawn if the cluster serves once its backup is verified", async () => {
  world.reportsAbsent = false;
  // The restore becomes an operator's when it begins, as if the cluster had been down until then.
  await world.sql.query(`
    CREATE FUNCTION by_operator() RETURNS trigger LANGUAGE plpgsql
    AS $$ BEGIN NEW.restore = NEW.restore || '{"onlyIfDown": true}'; RETURN NEW; END $$;
    CREATE TRIGGER by_operator BEFORE UPDATE ON clusters FOR EACH ROW
    WHEN (NEW.restore ? 'begunAt') EXECUTE FUNCTION by_operator()`);
  const backup = await world.backUp(id);
  await world.cloud.memberOf(machine).store.put('/later', 'after the backup');
  await world.restore(id, backup);
  await eventually('it ends', async () => (await world.operation(id, 'restore')) === 'Failed', LIMIT_MS);
  await settles();

  expect(await world.events(id, 'RestoreWithdrawn')).toEqual([expect.stringContaining('responds again')]);
  expect(await world.stepsOn(machine)).not.toContain('ResetMachine');
  expect(await world.cloud.memberOf(machine).store.get('/later')).toBeDefined();
  await world.backUp(id);
});

test('a cluster that is deleted during a brief silence is backed up before its machine is wiped', async () => {
  await world.sql.query('UPDATE machines SET gone_at = NULL');
  await world.sql.query(`UPDATE machine_requests SET power_state = 'running'`);
  await world.cloud.setFault(machine, { kind: 'unreachable' });
  await world.delete(id);
  await explains('waiting for an etcd member to back up');

  await world.cloud.setFault(machine, { kind: 'none' });
  await world.hint(id);
  await eventually('it is deleted', async () => (await world.state(id)) === undefined, LIMIT_MS);
  expect((await world.backups(id))[0]).toMatchObject({ reason: 'deletion' });
  expect(await world.events(id, 'BackupSkipped')).toEqual([]);
});
