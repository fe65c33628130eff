/** The quick test of a pool change, with two workers. pool-changes.spec.ts has the others. */
import { eventually, sh } from './support/autoscaling-fixture';
import { extremesOf, inPool, pool, startWeb, sync, workers } from './support/pool-fixture';

startWeb(2);

test('a change of class replaces both machines, and keeps two Nodes and two pods with at most three machines', async () => {
  const old = (await workers()).map(({ ref }) => ref);
  expect(old).toHaveLength(2);

  const { nodes, pods, machines } = await extremesOf(async () => {
    await sync(pool('web', 'large', 2));
    await eventually('only two new machines are left', async () => {
      expect((await workers()).map(({ ref }) => old.includes(ref))).toEqual([false, false]);
    });
  });

  expect({ nodes, machines }).toEqual({ nodes: 2, machines: 3 });
  expect(pods).toBeGreaterThanOrEqual(2);
  await eventually('only their Nodes are left', async () => {
    expect((await inPool('web')).sort()).toEqual((await workers()).map(({ hostname }) => hostname).sort());
  });
  expect(await sh('kubectl get nodes -o jsonpath={..capacity.cpu}')).toBe('4 4');
});
