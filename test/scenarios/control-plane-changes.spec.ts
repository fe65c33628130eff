/** Tests resizing a running control plane, and replacing its machines, one etcd membership change at a time. */
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

/** Waits until the cluster is idle with `replicas` machines, each of which reports exactly those as members. */
async function settled(id: string, replicas: number): Promise<string[]> {
  const check = async (): Promise<string[] | false> => {
    const machines = await world.machines(id);
    const members = await world.members(id);
    const agree = members.every((list) => list.join() === machines.join());
    return (await world.state(id)) === 'Ready' && machines.length === replicas && agree && machines;
  };
  try {
    return await eventually(`${replicas} machines, all of them members`, check, LIMIT_MS);
  } catch (error) {
    throw new Error(`${String(error)}: ${await world.explain(id)}`);
  }
}

const operationsOf = async (id: string): Promise<string[]> => {
  const { rows } = await world.sql.query<{ state: string }>(
    `SELECT state FROM operations WHERE cluster_id = $1 ORDER BY created_at`,
    [id],
  );
  return rows.map((r) => r.state);
};

test(
  'a control plane scales from one machine to three and back, one change at a time',
  async () => {
    const id = await world.create('resized', 's', 1);
    const [first] = await settled(id, 1);
    await world.resize(id, 'm', 3);
    const three = await settled(id, 3);
    expect(three).toContain(first);
    await world.resize(id, 's', 1);
    await settled(id, 1);
    expect(await world.disruptions(id)).toEqual(['ApplyConfig', 'ApplyConfig', 'LeaveEtcd', 'LeaveEtcd']);
    expect(await world.overlaps(id)).toBe(0);
    // A machine is drained while it still runs etcd and an API server, and is wiped only after it has left etcd.
    for (const name of three.filter((machine) => machine !== first)) {
      const order = ['DrainNode', 'LeaveEtcd', 'RecordLeft', 'ResetMachine', 'OpenGate'];
      await eventually(`${name} is handed over`, async () =>
        (await world.stepsOn(name)).includes('OpenGate'),
      );
      expect((await world.stepsOn(name)).filter((type) => order.includes(type))).toEqual(order);
    }
    await eventually('the requests of the others are gone', async () => {
      const { rows } = await world.sql.query(`SELECT 1 FROM machine_requests WHERE cluster_id = $1`, [id]);
      return rows.length === 1;
    });
    await eventually('every operation is done', async () =>
      (await operationsOf(id)).every((state) => state === 'Succeeded'),
    );
    expect(world.cloud.list('lab')).toHaveLength(1);
  },
  3 * LIMIT_MS,
);

test(
  'a machine that its provider lost is replaced',
  async () => {
    const id = await world.create('bereaved', 'm', 3);
    const before = await settled(id, 3);
    const lost = before[1] ?? '';
    await world.lose(id, lost);
    await eventually('it is noticed', async () => (await world.state(id)) !== 'Ready');
    const after = await settled(id, 3);
    expect(after).not.toContain(lost);
    expect(after.filter((name) => before.includes(name))).toHaveLength(2);
    expect(await world.disruptions(id)).toEqual(['Remediate', 'RemoveMember', 'ApplyConfig']);
    const history = async (): Promise<unknown[]> =>
      (
        await world.sql.query(
          'SELECT hostname, reason, attempt, outcome FROM remediations WHERE cluster_id = $1',
          [id],
        )
      ).rows;
    await eventually('the history is closed', async () =>
      JSON.stringify(await history()).includes('Replaced'),
    );
    expect(await history()).toEqual([
      { hostname: lost, reason: 'MachineGone', attempt: 1, outcome: 'Replaced' },
    ]);
    const { rows } = await world.sql.query<{ reason: string }>(
      `SELECT reason FROM events WHERE cluster_id = $1 AND message LIKE $2`,
      [id, `${lost}%`],
    );
    expect(rows.map((r) => r.reason)).toEqual(
      expect.arrayContaining(['Remediating', 'RemovingMember', 'RemediationReplaced']),
    );
  },
  3 * LIMIT_MS,
);

test(
  'machines whose Nodes were deleted register again and are not replaced',
  async () => {
    const id = await world.create('unregistered', 'm', 3);
    const machines = await settled(id, 3);
    const { store } = world.cloud.memberOf(machines[0] ?? '');
    const missing = async (): Promise<string[]> => {
      const { items } = await store.list('/registry/nodes/');
      return machines.filter((name) => !items.some(({ key }) => key.endsWith(`/${name}`)));
    };
    await Promise.all(machines.map((name) => store.delete(`/registry/nodes/${name}`)));
    expect(await missing()).toEqual(machines);
    // An idle cluster is reconciled only rarely.
    await world.sql.query(
      `UPDATE machines SET facts_at = facts_at - interval '1 minute' WHERE cluster_id = $1`,
      [id],
    );
    await world.hint(id);
    await eventually('all Nodes are back', async () => (await missing()).length === 0, LIMIT_MS);
    expect(await settled(id, 3)).toEqual(machines);
    expect(await world.disruptions(id)).toEqual([]);
  },
  2 * LIMIT_MS,
);

test(
  'a size change replaces the machines one at a time',
  async () => {
    const id = await world.create('reshaped', 'm', 3);
    const before = await settled(id, 3);
    await world.resize(id, 'l', 3);
    await eventually('it begins', async () => (await world.state(id)) === 'Scaling', LIMIT_MS);
    const after = await settled(id, 3);
    expect(after.filter((name) => before.includes(name))).toEqual([]);
    const one = ['ApplyConfig', 'LeaveEtcd'];
    expect(await world.disruptions(id)).toEqual([...one, ...one, ...one]);
    expect(await world.overlaps(id)).toBe(0);
  },
  4 * LIMIT_MS,
);

test.each([
  ['xs', 1],
  ['m', 3],
])(
  'a control plane of size %s moves to another provider after a backup, one member at a time',
  async (size, replicas) => {
    const id = await world.create(`moved-${size}`, size, replicas, 3600);
    const before = await settled(id, replicas);
    const providerId = await world.move(id);
    const column = async (query: string): Promise<unknown[]> =>
      (await world.sql.query({ text: query, values: [id], rowMode: 'array' })).rows.flat();
    await eventually('the move is done', async () => (await world.moveState(id)).state === 'done', LIMIT_MS);
    expect((await settled(id, replicas)).filter((name) => before.includes(name))).toEqual([]);
    expect(await column('SELECT DISTINCT provider_id FROM machine_requests WHERE cluster_id = $1')).toEqual([
      providerId,
    ]);
    expect(await world.disruptions(id)).toEqual(before.flatMap(() => ['ApplyConfig', 'LeaveEtcd']));
    expect(await world.overlaps(id)).toBe(0);
    expect(await world.backups(id)).not.toEqual([]);
  },
  4 * LIMIT_MS,
);
