import { GIB } from '../../../../test/fakes/proxmox/cluster';
import type { FakeProxmox } from '../../../../test/fakes/proxmox/fake-proxmox';
import { aRequest, NEVER, ProviderBench } from '../../../../test/fakes/proxmox/provider-bench';
import type { DomainCapacity } from '../../sdk/infra-provider';

let bench: ProviderBench;
let fake: FakeProxmox;
const { shape } = aRequest();

beforeEach(async () => {
  bench = await ProviderBench.start();
  fake = bench.fake;
});
afterEach(() => fake.close());

const measure = (): Promise<readonly DomainCapacity[]> => bench.newProvider().capacity(NEVER);

it('takes exactly as many machines as its report has memory for', async () => {
  fake.hosts.forEach((host) => (host.memoryBytes = shape.memoryBytes * 1.5));
  const count = async (): Promise<number[]> =>
    (await measure()).map(({ memory }) => Math.floor((memory?.available ?? 0) / shape.memoryBytes));
  expect(await count()).toEqual([1, 1, 1]);
  for (let made = 0; made < 3; made += 1) {
    await bench.create();
  }
  expect(await count()).toEqual([0, 0, 0]);
  await expect(bench.create()).rejects.toMatchObject({ code: 'CAPACITY_DEPLETED' });
});

it("counts a machine's processors and disk on its host, and its address on all", async () => {
  const { vm } = await bench.create();
  const hosts = await measure();
  const { totalDiskBytes, freeDiskBytes } = fake.host(vm.host);
  expect(hosts.find(({ name }) => name === vm.host)).toMatchObject({
    cpus: { promised: shape.cpus, machineLimit: 16 },
    storage: { total: totalDiskBytes, machineLimit: freeDiskBytes, exemptsRepairs: true },
  });
  expect(hosts.map(({ storage }) => Math.floor((storage?.promised ?? 0) / GIB)).sort()).toEqual([
    0,
    0,
    shape.diskBytes / GIB,
  ]);
  expect(hosts.map(({ addresses }) => addresses?.promised)).toEqual([1, 1, 1]);
  expect(new Set(hosts.map(({ addresses }) => addresses?.id)).size).toBe(1);
});

it.each([
  ['local', 3],
  ['shared', 1],
])('a %s storage has %i IDs on three hosts', async (kind, count) => {
  if (kind === 'shared') {
    [...fake.storages]
      .filter(([, content]) => content !== 'iso')
      .forEach(([name]) => fake.sharedStorages.add(name));
  }
  expect(new Set((await measure()).map(({ storage }) => storage?.id)).size).toBe(count);
});

it('gives a host the same ID for two sites of one Proxmox, and another for its namesake in a second one', async () => {
  const other = await ProviderBench.start();
  try {
    const providers = [
      bench.newProvider(),
      bench.newProvider({ AGENT_SITE: 'workers' }),
      other.newProvider(),
    ];
    const [own, shared, foreign] = await Promise.all(
      providers.map(async (one) => (await one.capacity(NEVER))[0]?.memory?.id),
    );
    expect([own === shared, own === foreign]).toEqual([true, false]);
  } finally {
    await other.fake.close();
  }
});

it('names why an offline host, and one without its storage, take no machine', async () => {
  fake.host('pve3').isOnline = false;
  [...fake.storages.keys()].forEach((name) => fake.host('pve2').inactiveStorages.add(name));
  expect((await measure()).map(({ problem }) => problem)).toEqual([
    undefined,
    expect.stringContaining('has no usable storage'),
    'is offline',
  ]);
});
