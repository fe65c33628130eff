import type { FakeVm } from '../../../../test/fakes/proxmox/cluster';
import { OWN_LINK_LOCAL, passes, type Packet } from '../../../../test/fakes/proxmox/filter-packet';
import { NEVER, ProviderBench } from '../../../../test/fakes/proxmox/provider-bench';

const PEER = '198.51.100.200';
const TENANT = '198.51.100.201';
const OWN = '198.51.100.202';
const LAN = '198.51.100.50';
const INTERNET = '192.0.2.9';
const GATEWAY = '198.51.100.1';
const HOST = '198.51.100.12';
const SETTINGS = { PROXMOX_SERVICE_CIDRS: '198.51.100.0/24' };

const from = (source: string, proto: Packet['proto'], dport = 0): Packet => ({
  direction: 'in',
  source,
  dest: source.includes(':') ? OWN_LINK_LOCAL : OWN,
  proto,
  dport,
});
const to = (dest: string, proto: Packet['proto'], dport = 0): Packet => ({
  direction: 'out',
  source: dest.includes(':') ? OWN_LINK_LOCAL : OWN,
  dest,
  proto,
  dport,
});

const PACKETS: readonly (readonly [string, 'passes' | 'is dropped', Packet])[] = [
  ['the Talos API from its cluster', 'passes', from(PEER, 'tcp', 50000)],
  ['VXLAN from its cluster', 'passes', from(PEER, 'udp', 4789)],
  ['KubeSpan from another cluster', 'passes', from(TENANT, 'udp', 51820)],
  ['KubeSpan from the Internet', 'passes', from(INTERNET, 'udp', 51820)],
  ['a NodePort from an allowed network', 'passes', from(LAN, 'tcp', 30080)],
  ['HTTPS from an allowed network', 'passes', from(LAN, 'tcp', 443)],
  ['the Talos API from another cluster', 'is dropped', from(TENANT, 'tcp', 50000)],
  ['a NodePort from another cluster in an allowed network', 'is dropped', from(TENANT, 'tcp', 30080)],
  ['a ping from another cluster', 'is dropped', from(TENANT, 'icmp')],
  ['TCP 51820 from another cluster', 'is dropped', from(TENANT, 'tcp', 51820)],
  ['the Talos API from an allowed network', 'is dropped', from(LAN, 'tcp', 50000)],
  ['the kubelet from an allowed network', 'is dropped', from(LAN, 'tcp', 10250)],
  ['a NodePort from the Internet', 'is dropped', from(INTERNET, 'tcp', 30080)],
  ['an inbound DHCP offer', 'is dropped', from(LAN, 'udp', 68)],
  ['the Talos API over IPv6', 'is dropped', from('fe80::2', 'tcp', 50000)],
  ['an inbound router advertisement', 'is dropped', from('fe80::2', 'ra')],
  ['HTTPS to the Internet', 'passes', to(INTERNET, 'tcp', 443)],
  ['SSH to the Internet', 'passes', to(INTERNET, 'tcp', 22)],
  ['DNS to the gateway', 'passes', to(GATEWAY, 'udp', 53)],
  ['etcd to its cluster', 'passes', to(PEER, 'tcp', 2380)],
  ['ARP with its own address', 'passes', to(GATEWAY, 'arp')],
  ["Proxmox's API", 'is dropped', to(HOST, 'tcp', 8006)],
  ["Proxmox's API at an unlisted address", 'is dropped', to(LAN, 'tcp', 8006)],
  ["Proxmox's API over IPv6", 'is dropped', to('fe80::12', 'tcp', 8006)],
  ["a host's SSH", 'is dropped', to(HOST, 'tcp', 22)],
  ["a host's SSH on another bridge", 'is dropped', to('203.0.113.13', 'tcp', 22)],
  ["a host's SSH over IPv6", 'is dropped', to('fe80::12', 'tcp', 22)],
  ["the gateway's SSH", 'is dropped', to(GATEWAY, 'tcp', 22)],
  ['Corosync', 'is dropped', to(HOST, 'udp', 5405)],
  ['a forged source address', 'is dropped', { ...to(PEER, 'tcp', 50000), source: TENANT }],
  ['a forged IPv6 source address', 'is dropped', { ...to('2001:db8::1', 'tcp', 443), source: '2001:db8::2' }],
  ['a forged MAC address', 'is dropped', { ...to(INTERNET, 'tcp', 443), hasForeignMac: true }],
  ["ARP with the gateway's address", 'is dropped', { ...to(TENANT, 'arp'), source: GATEWAY }],
  ['an outbound DHCP offer', 'is dropped', to('255.255.255.255', 'udp', 68)],
  ['an outbound DHCP request', 'is dropped', { ...to('255.255.255.255', 'udp', 67), source: '0.0.0.0' }],
  ['an outbound DHCPv6 offer', 'is dropped', to('fe80::2', 'udp', 546)],
  ['an outbound router advertisement', 'is dropped', to('ff02::1', 'ra')],
  ['an outbound neighbor advertisement', 'is dropped', to('ff02::1', 'ndp')],
];

let bench: ProviderBench;

describe("at a worker's first boot", () => {
  beforeAll(async () => {
    bench = await ProviderBench.start(SETTINGS);
    await bench.create({ controlPlane: true });
    await bench.create({ clusterId: 'other' });
    await bench.create();
  });
  afterAll(() => bench.fake.close());

  it.each(PACKETS)('%s %s', (_, verdict, packet) => {
    expect(passes(bench.boots[2]!.vm, packet)).toBe(verdict === 'passes');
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
  ])('the gap "%s" is reported, and isolation no longer is', async (text, open) => {
    await audit();
    open();
    expect(await bench.changesOf(audit)).toEqual([]);
    expect(await audit()).toEqual([false, expect.stringContaining(text)]);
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
