import { GIB } from '../../../../test/fakes/proxmox/cluster';
import type { FakeProxmox } from '../../../../test/fakes/proxmox/fake-proxmox';
import { aRequest, NEVER, ProviderBench } from '../../../../test/fakes/proxmox/provider-bench';

const LIMITS = {
  PROXMOX_WORKER_DISK_RATE: '100',
  PROXMOX_WORKER_DISK_IOPS: '2000',
  PROXMOX_WORKER_NETWORK_RATE: '50',
};
const DISK_LIMITS = ',mbps_rd=100,mbps_wr=100,iops_rd=2000,iops_wr=2000';
const WITH_DATA = { shape: { ...aRequest().shape, dataDiskBytes: GIB } };

let bench: ProviderBench;
let fake: FakeProxmox;

beforeEach(async () => {
  bench = await ProviderBench.start();
  fake = bench.fake;
});
afterEach(() => fake.close());

async function audit(settings: Record<string, string>): Promise<string | undefined> {
  const provider = bench.newProvider(settings);
  await provider.list(NEVER);
  return provider.problem;
}

it("a new worker has the limits and the workers' storage, and a control plane has neither but a CPU weight", async () => {
  fake.addStorage('tenants');
  bench.provider = bench.newProvider({ ...LIMITS, PROXMOX_WORKER_STORAGE: 'tenants' });
  const worker = (await bench.create(WITH_DATA)).vm.config;
  const controlPlane = (await bench.create({ controlPlane: true })).vm.config;
  const limited = expect.stringMatching(`^tenants:.*${DISK_LIMITS}`);
  expect(worker).toMatchObject({
    scsi0: limited,
    virtio0: limited,
    ide2: expect.stringMatching(/^tenants:/),
  });
  expect([worker['net0']?.endsWith(',rate=50'), worker['cpuunits']]).toEqual([true, undefined]);
  expect(JSON.stringify(controlPlane)).not.toMatch(/tenants|mbps|iops|rate=/);
  expect(controlPlane['cpuunits']).toBe('1000');
  expect(await bench.changesOf(() => bench.provider.list(NEVER))).toEqual([]);
});

it("a worker goes only to a host that has the workers' storage, whose room is the one reported", async () => {
  fake.addStorage('tenants');
  ['pve1', 'pve2'].forEach((name) => fake.host(name).inactiveStorages.add('tenants'));
  bench.provider = bench.newProvider({ PROXMOX_WORKER_STORAGE: 'tenants' });
  expect((await bench.create({ peerFailureDomains: ['pve3'] })).vm.host).toBe('pve3');
  expect((await bench.provider.capacity(NEVER))[2]?.storage).toMatchObject({
    id: expect.stringMatching(/:tenants$/),
    promised: 20 * GIB,
  });
});

it('a running worker gets new limits, keeps them without a setting, and loses them with 0, all without a restart', async () => {
  const { vm } = await bench.create(WITH_DATA);
  const before = { ...vm.config };
  vm.config['scsi0'] = `${before['scsi0']},mbps=5`;
  expect(await audit(LIMITS)).toBeUndefined();
  expect(vm.config).toEqual({
    ...before,
    scsi0: `${before['scsi0']}${DISK_LIMITS}`,
    virtio0: `${before['virtio0']}${DISK_LIMITS}`,
    net0: `${before['net0']},rate=50`,
  });
  expect(await bench.changesOf(() => audit({}))).toEqual([]);
  await audit(Object.fromEntries(Object.keys(LIMITS).map((key) => [key, '0'])));
  expect([vm.config, vm.starts]).toEqual([before, 1]);
});

it.each([
  [undefined, '1000'],
  ['300', '300'],
])('a running control plane with the CPU weight %s gets %s', async (before, after) => {
  const { vm } = await bench.create({ controlPlane: true });
  delete vm.config['cpuunits'];
  Object.assign(vm.config, before && { cpuunits: before });
  expect([await audit({}), vm.config['cpuunits'], vm.starts]).toEqual([undefined, after, 1]);
});

it('a disk that moves while its limit is written stays on its new storage, and gets the limit next time', async () => {
  const { vm } = await bench.create();
  fake.addStorage('archive', { isHidden: true });
  let hasRead = false;
  fake.beforeCall = ({ route, given }) => {
    if (hasRead && vm.config['scsi0']?.startsWith('local-lvm') === true) {
      fake.moveDisk(vm, 'scsi0', 'archive');
    }
    hasRead ||= route.endsWith('/config') && given['current'] === undefined;
  };
  expect(await audit(LIMITS)).toContain('cannot set the limits of VM 8000');
  expect([await audit(LIMITS), vm.config['scsi0']]).toEqual([
    undefined,
    expect.stringMatching(`^archive:.*${DISK_LIMITS}`),
  ]);
});

it("an operator's pending change of a drive is kept, and the limit that waits with it is named and not written again", async () => {
  const { vm } = await bench.create();
  vm.pending = { scsi0: `${vm.config['scsi0']},cache=writeback` };
  expect(await audit(LIMITS)).toContain('the limits of VM 8000 on');
  expect(vm.pending['scsi0']).toContain(`,cache=writeback${DISK_LIMITS}`);
  expect(await bench.changesOf(() => audit(LIMITS))).toEqual([]);
});

it('the memory reserve of each host is neither reported as available nor given to a machine', async () => {
  bench.provider = bench.newProvider({ PROXMOX_MEMORY_RESERVE: '100%,pve2=58GiB' });
  expect((await bench.provider.capacity(NEVER)).map(({ memory }) => memory?.available)).toEqual([
    0,
    6 * GIB,
    0,
  ]);
  expect((await bench.create()).vm.host).toBe('pve2');
  await expect(bench.create()).rejects.toThrow('pve2 has 2.0 GiB of 4.0 GiB of memory');
});
