/** A pool of one worker changes in each way that needs a successor. The tests share one cluster and run in order. */
import { eventually, installation, nodes, sh, startShop } from './support/autoscaling-fixture';
import { count, extremesOf, inPool, pool, runWorkload, sync, workers } from './support/pool-fixture';

const TAINT = 'node.cilium.io/agent-not-ready';

startShop(pool('web', 'small', 1, `nodeTaints: { ${TAINT}: 'true:NoExecute' }\n`));

const taintedNodes = async (): Promise<string[]> =>
  (await nodes('quorate.dev/pool'))
    .filter(({ spec }) => JSON.stringify(spec.taints ?? []).includes(TAINT))
    .map(({ metadata }) => metadata.name);

async function onlyWorker(): Promise<string> {
  const all = await workers();
  expect(all).toHaveLength(1);
  return all[0]?.hostname ?? '';
}

test('a start-up taint that was removed from a Node stays removed when its pool grows', async () => {
  const first = await onlyWorker();
  expect(await taintedNodes()).toEqual([first]);
  await sh(`kubectl taint node ${first} ${TAINT}-\nquorate cluster pool scale shop web 2 --wait`);
  await eventually('both Nodes have their pool', async () => expect(await inPool('web')).toHaveLength(2));
  expect(await taintedNodes()).toEqual((await inPool('web')).filter((name) => name !== first));
  await sh('quorate cluster pool scale shop web 1 --yes --wait');
});

test('machine replace cordons a healthy worker only when its successor is Ready, also at a full quota', async () => {
  await sh('quorate offered-class set-quota small 1');
  const old = await onlyWorker();
  const extremes = await extremesOf(() =>
    sh(`quorate cluster machine replace shop ${old} --reason test --wait`),
  );
  expect(extremes).toMatchObject({ nodes: 1, machines: 2 });
  expect(await onlyWorker()).not.toBe(old);
});

test('at a full quota, a renamed pool with maxSurge: 0 loses its old worker and then gets the new one', async () => {
  const { machines } = await extremesOf(() => sync(pool('web-v2', 'small', 1, 'maxSurge: 0\n')));
  expect([machines, await onlyWorker()]).toEqual([1, expect.stringContaining('web-v2')]);
});

test('an old worker waits for the first one of a pool that autoscales from zero', async () => {
  const fromZero = pool('auto', 'small').replace('size: 3', 'autoscale: { min: 0, max: 1 }');
  expect((await extremesOf(() => sync(fromZero))).nodes).toBe(1);
  expect(await onlyWorker()).toContain('auto');
});

test('a Ready worker whose Talos API hangs is drained, and keeps to its budget', async () => {
  await runWorkload();
  await sh(`kubectl patch pdb web --type=merge -p '{"spec":{"minAvailable":3}}'`);
  const old = await onlyWorker();
  await installation.simulator('PUT', '/faults', { machine: (await workers())[0]?.ref, kind: 'hang' });
  await sync(pool('last', 'small', 1), '');
  await eventually('the budget holds the drain past its timeout', async () => {
    expect(await sh('quorate stuck -o json')).toMatch(/its replacement waits.*default\/web/);
  });
  expect((await count()).pods).toBe(3);
  await sh(`kubectl patch pdb web --type=merge -p '{"spec":{"minAvailable":2}}'`);
  await eventually('its pods have moved', async () => {
    expect(await sh('kubectl get pods -o jsonpath={..nodeName}')).not.toContain(old);
  });
});

test('a minor upgrade begins with a backup that has the old version', async () => {
  await sh('quorate cluster upgrade shop --talos v1.14.2 --yes');
  await eventually('the backup exists', async () => {
    expect((await installation.api('/tenants/demo/backups')).body).toMatchObject({
      items: expect.arrayContaining([
        expect.objectContaining({ reason: 'minor-upgrade', talosVersion: expect.stringContaining('1.13.9') }),
      ]),
    });
  });
});

test('a tenant deletes its own provider with the CLI', async () => {
  await sh('quorate provider delete simulated --tenant demo');
  expect(await sh('quorate provider list 2>&1')).not.toContain('simulated');
});
