/** The provider takes and destroys only what is its own. */
import { GIB, type FakeVm } from '../../../../test/fakes/proxmox/cluster';
import type { FakeProxmox } from '../../../../test/fakes/proxmox/fake-proxmox';
import { passes } from '../../../../test/fakes/proxmox/filter-packet';
import { InProcessConnections } from '../../../../test/fakes/proxmox/in-process-connections';
import { aRequest, NEVER, ProviderBench } from '../../../../test/fakes/proxmox/provider-bench';
import { findWarnings } from '../../add-proxmox/find-warnings';
import { ProxmoxApi } from './proxmox-api';

let bench: ProviderBench;
let fake: FakeProxmox;

beforeEach(async () => {
  bench = await ProviderBench.start();
  fake = bench.fake;
});
afterEach(() => fake.close());

describe('addresses', () => {
  const HELD = '198.51.100.201';
  const ASSIGNED = [{ address: HELD, clusterId: 'shop' }];
  const GROWN = {
    PROXMOX_SERVICE_ADDRESSES: '198.51.100.150-198.51.100.155',
    PROXMOX_SERVICE_CIDRS: '0.0.0.0/0',
  };
  const nextAddress = async (provider = bench.provider): Promise<string | undefined> =>
    (await bench.provision(aRequest({ clusterId: 'other' }), provider)).addresses[0];
  const warnings = (): Promise<string[]> => {
    const options = fake.options();
    return findWarnings(new ProxmoxApi(options, new InProcessConnections(fake, options), NEVER), options);
  };

  it.each<[string, Partial<FakeVm>]>([
    ["a VM's first device", { config: { ipconfig0: 'ip=198.51.100.200/24' } }],
    [
      "a stopped VM's second device",
      { isRunning: false, config: { ipconfig1: 'gw=198.51.100.1,ip=198.51.100.200/24' } },
    ],
    ['a container', { isContainer: true, config: { net0: 'name=eth0,bridge=vmbr0,ip=198.51.100.200/24' } }],
  ])(
    'the address of %s outside the pool is named by the setup, and is neither free nor given away',
    async (_, guest) => {
      Object.assign(fake.addForeignVm(100), guest);
      expect((await bench.provider.capacity(NEVER))[0]?.addresses?.available).toBe(9);
      expect(await nextAddress()).toBe('198.51.100.201');
      expect((await warnings()).filter((one) => one.startsWith('--addresses'))).toEqual([
        '--addresses contains 198.51.100.200, which VM 100 has. No new machine gets it.',
      ]);
    },
  );

  describe("when the machines' range grows over a cluster's service address", () => {
    let worker: FakeVm;

    beforeEach(async () => {
      bench.provider = bench.newProvider({
        ...GROWN,
        PROXMOX_ADDRESSES: '198.51.100.200-198.51.100.200/24',
        PROXMOX_SERVICE_ADDRESSES: `${HELD}-198.51.100.205`,
      });
      worker = (await bench.create()).vm;
      await bench.provider.serviceAddresses!.assign(ASSIGNED, NEVER);
      bench.provider = bench.newProvider(GROWN);
    });

    it('the setup names it, its worker keeps it, and a machine gets it only after its release', async () => {
      expect(await warnings()).toContainEqual(
        expect.stringContaining(`${HELD}, which the cluster of VM 8000 holds`),
      );
      await bench.provider.list(NEVER);
      await bench.provider.serviceAddresses!.assign(ASSIGNED, NEVER);
      expect(await nextAddress()).toBe('198.51.100.202');
      expect(passes(worker, { direction: 'out', proto: 'arp', source: HELD, dest: HELD })).toBe(true);
      expect(await bench.provider.serviceAddresses!.list(NEVER)).toEqual(ASSIGNED);
      await bench.provider.serviceAddresses!.assign([], NEVER);
      expect(await nextAddress()).toBe(HELD);
    });

    it("the control planes' agent skips it too, also while the worker's host is offline", async () => {
      fake.host(worker.host).isOnline = false;
      expect(await nextAddress(bench.newProvider({}, { site: 'platform' }))).toBe('198.51.100.202');
    });

    it('it is skipped although its cluster has lost its only worker', async () => {
      await bench.provider.serviceAddresses!.assign(ASSIGNED, NEVER);
      await fake.destroy(worker);
      expect([await nextAddress(), await nextAddress()]).toEqual(['198.51.100.200', '198.51.100.202']);
    });
  });

  it("the control planes' agent skips a service address that no worker has, if the request names it", async () => {
    const request = aRequest({ controlPlane: true, reservedAddresses: ['198.51.100.200'] });
    expect((await bench.provision(request)).addresses).toEqual(['198.51.100.201']);
  });

  it('a running machine keeps its address when the range moves', async () => {
    const { request, vm } = await bench.create();
    const moved = bench.newProvider({ PROXMOX_ADDRESSES: '198.51.100.199-198.51.100.209/24' });
    expect((await bench.provision(request, moved)).addresses).toEqual(['198.51.100.200']);
    expect([await nextAddress(moved), vm.starts]).toEqual(['198.51.100.201', 1]);
  });
});

describe('two providers with their own pools and IDs that create machines at once', () => {
  async function race(PROXMOX_ADDRESSES: string): Promise<string[]> {
    fake.pools.add('other');
    fake.acl.set('/pool/other', fake.privileges('/pool/quorate'));
    const settings = { PROXMOX_POOL: 'other', PROXMOX_FIRST_VM_ID: '9000', PROXMOX_ADDRESSES };
    const providers = [bench.provider, bench.newProvider(settings, { site: 'other' })];
    const outcomes = providers.map((provider) =>
      bench.provision(aRequest(), provider).then(
        ({ addresses }) => addresses.join(),
        (error: unknown) => (error as { code: string }).code,
      ),
    );
    return Promise.all(outcomes);
  }

  it.each([
    ['memory', { memoryBytes: 6 * GIB }],
    ['disk space', { totalDiskBytes: 15 * GIB }],
  ])("get one machine from a host's last %s", async (_, room) => {
    fake.hosts.forEach((host) => Object.assign(host, room, host.name === 'pve1' ? {} : { bridges: [] }));
    expect(await race('198.51.100.220-198.51.100.229/24')).toEqual(['198.51.100.200', 'CAPACITY_DEPLETED']);
    expect([...fake.vms.keys()]).toEqual([8000]);
  });

  it('get two addresses from ranges that overlap', async () => {
    expect(await race('198.51.100.200-198.51.100.209/24')).toEqual(['198.51.100.200', '198.51.100.201']);
  });
});

describe('disks', () => {
  const ADDED = 'local-lvm:vm-8000-disk-5';
  const WITH_DATA = { shape: { ...aRequest().shape, dataDiskBytes: GIB } };
  const volumes = (): string[] => fake.hosts.flatMap((host) => [...host.volumes]);
  const problem = async (): Promise<string | undefined> => {
    await bench.provider.list(NEVER);
    return bench.provider.problem;
  };

  function attach(vm: FakeVm, key: string, section: 'config' | 'pending' = 'config'): void {
    fake.host(vm.host).volumes.add(ADDED);
    vm[section] = { ...vm[section], [key]: key.startsWith('unused') ? ADDED : `${ADDED},size=100G` };
  }

  /** Leaves the VM as 0.6.0 created it. */
  function dropSerial({ config }: FakeVm): void {
    config['description'] = 'Managed by Quorate.';
    config['scsi0'] = config['scsi0']!.replace(/,serial=[^,]+/, '');
  }

  describe.each([
    ['a removal', {}],
    ['the expiry of kept disks', { keepDiskSeconds: 0 }],
  ])('after %s', (_, terms) => {
    it.each([
      ['scsi1', 'config'],
      ['virtio0', 'config'],
      ['unused0', 'config'],
      ['scsi1', 'pending'],
    ] as const)("only someone else's disk %s (%s) remains, and is named", async (key, section) => {
      const { request, vm } = await bench.create();
      attach(vm, key, section);
      await bench.deprovision({ ...request, ...terms });
      await bench.provider.removeExpiredDisks(NEVER);
      expect([volumes(), await bench.power('state', request)]).toEqual([[ADDED], 'absent']);
      expect(await problem()).toContain(`left the volumes ${ADDED}; to keep one, reassign it`);
      expect([vm.config['net0'], vm.config['onboot']]).toEqual([undefined, '0']);
    });

    it.each([
      ['a new VM', ',discard=on,iothread=1', false],
      ['a new VM', ',discard=on,iothread=1,serial=quorate-0123456789ab', false],
      ['a VM of 0.6.0', ',iothread=1', false],
      ['a VM of 0.6.0', ',discard=on,iothread=1', true],
    ])(
      'a disk that was swapped into scsi0 of %s with the options %s remains',
      async (age, options, keepsFirst) => {
        const { request, vm } = await bench.create();
        if (age === 'a VM of 0.6.0') {
          dropSerial(vm);
        }
        const first = 'local-lvm:vm-8000-disk-0';
        if (keepsFirst) {
          vm.config['unused0'] = first;
        } else {
          fake.free(vm, first);
        }
        attach(vm, 'scsi0');
        vm.config['scsi0'] = `${ADDED}${options},size=100G`;
        await bench.deprovision({ ...request, ...terms });
        await bench.provider.removeExpiredDisks(NEVER);
        expect([volumes(), await bench.power('state', request)]).toEqual([
          keepsFirst ? [first, ADDED] : [ADDED],
          'absent',
        ]);
        expect(await problem()).toContain(ADDED);
      },
    );

    it("the system disk of a VM of 0.6.0 is gone, also beside someone else's unused disk", async () => {
      const { request, vm } = await bench.create();
      dropSerial(vm);
      attach(vm, 'unused0');
      await bench.deprovision({ ...request, ...terms });
      await bench.provider.removeExpiredDisks(NEVER);
      expect(volumes()).toEqual([ADDED]);
    });

    it.each(['a new VM', 'a VM of 0.6.0'])(
      'disks of %s that were moved to a storage which the token cannot see are gone',
      async (age) => {
        const { request, vm } = await bench.create(WITH_DATA);
        if (age === 'a VM of 0.6.0') {
          dropSerial(vm);
        }
        fake.addStorage('archive', { isHidden: true });
        ['virtio0', 'scsi0'].forEach((key) => fake.moveDisk(vm, key, 'archive'));
        await bench.deprovision({ ...request, ...terms });
        await bench.provider.removeExpiredDisks(NEVER);
        expect([volumes(), fake.vms.size]).toEqual([[], 0]);
      },
    );
  });

  it("the ID of a record with someone else's disk goes to no machine, even if it is the last", async () => {
    bench.provider = bench.newProvider({ PROXMOX_ADDRESSES: '198.51.100.200-198.51.100.200/24' });
    const { request, vm } = await bench.create();
    attach(vm, 'scsi1');
    await bench.deprovision(request);
    await expect(bench.create()).rejects.toMatchObject({ code: 'CAPACITY_DEPLETED' });
    expect(volumes()).toEqual([ADDED]);
  });

  it('the source that an operator kept in a move remains, and the moved disk does not', async () => {
    const { request, vm } = await bench.create();
    fake.addStorage('second');
    fake.moveDisk(vm, 'scsi0', 'second', false);
    await bench.deprovision(request);
    expect(volumes()).toEqual(['local-lvm:vm-8000-disk-0']);
  });

  it("beside someone else's disk, an own disk that a snapshot holds is named too, and the removal completes", async () => {
    const { request, vm } = await bench.create();
    attach(vm, 'scsi1');
    vm.snapshotted = ['local-lvm:vm-8000-disk-0'];
    await bench.deprovision(request);
    expect(await problem()).toContain(`${ADDED} local-lvm:vm-8000-disk-0;`);
  });

  it("a file that was moved into the VM's directory remains, although its name has another VM's ID", async () => {
    const { request, vm } = await bench.create();
    const moved = 'files:8000/vm-100-disk-0.qcow2';
    fake.host(vm.host).volumes.add(moved);
    vm.config['scsi1'] = moved;
    await bench.deprovision(request);
    expect([volumes(), await problem()]).toEqual([[moved], expect.stringContaining(moved)]);
  });

  it.each([
    'local-lvm:vm-100-disk-0',
    'files:100/archive.qcow2',
    'files:8000/base-8000-disk-0.qcow2/100/vm-100-disk-0.qcow2',
  ])(
    "another VM's disk %s and a host's device, which Proxmox leaves alone, need no record",
    async (borrowed) => {
      const { request, vm } = await bench.create();
      fake.host(vm.host).volumes.add(borrowed);
      Object.assign(vm.config, { scsi1: borrowed, scsi2: '/dev/disk/by-path/pci-0000:00:17.0-ata-1' });
      await bench.deprovision(request);
      expect([volumes(), fake.vms.size]).toEqual([[borrowed], 0]);
    },
  );

  it.each([
    ['deleted', [], 0],
    ['left, if a third is unused', ['unused2'], 3],
  ])('the two disks that 0.6.0 kept are %s', async (_, keys, left) => {
    const { request, vm } = await bench.create(WITH_DATA);
    await bench.deprovision({ ...request, keepDiskSeconds: 0 });
    vm.config['description'] =
      "Quorate keeps this VM's unused disk (size=20G) and its data disk (size=1G) until then.";
    expect((await bench.provider.capacity(NEVER)).map(({ storage }) => storage?.promised)).toContain(
      21 * GIB,
    );
    keys.forEach((key) => attach(vm, key));
    await bench.provider.removeExpiredDisks(NEVER);
    expect(volumes()).toHaveLength(left);
  });

  it("an unrelated warning of LVM in a destruction's log leaves no record", async () => {
    const { request, vm } = await bench.create();
    fake.host(vm.host).lvmWarnings = ['WARNING: Not using device /dev/sdc for PV 3Hq1.'];
    await bench.deprovision(request);
    expect([fake.vms.size, await problem()]).toEqual([0, undefined]);
  });
});
