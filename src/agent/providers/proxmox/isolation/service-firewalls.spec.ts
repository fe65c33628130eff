import type { FakeVm } from '../../../../../test/fakes/proxmox/cluster';
import { passes } from '../../../../../test/fakes/proxmox/filter-packet';
import { NEVER, ProviderBench } from '../../../../../test/fakes/proxmox/provider-bench';

const ADDRESS = '198.51.100.100';
const SETTINGS = {
  PROXMOX_SERVICE_CIDRS: '198.51.100.0/24',
  PROXMOX_SERVICE_ADDRESSES: `${ADDRESS}-198.51.100.109`,
};

let bench: ProviderBench;
let own: FakeVm;
let other: FakeVm;

const assign = (clusterId?: string, address = ADDRESS): Promise<void> =>
  bench.provider.serviceAddresses!.assign(clusterId === undefined ? [] : [{ address, clusterId }], NEVER);
const list = (): Promise<unknown> => bench.provider.serviceAddresses!.list(NEVER);
const announces = (vm: FakeVm, source = ADDRESS): boolean =>
  passes(vm, { direction: 'out', proto: 'arp', source, dest: source });
const connects = (vm: FakeVm): boolean =>
  passes(vm, { direction: 'out', proto: 'tcp', source: ADDRESS, dest: '198.51.100.201', dport: 30080 });

beforeEach(async () => {
  // These workers are from before the range.
  bench = await ProviderBench.start();
  own = (await bench.create()).vm;
  other = (await bench.create({ clusterId: 'other' })).vm;
  bench.provider = bench.newProvider(SETTINGS);
});
afterEach(() => bench.fake.close());

it('while an address moves between clusters, at most one may announce it, and neither may connect from it', async () => {
  const seen = new Set<string>();
  bench.fake.beforeCall = () =>
    void seen.add([announces(own), announces(other), connects(own) || connects(other)].join());
  await assign('other');
  await assign('shop');
  await assign();
  expect([...seen]).toEqual(['false,false,false', 'false,true,false', 'true,false,false']);
  expect(await list()).toEqual([]);
});

it('an address that cannot leave one cluster does not reach another', async () => {
  await assign('other');
  delete other.pool;
  await expect(assign('shop')).rejects.toThrow('is not in the pool');
  expect([announces(own), await list()]).toEqual([false, [{ address: ADDRESS, clusterId: 'other' }]]);
});

it.each([[SETTINGS], [{ PROXMOX_SERVICE_CIDRS: SETTINGS.PROXMOX_SERVICE_CIDRS }]])(
  'a restarted agent with %j and no answer from Quorate changes nothing',
  async (settings) => {
    await assign('shop');
    await bench.provider.list(NEVER);
    const restarted = bench.newProvider(settings);
    expect(await bench.changesOf(() => restarted.list(NEVER))).toEqual([]);
    expect([announces(own), restarted.isolatesClusters]).toEqual([true, true]);
  },
);

it('a repeated assignment changes nothing, but reaches a new worker and no control plane', async () => {
  await assign('shop');
  expect(await bench.changesOf(() => assign('shop'))).toEqual([]);
  const added = [(await bench.create()).vm, (await bench.create({ controlPlane: true })).vm];
  await assign('shop');
  expect([own, ...added].map((vm) => announces(vm))).toEqual([true, true, false]);
});

it('a new VM does not keep the addresses in the firewall that an earlier VM with its ID left', async () => {
  await assign('shop');
  let isInherited = false;
  bench.fake.beforeCall = () => {
    const fresh = bench.fake.vms.get(8002);
    if (fresh !== undefined && !isInherited) {
      isInherited = true;
      own.firewall.sets.forEach((set, name) => fresh.firewall.sets.set(name, [...set]));
    }
  };
  await bench.create({ clusterId: 'third' });
  expect([isInherited, announces(bench.boots.at(-1)!.vm)]).toEqual([true, false]);
});

it('while a host is offline, a new worker gets the address and no release is confirmed', async () => {
  await assign('shop');
  bench.fake.host(other.host).isOnline = false;
  const { vm } = await bench.create();
  await assign('shop');
  expect(announces(vm)).toBe(true);
  await expect(list()).rejects.toThrow('no release is confirmed while VM 8001 is on the offline host');
});

it('an outdated guard fails the assignment with the fix', async () => {
  bench.fake.host(own.host).guard = 'outdated';
  await expect(assign('shop')).rejects.toThrow(/has other addresses for VM 8000; install it again/);
});

it.each(['198.51.100.1', '198.51.100.11', '198.51.100.201', '203.0.113.9'])(
  'the address %s of the gateway, a host, a machine or another subnet is given to no worker',
  async (address) => {
    await expect(assign('shop', address)).rejects.toThrow('is no free address');
    expect(announces(own, address)).toBe(false);
  },
);

it("a range that contains a host's address is not reported", async () => {
  bench.provider = bench.newProvider({
    ...SETTINGS,
    PROXMOX_SERVICE_ADDRESSES: '198.51.100.10-198.51.100.11',
  });
  await expect(list()).rejects.toThrow('contains 198.51.100.11, which a host or a VM has');
});
