import { ApiError, GIB } from '../../../../test/fakes/proxmox/cluster';
import type { FakeProxmox } from '../../../../test/fakes/proxmox/fake-proxmox';
import { aRequest, NEVER, ProviderBench } from '../../../../test/fakes/proxmox/provider-bench';
import { HANG_UP } from '../../../../test/fakes/proxmox/route';

let bench: ProviderBench;
let fake: FakeProxmox;

beforeEach(async () => {
  bench = await ProviderBench.start();
  fake = bench.fake;
});
afterEach(() => fake.close());

const through = (...hosts: string[]): ReturnType<ProviderBench['newProvider']> =>
  bench.newProvider({ PROXMOX_URL: hosts.map((host) => fake.urlOf(host)).join(',') });
const ON_PVE3 = { peerFailureDomains: ['pve1', 'pve2'] };

describe('a host that is behind the cluster', () => {
  it.each([
    ['hung', 'pve3 has VM 8000, which the host that answers the API does not list'],
    ['unstarted', 'pve2 has no quorum'],
  ] as const)(
    'with a %s Corosync, it calls no newer machine absent, and another host answers',
    async (how, text) => {
      fake.setCorosync('pve2', how);
      const { request, vm } = await bench.create(ON_PVE3);
      await expect(bench.power('state', request, through('pve2'))).rejects.toThrow(text);
      await expect(bench.deprovision(request, through('pve2'))).rejects.toThrow(text);
      await expect(through('pve2').list(NEVER)).rejects.toThrow(text);
      expect([vm.isRunning, await bench.power('state', request, through('pve2', 'pve1'))]).toEqual([
        true,
        'running',
      ]);
    },
  );

  it('a host that drops every request hands over to the next URL', async () => {
    bench.useHttps();
    fake.host('pve1').isOnline = false;
    expect(await through('pve1', 'pve2').list(NEVER)).toEqual([]);
  });
});

describe('the join ISO for a host to which uploads are passed on too slowly', () => {
  beforeEach(() => bench.useHttps());
  beforeEach(() => void (fake.host('pve3').hasSlowSsh = true));

  it("goes to that host's own URL", async () => {
    expect(await bench.provision(aRequest(ON_PVE3), through('pve1', 'pve3'))).toMatchObject({
      failureDomain: 'pve3',
    });
  });

  it('fails with the call and the fix if that host has no URL', async () => {
    await expect(bench.provision(aRequest(ON_PVE3), through('pve1'))).rejects.toThrow(
      /POST \/nodes\/pve3\/storage\/quorate-iso\/upload failed: .*add the URL of pve3 to PROXMOX_URL/,
    );
  });
});

describe('storage', () => {
  it("a thin storage counts machines, kept disks and other guests' disks against the ratio", async () => {
    fake.hosts.forEach((host) =>
      Object.assign(host, { totalDiskBytes: 45 * GIB, bridges: host.name === 'pve1' ? ['vmbr0'] : [] }),
    );
    fake.addForeignVm(100, 'pve1').config['virtio0'] = 'local-lvm:vm-100-disk-0,size=30G';
    const kept = await bench.create({ shape: { cpus: 2, memoryBytes: GIB, diskBytes: 30 * GIB } });
    await bench.deprovision({ ...kept.request, keepDiskSeconds: 3600 });
    await bench.create();
    await expect(bench.create()).rejects.toMatchObject({
      code: 'CAPACITY_DEPLETED',
      message: expect.stringContaining('pve1 has promised 80.0 GiB of the 45.0 GiB on local-lvm'),
    });
    await bench.provision(aRequest(), bench.newProvider({ PROXMOX_DISK_OVERCOMMIT: '2.5' }));
  });

  it("an earlier VM's data disk is named and left alone, although its system disk is gone", async () => {
    const left = 'local-lvm:vm-8000-disk-1';
    fake.hosts.forEach(({ volumes }) => volumes.add(left));
    const { vm } = await bench.create({ shape: { ...aRequest().shape, dataDiskBytes: GIB } });
    await bench.provider.list(NEVER);
    expect([vm.vmid, fake.hosts.every(({ volumes }) => volumes.has(left))]).toEqual([8001, true]);
    expect(bench.provider.problem).toContain(`left the volumes ${left};`);
  });

  it('a storage that fails during a destruction leaves a record of both volumes, which never expires', async () => {
    const { request, vm } = await bench.create();
    fake.beforeCall = ({ route }) => {
      if (route === 'DELETE /nodes/{node}/qemu/{vmid}') {
        fake.host(vm.host).inactiveStorages.add('local-lvm');
      }
    };
    await bench.deprovision(request);
    await bench.provider.removeExpiredDisks(NEVER);
    expect([await bench.power('state', request), await bench.provider.list(NEVER)]).toEqual(['absent', []]);
    expect(bench.provider.problem).toBe(
      `a deleted machine left the volumes ${[...fake.host(vm.host).volumes].join(' ')}; to delete them, run \`qm destroy 8000 --destroy-unreferenced-disks 1\` on ${vm.host}`,
    );
  });

  it('a VM that an I/O error has paused still counts as running, and its storage is suspected', async () => {
    const { request, vm } = await bench.create();
    vm.halt = 'io-error';
    await bench.provider.list(NEVER);
    expect(bench.provider.problem).toContain(
      'paused after an I/O error, so check that its storage is not full',
    );
    expect(await bench.power('state', request)).toBe('running');
  });
});

it("a start whose cause is only in the task's log is reported as capacity, in those words", async () => {
  fake.taskFailures.set('qmstart', 'kvm: Cannot allocate memory\nstart failed: QEMU exited with code 1');
  await expect(bench.create()).rejects.toMatchObject({
    code: 'CAPACITY_DEPLETED',
    message: expect.stringContaining('QEMU exited with code 1 (kvm: Cannot allocate memory)'),
  });
});

it('a task that Proxmox gives up before it has begun is started again in the same attempt', async () => {
  bench.useHttps();
  const refused = new Set<string>();
  fake.beforeCall = ({ route }) => {
    if (route.endsWith('/status/start') && !refused.has(route)) {
      refused.add(route);
      throw new Error('got no worker upid - start worker failed');
    }
  };
  expect([(await bench.create()).vm.isRunning, refused.size]).toEqual([true, 1]);
});

describe('a call that Proxmox drops without an answer', () => {
  beforeEach(() => bench.useHttps());

  function dropFirst(dropped: string): void {
    fake.beforeCall = ({ route }) => {
      if (route === dropped) {
        fake.beforeCall = () => undefined;
        throw new ApiError(HANG_UP, 'the connection is closed');
      }
    };
  }

  it('is repeated in the same attempt if it is a read', async () => {
    dropFirst('GET /nodes/{node}/tasks/{upid}/status');
    expect((await bench.create()).vm.isRunning).toBe(true);
    const polls = fake.calls.filter(({ route }) => route.includes('/tasks/'));
    expect([polls[0]?.data, polls[1]?.given]).toEqual([undefined, polls[0]?.given]);
  });

  it('fails the attempt if it is a change', async () => {
    dropFirst('POST /nodes/{node}/qemu');
    await expect(bench.create()).rejects.toThrow(/POST \/nodes\/\w+\/qemu failed: .*hang up/);
  });
});

it('a stop that times out on the lock file after a power cycle is repeated in the same attempt', async () => {
  const { request } = await bench.create();
  fake.taskFailures.set('qmstop', "can't lock file '/var/lock/qemu-server/lock-8000.conf' - got timeout");
  await bench.deprovision(request);
  expect([fake.vms.size, fake.taskFailures.size]).toEqual([0, 0]);
});

it('a chosen processor model is given to new VMs', async () => {
  await bench.provision(aRequest(), bench.newProvider({ PROXMOX_CPU_TYPE: 'x86-64-v3' }));
  expect(fake.vms.get(8000)?.config['cpu']).toBe('x86-64-v3');
});

it.each([
  ['8.3', undefined],
  ['8.4', '1'],
  ['9.0', '1'],
])(
  "on %s, a VM has agent=%s, shuts down without the extension, and knows its bridge's MTU",
  async (release, agent) => {
    fake.release = release;
    fake.bridgeSettings.set('vmbr0', { mtu: 1450 });
    const { vm } = await bench.create();
    await fake.shutDown(vm);
    expect([vm.config['agent'], vm.isRunning, fake.guestMtu(vm)]).toEqual([agent, false, 1450]);
  },
);
