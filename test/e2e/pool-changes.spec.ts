/** Pools change and heal under a workload, with real Kubernetes servers and simulated machines. */
import { AutoscalerClient } from './support/autoscaler-client';
import { eventually, installation, instances, named, nodes, sh, target } from './support/autoscaling-fixture';
import { count, extremesOf, inPool, names, pool, startWeb, sync, workers } from './support/pool-fixture';

startWeb(3);

const setBudget = (minAvailable: number): Promise<string> =>
  sh(`kubectl patch pdb web --type=merge -p '{"spec":{"minAvailable":${minAvailable}}}'`);

/** Kills the server once the first old Node is cordoned or gone, and waits until only three new ones are left. */
async function rollAcrossKill(pools: string, name: string): Promise<void> {
  const old = await names('quorate.dev/pool');
  await sync(pools, '');
  await eventually('an old Node leaves', async () => {
    expect(await sh(`kubectl get nodes ${old.join(' ')} 2>&1 || true`)).toMatch(
      /SchedulingDisabled|NotFound/,
    );
  });
  await installation.killAndAwaitRestart('server');
  await eventually('only new workers are left', async () => {
    expect((await inPool(name)).filter((node) => !old.includes(node))).toHaveLength(3);
    expect([(await names('quorate.dev/pool')).length, (await workers()).length]).toEqual([3, 3]);
  });
}

test('--no-destroy refuses a change of class', async () => {
  await expect(sync(pool('web', 'large'), '--no-destroy')).rejects.toThrow('wiped and replaced');
});

test('a change of class keeps three Nodes and two pods, with at most four machines, across a kill', async () => {
  const {
    nodes: fewestNodes,
    pods,
    machines,
  } = await extremesOf(() => rollAcrossKill(pool('web', 'large'), 'web'));
  expect([fewestNodes, machines]).toEqual([3, 4]);
  expect(pods).toBeGreaterThanOrEqual(2);
  expect(await sh('kubectl get nodes -o jsonpath={..capacity.cpu}')).toBe('4 4 4');
});

test('a swap of pools keeps three Nodes and two pods across a kill', async () => {
  const { nodes: fewestNodes, pods } = await extremesOf(() => rollAcrossKill(pool('v2', 'small'), 'v2'));
  expect(fewestNodes).toBe(3);
  expect(pods).toBeGreaterThanOrEqual(2);
});

test('a budget that allows no eviction holds a roll past drainTimeout, and the roll ends once it is relaxed', async () => {
  await eventually('three pods are ready', async () => expect((await count()).pods).toBe(3));
  await setBudget(3);
  const { pods } = await extremesOf(async () => {
    await sh('quorate cluster pool set shop v2 --class large --yes');
    await eventually('the roll is listed as stuck', async () => {
      expect(JSON.stringify((await installation.api('/tenants/demo/stuck')).body)).toMatch(
        /its replacement waits.*default\/web/,
      );
    });
  });
  expect(pods).toBe(3);
  await setBudget(2);
  await eventually('the roll ends', async () =>
    expect(await sh('kubectl get nodes -o jsonpath={..capacity.cpu}')).toBe('4 4 4'),
  );
});

test('labels and taints are added, changed and removed without a reboot, and those set by hand stay', async () => {
  const ROLE = 'node-role.kubernetes.io/worker';
  const set = (flags: string): Promise<string> =>
    sh(`quorate cluster pool set shop v2 ${flags} --yes --wait`);
  const [name = ''] = await inPool('v2');
  const state = async (): Promise<object> => {
    const [{ metadata, spec }] = (await nodes(`kubernetes.io/hostname=${name}`)) as [
      Awaited<ReturnType<typeof nodes>>[number],
    ];
    const { [ROLE]: role, tier, mine } = metadata.labels as Record<string, string>;
    return { role, tier, mine, taints: spec.taints };
  };
  const configs = () =>
    installation.sql('SELECT config_hash, config_applied_at FROM machines WHERE gone_at IS NULL ORDER BY id');
  await eventually('the last old machine is gone', async () => expect(await workers()).toHaveLength(3));
  await sh(`kubectl label node ${name} mine=yes; kubectl taint node ${name} mine:PreferNoSchedule`);
  const mine = { key: 'mine', effect: 'PreferNoSchedule' };
  const before = await configs();

  await set(`--label ${ROLE}= --label tier=a --taint batch=a:PreferNoSchedule`);
  expect(await state()).toEqual({
    role: '',
    tier: 'a',
    mine: 'yes',
    taints: [mine, { key: 'batch', value: 'a', effect: 'PreferNoSchedule' }],
  });
  await set('--label tier=b --taint batch:NoSchedule');
  expect(await state()).toEqual({
    role: '',
    tier: 'b',
    mine: 'yes',
    taints: [mine, { key: 'batch', effect: 'NoSchedule' }],
  });
  await set(`--label ${ROLE}-,tier- --taint batch-`);
  expect(await state()).toEqual({ mine: 'yes', taints: [mine] });
  expect(await configs()).toEqual(
    expect.arrayContaining(before.filter((row) => Object.values(row).every(Boolean))),
  );
});

test('a scale-down removes the cordoned worker, or the one that is named', async () => {
  await sh('kubectl delete pdb web');
  const [oldest = '', middle = '', newest] = (
    await sh('kubectl get nodes --sort-by=.metadata.creationTimestamp -o jsonpath={..metadata.name}')
  ).split(' ');
  await sh(`kubectl cordon ${oldest}; sleep 6; quorate cluster pool scale shop v2 2 --yes --wait`);
  expect((await inPool('v2')).sort()).toEqual([middle, newest].sort());
  await sh(`quorate cluster pool scale shop v2 1 --remove ${middle} --yes --wait`);
  expect(await inPool('v2')).toEqual([newest]);
});

test('both workers are destroyed: the tenant is told once, and they come back unless repair is off', async () => {
  const events = async (): Promise<string[]> =>
    (await sh('quorate events --cluster shop --limit 500 -o json'))
      .match(/Workers(Lost|Recovered)/g)
      ?.sort() ?? [];
  await sync(pool('v2', 'large', 2, 'repair: { enabled: false }'));
  const lost = await inPool('v2');
  for (const { ref } of await workers()) {
    await installation.simulator('DELETE', `/machines/${encodeURIComponent(ref)}`);
  }
  await eventually('their replacement is refused', async () => {
    expect(
      JSON.stringify((await installation.api('/tenants/demo/stuck')).body).match(/RepairOff/g),
    ).toHaveLength(2);
  });
  expect(await sh('quorate cluster list')).toMatch(/Available,Blocked .* 0\/2 \(lost\)/);
  expect([await workers(), await events()]).toEqual([[], ['WorkersLost']]);

  await sh('quorate cluster pool set shop v2 --repair on --yes');
  await eventually('they are back', async () =>
    expect(await events()).toEqual(['WorkersLost', 'WorkersRecovered']),
  );
  await eventually('only new Nodes are left', async () => {
    expect((await inPool('v2')).map((name) => lost.includes(name))).toEqual([false, false]);
  });
});

test("an autoscaled pool with our provider ID and a cloud controller's shrinks", async () => {
  const TAINT = 'node.cloudprovider.kubernetes.io/uninitialized';
  await sh('kubectl delete pdb web --ignore-not-found');
  await sync(`---
kind: Workers
name: batch
machineClass: { name: small, autoscale: { min: 0, max: 3 } }
nodeTaints: { batch: NoSchedule }
patches: [{ name: cloud, inline: { machine: { kubelet: { extraConfig: { registerWithTaints: [{ key: ${TAINT}, effect: NoSchedule }] } } } } }]
`);
  const autoscaler = await AutoscalerClient.of(installation, 'shop');
  // The pool replaces another, so it starts with one worker.
  expect(await target(autoscaler)).toBe(1);
  await autoscaler.call('NodeGroupIncreaseSize', { id: 'batch', delta: 1 });
  await eventually('two Nodes have joined', async () => expect(await inPool('batch')).toHaveLength(2));
  const [first = '', second = ''] = await inPool('batch');
  await sh(
    `kubectl patch node ${first} -p '{"spec":{"providerID":"hcloud://7"}}'; kubectl taint node ${first} ${second} ${TAINT}-`,
  );
  await eventually('the instances have the IDs of their Nodes', async () => {
    const running = (await instances(autoscaler)).filter(
      ({ status }) => status.instanceState === 'instanceRunning',
    );
    const ids = (await nodes('quorate.dev/pool=batch')).map(({ spec }) => spec.providerID).sort();
    expect([ids, running.map(({ id }) => id).sort()]).toEqual([
      ['hcloud://7', expect.stringMatching(/^quorate:/)],
      ids,
    ]);
  });
  await autoscaler.call('NodeGroupDeleteNodes', {
    id: 'batch',
    nodes: (await nodes('quorate.dev/pool=batch')).map(named),
  });
  expect(await target(autoscaler)).toBe(0);
  await eventually('the machines are gone', async () => expect(await workers()).toEqual([]));
});
