import type { FakeVm } from '../../../../../test/fakes/proxmox/cluster';
import { passes, type Packet } from '../../../../../test/fakes/proxmox/filter-packet';
import { NEVER, ProviderBench } from '../../../../../test/fakes/proxmox/provider-bench';

const PEER = '198.51.100.200';
const TENANT = '198.51.100.201';
const OWN = '198.51.100.202';
const LAN = '198.51.100.50';
const GATEWAY = '198.51.100.1';
const SETTINGS = { PROXMOX_SERVICE_CIDRS: '198.51.100.0/24' };

const from = (source: string, proto: Packet['proto'], dport = 0): Packet => ({
  direction: 'in',
  source,
  dest: OWN,
  proto,
  dport,
});

let bench: ProviderBench;

describe("at a worker's first boot", () => {
  beforeAll(async () => {
    bench = await ProviderBench.start(SETTINGS);
    await bench.create({ controlPlane: true });
    await bench.create({ clusterId: 'other' });
    await bench.create();
  });
  afterAll(() => bench.fake.close());

  it('it admits its cluster and the Service networks, and no other cluster', () => {
    const packets = [from(PEER, 'tcp', 50000), from(LAN, 'tcp', 30080), from(TENANT, 'tcp', 30080)];
    expect(packets.map((packet) => passes(bench.boots[2]!.vm, packet))).toEqual([true, true, false]);
  });

  it("it cannot reach a host's SSH at the address of another bridge", () => {
    const to = (dest: string): Packet => ({ direction: 'out', source: OWN, dest, proto: 'tcp', dport: 22 });
    expect([to('203.0.113.13'), to('203.0.113.99')].map((one) => passes(bench.boots[2]!.vm, one))).toEqual([
      false,
      true,
    ]);
  });

  it("its cluster's older machine admits it, and another cluster's does not", () => {
    expect([8000, 8001].map((id) => passes(bench.fake.vms.get(id)!, from(OWN, 'tcp', 50000)))).toEqual([
      true,
      false,
    ]);
  });

  it('its control plane admits no Service traffic from an allowed network', () => {
    expect(passes(bench.fake.vms.get(8000)!, from(LAN, 'tcp', 30080))).toBe(false);
  });
});

describe('with a running machine', () => {
  let vm: FakeVm;
  const audit = async (): Promise<[boolean, string | undefined]> => {
    await bench.provider.list(NEVER).catch(() => undefined);
    return [bench.provider.isolatesClusters, bench.provider.problem];
  };

  beforeEach(async () => {
    bench = await ProviderBench.start(SETTINGS);
    ({ vm } = await bench.create());
  });
  afterEach(() => bench.fake.close());

  it('an enforced firewall is reported only after an inventory, which changes nothing', async () => {
    expect(bench.provider.isolatesClusters).toBe(false);
    expect(await bench.changesOf(audit)).toEqual([]);
    expect(await audit()).toEqual([true, undefined]);
  });

  it.each<[string, () => unknown]>([
    ["the data center's firewall is off", () => (bench.fake.firewallOptions = {})],
    ['has ebtables off', () => (bench.fake.firewallOptions = { enable: 1, ebtables: 0 })],
    ['pve-firewall is not running on pve2', () => (bench.fake.host('pve2').isFirewallRunning = false)],
    ['with its firewall on', () => (vm.config['net0'] = 'virtio,bridge=vmbr0')],
    ['must have only the network device net0', () => (vm.config['net1'] = 'virtio,bridge=vmbr1,firewall=1')],
    ['is not in the pool', () => delete vm.pool],
    [
      'pve1 runs Proxmox VE 8, which needs the iptables firewall',
      () => Object.assign(bench.fake, { release: '8.4' }).hosts.forEach((host) => (host.usesNftables = true)),
    ],
  ])('the gap "%s" is reported, and isolation no longer is', async (text, open) => {
    await audit();
    open();
    expect(await bench.changesOf(audit)).toEqual([]);
    expect(await audit()).toEqual([false, expect.stringContaining(text)]);
    expect(bench.provider.partlyIsolatesClusters).toBe(false);
  });

  it.each<[string, () => unknown]>([
    ['the guard does not run on pve3', () => (bench.fake.host('pve3').guard = 'absent')],
    [
      'an Open vSwitch bridge (vmbr0) with the iptables',
      () => bench.fake.bridgeSettings.set('vmbr0', { type: 'OVSBridge' }),
    ],
    [
      'a VNet in a zone of type evpn (tenants)',
      () => {
        bench.fake.vnets.set('tenants', { zone: 'fabric', type: 'evpn' });
        vm.config['net0'] = vm.config['net0']!.replace('vmbr0', 'tenants');
      },
    ],
  ])('the gap "%s" leaves partial isolation, under which a replacement is created', async (text, open) => {
    open();
    expect(await audit()).toEqual([false, expect.stringContaining(text)]);
    expect(bench.provider.partlyIsolatesClusters).toBe(true);
    expect((await bench.create({ isRepair: true })).vm.isRunning).toBe(true);
  });

  it('the guard of 0.6.0 gets a warning, and isolation is still reported', async () => {
    bench.fake.host('pve2').guard = 'without-icmp';
    expect(await audit()).toEqual([true, expect.stringMatching(/^the guard on pve2 lets ICMP errors pass/)]);
  });

  it('a guard that ends after the last inventory fails a request before its VM boots', async () => {
    await audit();
    bench.fake.host('pve2').guard = 'stopped';
    await expect(bench.create()).rejects.toThrow('no longer isolated: the guard does not run on pve2');
    expect([bench.boots.length, bench.provider.isolatesClusters]).toEqual([1, false]);
  });

  it('a rewrite that fails at any call admits no packet that neither the old nor the new rules admit', async () => {
    const sources = [PEER, TENANT, LAN, '192.0.2.9', '203.0.113.9'];
    const packets = sources.flatMap((source) => [30080, 50000].map((port) => from(source, 'tcp', port)));
    const verdicts = (): boolean[] => packets.map((packet) => passes(vm, packet));
    vm.firewall.options['policy_in'] = 'ACCEPT';
    vm.firewall.rules.push(
      { type: 'in', action: 'DROP', enable: '1' },
      { type: 'in', action: 'ACCEPT', enable: '1' },
    );
    const seen = [verdicts()];
    let mostRules = 0;
    bench.fake.beforeCall = () => {
      seen.push(verdicts());
      mostRules = Math.max(mostRules, vm.firewall.rules.length);
    };
    bench.provider = bench.newProvider({
      PROXMOX_SERVICE_CIDRS: '198.51.100.0/25,198.51.100.128/25,192.0.2.0/24',
    });
    expect(await audit()).toEqual([true, undefined]);
    const [before = [], after] = [seen[0], verdicts()].map((all) => all!);
    expect(seen.filter((now) => now.some((is, n) => is !== before[n] && is !== after![n]))).toEqual([]);
    expect([after!.filter(Boolean).length, mostRules]).toEqual([4, 26]);
  });

  it('a rule that Proxmox refuses again and again adds no rule that is in force, and none piles up', async () => {
    const before = [...vm.firewall.rules];
    bench.fake.beforeCall = ({ given }) => {
      if (given['source'] === '203.0.113.0/24') {
        throw new Error('refused');
      }
    };
    bench.provider = bench.newProvider({ PROXMOX_SERVICE_CIDRS: '203.0.113.0/24,198.51.100.0/24' });
    for (let round = 0; round < 3; round += 1) {
      expect(await audit()).toEqual([false, expect.stringContaining('refused')]);
    }
    expect(vm.firewall.rules).toEqual([
      expect.objectContaining({ enable: '0' }),
      expect.objectContaining({ enable: '0' }),
      ...before,
    ]);
  });

  it('a firewall that is switched off after the last inventory fails a request before its VM boots', async () => {
    await audit();
    bench.fake.firewallOptions = { enable: 0 };
    await expect(bench.create()).rejects.toThrow('no longer isolated');
    expect(bench.boots).toHaveLength(1);
  });

  it('edited options, rules and sets are restored by the next inventory', async () => {
    const before = JSON.stringify([vm.firewall, [...vm.firewall.sets]]);
    vm.firewall.options['policy_in'] = 'ACCEPT';
    vm.firewall.rules.unshift({ type: 'in', action: 'ACCEPT', enable: '1' });
    vm.firewall.sets.get('ipfilter-net0')!.push(GATEWAY);
    expect(await audit()).toEqual([true, undefined]);
    expect(JSON.stringify([vm.firewall, [...vm.firewall.sets]])).toBe(before);
  });

  it("a destroyed machine's address goes to another cluster only after its own has stopped trusting it", async () => {
    await bench.fake.destroy((await bench.create()).vm);
    expect((await bench.create({ clusterId: 'other' })).vm.vmid).toBe(8002);
    await audit();
    expect((await bench.create({ clusterId: 'other' })).vm.vmid).toBe(8001);
    expect(passes(vm, from(TENANT, 'tcp', 50000))).toBe(false);
  });

  it('a member on an offline host stays admitted', async () => {
    bench.fake.host((await bench.create()).vm.host).isOnline = false;
    expect(await audit()).toEqual([true, expect.stringContaining('offline host')]);
    expect(passes(vm, from('198.51.100.201', 'tcp', 2380))).toBe(true);
  });
});
