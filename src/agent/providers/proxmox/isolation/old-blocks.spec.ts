import type { FakeProxmox } from '../../../../../test/fakes/proxmox/fake-proxmox';
import { NEVER, ProviderBench } from '../../../../../test/fakes/proxmox/provider-bench';

const THICK = { type: 'lvm', vgname: 'san' };
const SAFE = { ...THICK, saferemove: 1 };

let bench: ProviderBench;
let fake: FakeProxmox;

beforeEach(async () => {
  bench = await ProviderBench.start();
  fake = bench.fake;
  fake.addStorage('second');
});
afterEach(() => fake.close());

async function audit(settings: Record<string, string> = {}): Promise<[boolean, boolean, string | undefined]> {
  bench.provider = bench.newProvider(settings);
  await bench.provider.list(NEVER);
  return [bench.provider.isolatesClusters, bench.provider.partlyIsolatesClusters, bench.provider.problem];
}

const ISOLATED = [true, false, undefined];
const partial = (text: string): unknown[] => [false, true, expect.stringContaining(text)];

it.each(['lvmthin', 'zfspool', 'rbd', 'dir', 'nfs'])('a storage of type %s is no gap', async (type) => {
  fake.storageSettings.set('local-lvm', { type });
  expect(await audit()).toEqual(ISOLATED);
});

it('thick LVM leaves partial isolation, under which a repair is created, until it has saferemove', async () => {
  fake.storageSettings.set('local-lvm', THICK);
  expect(await audit()).toEqual(
    partial('`pvesm set local-lvm --saferemove 1`, and wipe the blocks that were freed earlier'),
  );
  expect((await bench.create({ isRepair: true })).vm.isRunning).toBe(true);
  fake.storageSettings.set('local-lvm', SAFE);
  expect(await audit()).toEqual(ISOLATED);
});

it.each([
  ['lvm', 'pvesm set local-lvm'],
  ['drbd', 'name it in PROXMOX_ZEROED_STORAGES'],
])(
  'a storage of type %s is a gap until it, and not another one, is declared to zero its blocks',
  async (type, fix) => {
    fake.storageSettings.set('local-lvm', { type });
    expect(await audit({ PROXMOX_ZEROED_STORAGES: 'second' })).toEqual(partial(fix));
    expect(await audit({ PROXMOX_ZEROED_STORAGES: 'second,local-lvm' })).toEqual(ISOLATED);
  },
);

it.each(['local-lvm', 'second'])('with a storage for workers, thick LVM on %s is a gap', async (name) => {
  fake.storageSettings.set(name, THICK);
  expect(await audit({ PROXMOX_WORKER_STORAGE: 'second' })).toEqual(partial(`pvesm set ${name} `));
});

it("a control planes' storage that the token cannot see is a gap", async () => {
  fake.addStorage('local-lvm', { isHidden: true });
  expect(await audit({ PROXMOX_WORKER_STORAGE: 'second' })).toEqual(partial('needs Datastore.Audit'));
});

it.each([
  ['san', partial('pvesm set second ')],
  ['other', ISOLATED],
])(
  'beside a safe storage in the group san, an unsafe one in the group %s counts only if that is the same',
  async (vgname, expected) => {
    fake.storageSettings.set('local-lvm', SAFE).set('second', { type: 'lvm', vgname });
    expect(await audit()).toEqual(expected);
  },
);

it('a storage is named beside a gap in the network', async () => {
  fake.storageSettings.set('local-lvm', THICK);
  fake.firewallOptions = {};
  expect(await audit()).toEqual([
    false,
    false,
    expect.stringMatching(/firewall is off; the storage local-lvm/),
  ]);
});

describe("while Proxmox zeroes a deleted machine's disks", () => {
  beforeEach(() => fake.storageSettings.set('local-lvm', SAFE));

  it('its removal is complete, and its ID is used again only afterwards, on any host', async () => {
    const { request, vm } = await bench.create();
    await bench.deprovision(request);
    expect([await bench.power('state', request), fake.zeroing.size]).toEqual(['absent', 2]);
    const next = await bench.create({ peerFailureDomains: [vm.host] });
    await bench.deprovision(next.request);
    expect([next.vm.vmid, fake.vms.size]).toEqual([8001, 0]);
    fake.finishZeroing();
    expect((await bench.create()).vm.vmid).toBe(8000);
  });

  it('an ID whose task has not yet logged its volume is skipped for its lock', async () => {
    await bench.deprovision((await bench.create()).request);
    fake.zeroing.forEach(({ task }) => task.log.splice(0));
    expect((await bench.create()).vm.vmid).toBe(8001);
  });

  it('a request for the last ID says what it waits for', async () => {
    bench.provider = bench.newProvider({ PROXMOX_ADDRESSES: '198.51.100.200-198.51.100.200/24' });
    await bench.deprovision((await bench.create()).request);
    await expect(bench.create()).rejects.toThrow('wait until Proxmox has zeroed');
  });

  it('another of its disks that could not be freed is recorded once the zeroing has ended', async () => {
    const { request, vm } = await bench.create();
    fake.moveDisk(vm, 'scsi0', 'archive');
    fake.finishZeroing();
    fake.host(vm.host).inactiveStorages.add('archive');
    let attempts = 0;
    fake.beforeCall = ({ route }) => {
      attempts += route === 'POST /nodes/{node}/qemu' ? 1 : 0;
      if (attempts === 3) {
        fake.finishZeroing();
      }
    };
    await bench.deprovision(request);
    expect([attempts, (await audit())[2]]).toEqual([
      3,
      expect.stringContaining('left the volumes archive:vm-8000-disk-0;'),
    ]);
  });

  it("someone else's disk is recorded at once", async () => {
    const { request, vm } = await bench.create();
    vm.config['scsi1'] = 'second:vm-8000-disk-0';
    await bench.deprovision(request);
    expect([fake.zeroing.size, (await audit())[2]]).toEqual([
      2,
      expect.stringContaining('left the volumes second:vm-8000-disk-0;'),
    ]);
  });
});
