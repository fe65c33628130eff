import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { GIB } from '../../../../test/fakes/proxmox/cluster';
import type { FakeProxmox } from '../../../../test/fakes/proxmox/fake-proxmox';
import { aRequest, JOIN_SECRET, NEVER, ProviderBench } from '../../../../test/fakes/proxmox/provider-bench';

const CREATE = 'POST /nodes/{node}/qemu';
let bench: ProviderBench;
let fake: FakeProxmox;

beforeEach(async () => {
  bench = await ProviderBench.start();
  fake = bench.fake;
});
afterEach(() => fake.close());

const failure = (code: string, text: string): object => ({ code, message: expect.stringContaining(text) });

describe('provisioning', () => {
  it('a machine boots the nocloud image with its join and address, and its installation leaves no ISO in the VM and no secret', async () => {
    bench.useHttps();
    const request = aRequest();
    const machine = await bench.provision(request);
    const vm = fake.vms.get(8000)!;
    expect(machine).toEqual({
      machineRef: `proxmox.lab.${request.id}`,
      machineId: request.id,
      requestId: request.id,
      addresses: ['198.51.100.200'],
      failureDomain: vm.host,
      linked: true,
    });
    const [{ files, ...image }] = bench.boots as [(typeof bench.boots)[0]];
    expect(image).toMatchObject({
      platform: 'nocloud',
      talosVersion: '1.13.9',
      schematicId: request.schematicId,
    });
    expect(files['user-data']).toBe(request.join?.configDocuments);
    expect(JSON.parse(files['network-config']!).ethernets.eth0).toEqual({
      match: { macaddress: /virtio=([^,]+)/.exec(vm.config['net0']!)![1] },
      addresses: ['198.51.100.200/24'],
      gateway4: '198.51.100.1',
      nameservers: { addresses: ['198.51.100.1'] },
    });
    expect(vm).toMatchObject({ pool: 'quorate', isRunning: true, config: { cores: '2', memory: '4096' } });
    expect(vm.config).toMatchObject({
      ide0: 'none,media=cdrom',
      ide2: 'local-lvm:vm-8000-cloudinit,media=cdrom',
    });
    expect(bench.secrets).toEqual([]);
    expect(JSON.stringify(fake.calls)).not.toContain(JOIN_SECRET);
    expect(await bench.provider.list(NEVER)).toEqual([machine]);
  });

  it('a repeated request for a finished machine changes nothing', async () => {
    const { request } = await bench.create();
    expect(await bench.changesOf(() => bench.provision(request, bench.newProvider()))).toEqual([]);
  });

  it('a request without a join fails and names LINK_URL', async () => {
    const { join: _, ...request } = aRequest();
    await expect(bench.provision(request)).rejects.toMatchObject(failure('INVALID_CONFIG', 'LINK_URL'));
  });

  it('a Talos version without an image fails as IMAGE_UNAVAILABLE and creates no VM', async () => {
    await expect(bench.create({ talosVersion: '0.0.0' })).rejects.toMatchObject(
      failure('IMAGE_UNAVAILABLE', 'v0.0.0'),
    );
    expect(fake.vms.size).toBe(0);
  });

  it.each(['download', 'qmcreate', 'imgcopy', 'qmconfig', 'qmstart', 'imgdel'])(
    'a failed %s task fails the attempt with its reason, and the next one finishes the machine',
    async (type) => {
      const request = aRequest();
      fake.taskFailures.set(type, 'I/O error');
      await expect(bench.provision(request)).rejects.toMatchObject({
        retryable: true,
        message: expect.stringContaining('I/O error'),
      });
      await bench.provision(request);
      expect([...fake.vms.values()]).toMatchObject([{ isRunning: true, starts: 1 }]);
      expect(bench.secrets).toEqual([]);
    },
  );

  it('a machine that does not join is stopped and loses its join ISO, and the next attempt boots it again', async () => {
    const request = aRequest();
    bench.canJoin = false;
    await expect(bench.provision(request, bench.newProvider({}, { bootLimitMs: 20 }))).rejects.toThrow(
      'did not join',
    );
    expect([bench.secrets, bench.vmsOf(request)[0]?.isRunning]).toEqual([[], false]);
    bench.canJoin = true;
    await bench.provision(request);
    expect([...fake.vms.values()]).toMatchObject([{ isRunning: true, starts: 2 }]);
  });

  it('a machine that joined in an earlier boot keeps its ISOs until it has had time to read them', async () => {
    const request = aRequest();
    fake.beforeCall = ({ given }) => {
      if (given['ide2']?.endsWith('cloudinit')) {
        fake.taskFailures.set('qmconfig', 'busy');
      }
    };
    await expect(bench.provision(request)).rejects.toThrow('busy');
    const vm = fake.vms.get(8000)!;
    await fake.stop(vm);
    const uptimesAtEjection: number[] = [];
    fake.beforeCall = ({ route, given }) => {
      vm.uptimeSeconds += route.endsWith('/status/current') ? 20 : 0;
      uptimesAtEjection.push(...(given['ide2']?.endsWith('cloudinit') ? [vm.uptimeSeconds] : []));
    };
    await bench.provision(request);
    expect(uptimesAtEjection).toEqual([180]);
  });

  it('another VM that takes the chosen ID first is untouched, and the machine gets the next ID and address', async () => {
    fake.beforeCall = ({ route }) => {
      if (route === CREATE && fake.vms.size === 0) {
        fake.addForeignVm(8000);
      }
    };
    const { vm } = await bench.create();
    expect(vm).toMatchObject({ vmid: 8001, config: { ipconfig0: 'ip=198.51.100.201/24,gw=198.51.100.1' } });
    expect(fake.vms.get(8000)).toMatchObject({
      isRunning: true,
      config: { name: 'mail' },
      firewall: { rules: [] },
    });
  });

  it('two sites that create machines at once get distinct addresses and separate inventories', async () => {
    const providers = [bench.provider, bench.newProvider({}, { site: 'workers' })];
    const machines = await Promise.all(providers.map((provider) => bench.provision(aRequest(), provider)));
    expect(machines.flatMap(({ addresses }) => addresses).sort()).toEqual([
      '198.51.100.200',
      '198.51.100.201',
    ]);
    expect(await Promise.all(providers.map((one) => one.list(NEVER)))).toEqual(machines.map((one) => [one]));
  });

  it("a previous lease holder's delayed creation under another ID leaves one VM", async () => {
    const request = aRequest();
    fake.beforeCall = ({ route, given: { smbios1 = '' } }) => {
      if (route === CREATE) {
        const config = { smbios1, net0: 'firewall=1', ipconfig0: 'ip=198.51.100.205/24' };
        fake.addVm(8005, 'pve1', config).pool = 'quorate';
      }
    };
    await bench.provision(request);
    expect([...fake.vms.keys()]).toEqual([8005]);
  });
});

describe('until the server reports the installation', () => {
  const DRIVES = { ide0: 'none,media=cdrom', ide2: 'local-lvm:vm-8000-cloudinit,media=cdrom' };
  async function create(): ReturnType<ProviderBench['create']> {
    const request = aRequest();
    await bench.join(request);
    return { request, vm: bench.vmsOf(request)[0]! };
  }

  it('a machine can boot and join again, and then loses both ISOs without a restart', async () => {
    const { request, vm } = await create();
    await bench.provider.removeExpiredDisks(NEVER);
    await bench.power('cycle', request);
    expect(bench.boots.map(({ files }) => files['user-data'])).toEqual(
      Array(2).fill(request.join?.configDocuments),
    );
    expect(await bench.provider.list(NEVER)).toMatchObject([{ awaitsInstallation: true }]);
    await bench.finish(request);
    expect([vm.config, vm.starts, bench.secrets]).toMatchObject([DRIVES, 2, []]);
    expect((await bench.provider.list(NEVER)).map((one) => one.awaitsInstallation)).toEqual([undefined]);
    expect(await bench.changesOf(() => bench.finish(request))).toEqual([]);
  });

  it('a rejoin boots the same VM and disk with only the fresh secret', async () => {
    const { request, vm } = await create();
    const { scsi0 } = vm.config;
    expect(await bench.rejoin(request, 'fresh')).toMatchObject({ awaitsInstallation: true });
    expect(bench.boots.at(-1)?.files['user-data']).toContain('fresh');
    expect([...fake.vms.values()]).toMatchObject([{ isRunning: true, starts: 2, config: { scsi0 } }]);
    expect(bench.secrets).toHaveLength(1);
  });

  it.each([
    [23, 1, 'quorate-join'],
    [24, 0, 'cloudinit'],
  ])(
    'after %i hours, the sweep leaves %i secrets, and the machine can still boot and rejoin',
    async (hours, secrets, drive) => {
      const { request, vm } = await create();
      for (const iso of fake.host(vm.host).isos.values()) {
        iso.ctime = Date.now() / 1000 - hours * 3600;
      }
      await bench.provider.removeExpiredDisks(NEVER);
      expect([bench.secrets.length, vm.starts]).toEqual([secrets, 1]);
      expect(vm.config).toMatchObject({
        ide0: expect.stringContaining('talos-'),
        ide2: expect.stringContaining(drive),
      });
      await bench.rejoin(request, 'fresh');
      await bench.finish(request);
      expect([vm.config, bench.secrets]).toMatchObject([DRIVES, []]);
    },
  );

  it('a rejoin of a deleted machine creates no VM', async () => {
    const { request } = await create();
    await bench.deprovision(request);
    await expect(bench.rejoin(request, 'fresh')).rejects.toThrow('was deleted');
    expect(fake.vms.size).toBe(0);
  });

  it("the audit repairs a machine's firewall", async () => {
    const { vm } = await create();
    vm.firewall.options['enable'] = '0';
    await bench.provider.list(NEVER);
    expect(vm.firewall.options['enable']).toBe('1');
  });
});

describe('placement', () => {
  it('three concurrent control-plane requests get three hosts, and no warning', async () => {
    const made = await Promise.all([0, 0, 0].map((ordinal) => bench.create({ controlPlane: true, ordinal })));
    expect(made.map(({ vm }) => vm.host).sort()).toEqual(['pve1', 'pve2', 'pve3']);
    await bench.provider.list(NEVER);
    expect(bench.provider.problem).toBeUndefined();
  });

  it('a migration that puts two of three members on one host updates the inventory and warns', async () => {
    const [a, b] = await Promise.all(
      [0, 1, 2].map((ordinal) => bench.create({ controlPlane: true, ordinal })),
    );
    fake.migrate(b!.vm, a!.vm.host);
    const listed = await bench.provider.list(NEVER);
    expect(listed.filter(({ failureDomain }) => failureDomain === a!.vm.host)).toHaveLength(2);
    expect(bench.provider.problem).toContain(`the host ${a!.vm.host} holds the etcd quorum of cluster shop`);
  });

  it('with one host offline and one without the bridge, a new machine goes to the third', async () => {
    fake.addForeignVm(8000, 'pve1');
    fake.host('pve1').isOnline = false;
    fake.host('pve2').bridges = [];
    expect((await bench.create({ peerFailureDomains: ['pve3'] })).vm.host).toBe('pve3');
  });

  it.each<[string, () => void, string]>([
    [
      'memory',
      () => fake.hosts.forEach(({ name }) => fake.addForeignVm(undefined, name, 56 * 1024)),
      'pve1 has 1.6 GiB of 4.0 GiB of memory',
    ],
    [
      'storage',
      () => fake.hosts.forEach((host) => (host.freeDiskBytes = GIB)),
      'pve3 has 1.0 GiB of 20.0 GiB on local-lvm',
    ],
    ['memory at the start', () => fake.taskFailures.set('qmstart', 'Cannot allocate memory'), 'qmstart'],
    [
      'addresses',
      () => [...Array(10).keys()].forEach((n) => fake.addForeignVm(8000 + n)),
      'PROXMOX_ADDRESSES',
    ],
  ])('a lack of %s is reported as capacity', async (_, exhaust, text) => {
    exhaust();
    await expect(bench.create()).rejects.toMatchObject(failure('CAPACITY_DEPLETED', text));
  });
});

describe('power and removal', () => {
  it('a stopped VM is reported as stopped and is started, and a cycle restarts it', async () => {
    const { request, vm } = await bench.create();
    await fake.stop(vm);
    expect(await bench.power('state', request)).toBe('stopped');
    await bench.power('on', request);
    await bench.power('cycle', request);
    expect([await bench.power('state', request), vm.starts]).toEqual(['running', 3]);
  });

  it('a migrated VM is found and destroyed on its new host', async () => {
    const { request, vm } = await bench.create();
    fake.migrate(vm, vm.host === 'pve1' ? 'pve2' : 'pve1');
    await bench.deprovision(request);
    expect([fake.vms.size, await bench.power('state', request)]).toEqual([0, 'absent']);
  });

  it("a foreign VM in the pool that took over a destroyed machine's ID is never changed", async () => {
    const { request, vm } = await bench.create();
    await fake.destroy(vm);
    fake.addForeignVm(vm.vmid, vm.host).pool = 'quorate';
    const changes = await bench.changesOf(async () => {
      await bench.power('cycle', request);
      await bench.deprovision({ ...request, identityConfirmed: true });
      expect([await bench.power('state', request), await bench.provider.list(NEVER)]).toEqual(['absent', []]);
    });
    expect(changes).toEqual([]);
  });

  it('a foreign VM that takes over the ID in the middle of a removal is not destroyed', async () => {
    const { request, vm } = await bench.create();
    fake.beforeCall = () => {
      if (!vm.isRunning && fake.vms.get(vm.vmid) === vm) {
        Object.assign(fake.addForeignVm(vm.vmid, vm.host), { pool: 'quorate', isRunning: false });
      }
    };
    await expect(bench.deprovision(request)).rejects.toThrow('is now another machine');
    expect(fake.vms.get(vm.vmid)?.config['name']).toBe('mail');
  });

  it("a clone of a machine's VM is not in the inventory", async () => {
    const { vm } = await bench.create();
    const smbios1 = vm.config['smbios1']!.replace(/uuid=[^,]+/, `uuid=${aRequest().id}`);
    fake.addVm(100, vm.host, { ...vm.config, smbios1 }).pool = 'quorate';
    expect(await bench.provider.list(NEVER)).toHaveLength(1);
  });

  it.each<[string, string, (host: string) => unknown]>([
    ['its host is offline', 'offline host', (host) => (fake.host(host).isOnline = false)],
    [
      'the cluster has no quorum',
      'no quorum',
      (host) => fake.hosts.forEach((one) => (one.isOnline = one.name === host)),
    ],
    ['the token lacks VM.Audit on /vms', 'VM.Audit on /vms', () => fake.acl.delete('/vms')],
    ['an ACL hides it', 'lacks VM.Audit on it', () => fake.acl.set('/vms/8000', [])],
  ])('if %s, a VM has no power state, is not removed and pauses the inventory', async (_, text, hide) => {
    const { request, vm } = await bench.create();
    hide(vm.host);
    for (const provider of [bench.provider, bench.newProvider()]) {
      await expect(bench.power('state', request, provider)).rejects.toThrow(text);
      await expect(bench.deprovision(request, provider)).rejects.toThrow(text);
      await expect(bench.provision(request, provider)).rejects.toThrow(text);
      await expect(provider.list(NEVER)).rejects.toThrow(text);
      expect(provider.problem).toContain(text);
    }
    expect([...fake.vms.values()]).toMatchObject([{ isRunning: true }]);
  });

  it('a VM that was moved out of the pool stays in the inventory, has no power state and is not removed', async () => {
    const { request, vm } = await bench.create();
    delete vm.pool;
    await expect(bench.power('state', request)).rejects.toThrow('pveum pool modify quorate --vms 8000');
    await expect(bench.deprovision(request)).rejects.toThrow('not in the pool');
    expect(await bench.provider.list(NEVER)).toHaveLength(1);
  });

  it('a VM whose creation ends between the list of VMs and the read of its config is removed', async () => {
    const { request, vm } = await bench.create();
    delete vm.pool;
    fake.beforeCall = ({ route }) => {
      if (route.endsWith('/config')) {
        vm.pool = 'quorate';
      }
    };
    await bench.deprovision(request, bench.newProvider());
    expect(fake.vms.size).toBe(0);
  });

  it('two VMs with one UUID in the pool are both left alone', async () => {
    const { request, vm } = await bench.create();
    fake.addVm(100, vm.host, vm.config).pool = 'quorate';
    await bench.provider.list(NEVER);
    await expect(bench.deprovision(request)).rejects.toThrow('the VMs 100 and 8000 have one UUID');
  });

  it("another provider's reference is neither absent nor removed", async () => {
    await expect(bench.deprovision(aRequest({ machineRef: 'lab.shop-1' }))).rejects.toThrow('AGENT_SITE');
  });

  it('a locked VM is removed only after the lock is gone, and is not reported as stopped', async () => {
    const { request, vm } = await bench.create();
    await fake.stop(vm);
    vm.config['lock'] = 'backup';
    expect(await bench.power('state', request)).toBe('unknown');
    await expect(bench.deprovision(request)).rejects.toThrow('is locked (backup)');
    delete vm.config['lock'];
    await bench.deprovision(request);
    expect(fake.vms.size).toBe(0);
  });

  it('onlyIfStopped leaves a running VM unchanged', async () => {
    const { request } = await bench.create();
    const remove = (): Promise<void> =>
      expect(bench.deprovision({ ...request, onlyIfStopped: true })).rejects.toThrow('must be stopped');
    expect(await bench.changesOf(remove)).toEqual([]);
  });

  it('a kept disk stays in a VM that cannot boot and counts as absent, until its time has passed', async () => {
    const long = await bench.create();
    const short = await bench.create();
    await bench.deprovision({ ...long.request, keepDiskSeconds: 3600 });
    await bench.deprovision({ ...short.request, keepDiskSeconds: 0 });
    await bench.deprovision(long.request);
    await bench.power('on', long.request);
    await bench.provider.removeExpiredDisks(NEVER);
    expect([...fake.vms.values()]).toEqual([long.vm]);
    expect(long.vm).toMatchObject({
      isRunning: false,
      config: { unused0: 'local-lvm:vm-8000-disk-0', onboot: '0' },
    });
    expect(Object.keys(long.vm.config).filter((key) => /^(scsi|net)0/.test(key))).toEqual([]);
    expect([await bench.power('state', long.request), await bench.provider.list(NEVER)]).toEqual([
      'absent',
      [],
    ]);
  });

  it("the sweep keeps a booting machine's join ISO, and removes it once the VM is gone", async () => {
    fake.taskFailures.set('qmstart', 'busy');
    await expect(bench.create()).rejects.toThrow('busy');
    await bench.provider.removeExpiredDisks(NEVER);
    expect(bench.secrets).toHaveLength(1);
    await fake.destroy(fake.vms.get(8000)!);
    await bench.provider.removeExpiredDisks(NEVER);
    expect(bench.secrets).toEqual([]);
  });
});

describe('the connection', () => {
  beforeEach(() => bench.useHttps());

  it.each([
    ['another fingerprint', Array(32).fill('AB').join(':'), 'which is not in PROXMOX_FINGERPRINT'],
    ['no fingerprint and a private CA', '', 'set PROXMOX_FINGERPRINT or PROXMOX_CA_FILE'],
  ])('with %s, no request is sent', async (_, PROXMOX_FINGERPRINT, text) => {
    await expect(bench.newProvider({ PROXMOX_FINGERPRINT }).list(NEVER)).rejects.toThrow(text);
    expect(fake.requests).toBe(0);
  });

  it("with Proxmox's CA and a first host that is down, the second host answers", async () => {
    const dir = mkdtempSync(`${tmpdir()}/quorate-proxmox-`);
    const down = (await ProviderBench.start()).fake;
    const PROXMOX_URL = `${down.url},${fake.url}`;
    await down.close();
    writeFileSync(`${dir}/ca.pem`, fake.caPem);
    const provider = bench.newProvider({
      PROXMOX_URL,
      PROXMOX_FINGERPRINT: '',
      PROXMOX_CA_FILE: `${dir}/ca.pem`,
    });
    rmSync(dir, { recursive: true });
    expect(await provider.list(NEVER)).toEqual([]);
  });

  it('a wrong token becomes a problem that names the variable, but not the token', async () => {
    const provider = bench.newProvider({ PROXMOX_TOKEN: 'quorate@pve!agent=wrong' });
    await expect(provider.list(NEVER)).rejects.toMatchObject({ code: 'INVALID_CONFIG' });
    expect(provider.problem).toBe('Proxmox rejected the API token; check PROXMOX_TOKEN and its expiry');
  });
});
