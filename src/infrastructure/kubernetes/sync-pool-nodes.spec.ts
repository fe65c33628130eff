import type { PoolNode } from '../../domain/planner/model/autoscaling-view';
import { UnexpectedStatus } from './kubernetes-response';
import { syncPoolNodes } from './sync-pool-nodes';

const DISABLED = 'cluster-autoscaler.kubernetes.io/scale-down-disabled';
const OURS = 'quorate.dev/scale-down-disabled';

const node = (name: string, providerID?: string, annotations = {}, taints: object[] = []): object => ({
  metadata: { name, annotations },
  spec: { providerID, taints },
});

async function sync(items: object[], nodes: PoolNode[]) {
  const patches: Record<string, object> = {};
  const api = {
    get: async () => JSON.stringify({ metadata: {}, items }),
    patch: async (name: string, body: object) => void (patches[name] = body),
  };
  return { patches, ...(await syncPoolNodes(api, { nodes, pools: {}, taintKeys: [] })) };
}

const scaled = (...names: string[]): PoolNode[] =>
  names.map((name) => ({
    name,
    pool: 'pool',
    providerId: `quorate://${name}`,
    isProtected: name === 'locked',
  }));

test("sets missing IDs, and never removes a tenant's own protection", async () => {
  const items = [
    node('new'),
    node('fixed'),
    node('locked', 'quorate://locked'),
    node('unlocked', 'quorate://unlocked', { [DISABLED]: 'true', [OURS]: 'true' }),
    node('pinned', 'quorate://pinned', { [DISABLED]: 'true' }),
  ];
  const { patches } = await sync(items, scaled('new', 'locked', 'unlocked', 'pinned'));
  expect(Object.keys(patches)).toEqual(['new', 'locked', 'unlocked']);
  expect(patches).toMatchObject({
    new: { spec: { providerID: 'quorate://new' } },
    locked: { metadata: { annotations: { [DISABLED]: 'true', [OURS]: 'true' } } },
    unlocked: { metadata: { annotations: { [DISABLED]: null, [OURS]: null } } },
  });
});

test('a taint is written with its record, and is not written again after an agent has removed it', async () => {
  const taint = { key: 'node.cilium.io/agent-not-ready', value: 'true', effect: 'NoExecute' };
  const patches: { metadata: { annotations: object }; spec: object }[] = [];
  const wanted = {
    nodes: [{ name: 'a', pool: 'web' }],
    pools: { web: { labels: {}, taints: [taint] } },
    taintKeys: [],
  };
  const update = (annotations: object) =>
    syncPoolNodes(
      {
        get: async () => JSON.stringify({ metadata: {}, items: [node('a', undefined, annotations)] }),
        patch: async (_name, body) => void patches.push(body as (typeof patches)[0]),
      },
      wanted,
    );
  await update({ 'quorate.dev/owned-taints': '' });
  await update(patches[0]!.metadata.annotations);
  expect(patches.map(({ spec }) => spec)).toEqual([{ taints: [taint] }]);
});

test('a Node that awaits its cloud controller gets no ID', async () => {
  const taint = { key: 'node.cloudprovider.kubernetes.io/uninitialized', effect: 'NoSchedule' };
  expect(await sync([node('a', undefined, {}, [taint])], scaled('a'))).toEqual({
    patches: {},
    foreignIds: {},
    conflicts: [],
    awaitsIds: true,
  });
});

test("a foreign ID is reported, unless it is another Node's too or looks like ours", async () => {
  const items = [
    node('a', 'hcloud://1'),
    node('b', 'hcloud://2'),
    node('c', 'hcloud://2'),
    node('d', 'quorate://a'),
  ];
  expect(await sync(items, scaled('a', 'b', 'c', 'd'))).toEqual({
    patches: {},
    foreignIds: { a: 'hcloud://1' },
    conflicts: ['b', 'c', 'd'],
  });
});

test.each([
  [409, 'other words', 4],
  [403, 'a webhook got HTTP 409', 1],
])(
  'a patch that fails with the status %d and the message "%s" has %d attempts',
  async (status, message, attempts) => {
    const error = Object.assign(new UnexpectedStatus({ status, body: '' }), { message });
    const api = {
      get: async () => JSON.stringify({ ...node('new'), items: [node('new')] }),
      patch: jest.fn(() => Promise.reject(error)),
    };
    await expect(syncPoolNodes(api, { nodes: scaled('new'), pools: {}, taintKeys: [] })).rejects.toBe(error);
    expect(api.patch).toHaveBeenCalledTimes(attempts);
  },
);
