import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';

jest.setTimeout(2 * LIMIT_MS);

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
});
afterAll(() => world.stop());

test("a worker's full disk raises an event, disrupts nothing, and raises another once it has space", async () => {
  const id = await world.create('shop', 's', 1);
  await eventually('Ready', async () => (await world.operation(id, 'create')) === 'Succeeded', LIMIT_MS);
  await world.addWorker(id, 'web');
  await world.hint(id);
  const { ref } = await eventually(
    'the worker',
    () => world.cloud.list().find((one) => one.ref.includes('web')),
    LIMIT_MS,
  );
  const raised = (reason: string): Promise<string> =>
    eventually(
      reason,
      async () => {
        await world.hint(id);
        return (await world.events(id, reason))[0];
      },
      LIMIT_MS,
    );
  const before = await world.disruptions(id);

  await world.cloud.setFault(ref, { kind: 'full-disk' });
  expect(await raised('WorkerDiskFull')).toMatch(/\/var of \S*web\S* fell below 15%/);
  await eventually('Ready', async () => (await world.state(id)) === 'Ready', LIMIT_MS);
  await world.cloud.setFault(ref, { kind: 'none' });
  await raised('WorkerDisksRecovered');
  expect(await world.disruptions(id)).toEqual(before);
});
