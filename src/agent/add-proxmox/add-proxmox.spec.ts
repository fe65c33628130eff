import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { FakeProxmox } from '../../../test/fakes/proxmox/fake-proxmox';
import { ProviderBench } from '../../../test/fakes/proxmox/provider-bench';
import { addProxmox, type Settings } from './add-proxmox';

const NETWORK = ['--addresses', '198.51.100.200-198.51.100.209/24', '--gateway', '198.51.100.1'];
const serving = (range: string): string[] => [
  '--service-addresses',
  range,
  '--service-cidrs',
  '192.0.2.0/24',
];
let fake: FakeProxmox;
let said: string[];

beforeEach(async () => {
  ({ fake } = await ProviderBench.start());
  said = [];
});
afterEach(() => fake.close());

const run = (
  argv: string[],
  answer: string,
  stored: Settings = { PROXMOX_TOKEN: fake.token },
  imageFactory = 'https://factory.example',
): Promise<Settings> =>
  addProxmox(
    argv,
    stored,
    imageFactory,
    {
      say: (text) => void said.push(text),
      ask: async () => answer,
    },
    ['198.51.100.9'],
  );
const add = (...flags: string[]): Promise<Settings> => run([fake.url, ...NETWORK, ...flags], 'y');

it('a confirmed fingerprint and a ready cluster give the settings, and change nothing', async () => {
  const { AGENT_PROVIDER: _, ...settings } = fake.settings;
  expect(await add('--nameservers', '192.0.2.53 192.0.2.54')).toEqual({
    ...settings,
    PROXMOX_NAMESERVERS: '192.0.2.53,192.0.2.54',
    PROXMOX_WORKERS_JOIN_TOKEN: expect.stringMatching(/^qj_[0-9a-f]{64}$/),
  });
  expect(said).toEqual([
    expect.stringContaining(fake.fingerprint),
    expect.stringMatching(/^Warning: Workers share local-lvm with the control planes/),
    'Proxmox is ready.',
  ]);
  expect(fake.calls.filter(({ route }) => !route.startsWith('GET'))).toEqual([]);
});

it.each([
  ['--worker-storage', 'second'],
  ['--worker-disk-rate', '100'],
  ['--worker-disk-iops', '2000'],
])('with %s %s, there is no warning of a shared storage', async (flag, value) => {
  fake.addStorage('second');
  await add(flag, value);
  expect(said.slice(1)).toEqual(['Proxmox is ready.']);
});

it("a workers' storage needs its own grant, and must be active", async () => {
  fake.addStorage('second', { isHidden: true });
  await expect(add('--worker-storage', 'second')).rejects.toThrow(
    'pveum acl modify /storage/second --roles QuorateDisks',
  );
  fake.addStorage('second');
  fake.hosts.forEach(({ inactiveStorages }) => inactiveStorages.add('second'));
  await expect(add('--worker-storage', 'second')).rejects.toThrow('Name one with --worker-storage');
});

it('a host that uses more than its reserve without guests gets a proposal, which ends the warning', async () => {
  fake.host('pve2').ownMemoryBytes = 24 * 2 ** 30;
  fake.addForeignVm(100, 'pve1', 32 * 1024);
  await add('--memory-reserve', '8GiB,pve2=9GiB');
  expect(said.join('\n')).toMatch(/guests, pve2 uses 24 GiB, which .* --memory-reserve 8GiB,pve2=26GiB$/m);
  said = [];
  expect(await add('--memory-reserve', '8GiB,pve2=26GiB')).toMatchObject({
    PROXMOX_MEMORY_RESERVE: '8GiB,pve2=26GiB',
  });
  expect(said.join('\n')).not.toContain('--memory-reserve');
});

it('a reserve for an unknown host gets a warning', async () => {
  await add('--memory-reserve', 'pve9=8GiB');
  expect(said).toContain('Warning: --memory-reserve names pve9, which is no host of this cluster.');
});

it('a name server inside the default pod subnet gets a warning', async () => {
  await add('--nameservers', '10.244.3.1');
  expect(said).toContainEqual(expect.stringMatching(/^Warning: .*default pod subnet 10\.244\.0\.0\/16/));
});

it('service addresses inside the default Service subnet get a warning', async () => {
  const network = ['--addresses', '10.0.0.2-10.0.0.9/8', '--gateway', '10.0.0.1'];
  await add(...network, ...serving('10.100.0.1-10.100.0.9'));
  expect(said).toContainEqual(expect.stringMatching(/^Warning: The service addresses .* 10\.96\.0\.0\/12/));
});

it('a second run asks nothing, and keeps all settings but the given one', async () => {
  const first = await add();
  expect(await run(['--cpu-type', 'host'], '', first)).toEqual({ ...first, PROXMOX_CPU_TYPE: 'host' });
});

it.each([
  ['no answer', '', []],
  ['another --fingerprint', 'y', ['--fingerprint', Array(32).fill('AB').join(':')]],
])('with %s, the token is not sent', async (_, answer, flags) => {
  await expect(run([fake.url, ...NETWORK, ...flags], answer)).rejects.toThrow('The token was not sent');
  expect(fake.requests).toBe(0);
});

it.each([
  [['--gateway', '192.0.2.1'], "--gateway must be an address in the machines' subnet"],
  [['--brige', 'vmbr1'], "Unknown option '--brige'. See: sh tools/add-proxmox.sh --help"],
  [['--addresses', '198.51.100.10-198.51.100.11/24'], '--addresses contains 198.51.100.11, which a host has'],
  [
    ['--addresses', '10.101.7.2-10.101.7.9/24', '--gateway', '10.101.7.1'],
    'default Service subnet 10.96.0.0/12',
  ],
  [['--service-addresses', '198.51.100.100-198.51.100.109'], '--service-cidrs must name the networks'],
  [serving('198.51.100.190-198.51.100.200'), '--service-addresses must be FIRST-LAST'],
  [serving('198.51.100.8-198.51.100.9'), '--service-addresses contains 198.51.100.9, which Quorate has'],
  [serving('198.51.100.10-198.51.100.11'), 'contains 198.51.100.11, which the host pve1 has'],
  [['--cpu-type', 'kvm64'], 'Talos cannot run with --cpu-type kvm64'],
])('the arguments %j fail with: %s', async (flags, text) => {
  await expect(add(...flags)).rejects.toThrow(text);
});

it.each<[string, () => unknown]>([
  [
    "pveum acl modify /vms --roles QuorateAudit --users quorate@pve --tokens 'quorate@pve!agent'",
    () => fake.acl.delete('/vms'),
  ],
  ['pveum pool add quorate', () => fake.pools.clear()],
  ['pvesm add dir quorate-iso', () => fake.storages.delete('quorate-iso')],
  ['Name one with --storage', () => fake.storages.set('local-lvm', 'rootdir')],
  ['Name one with --bridge: vmbr2', () => fake.hosts.forEach((host) => (host.bridges = ['vmbr2']))],
  ['pveum role modify QuorateDisks --append 1', () => fake.acl.delete('/storage/local-lvm')],
  [
    'pveum role add QuorateDisks',
    () => fake.roles.delete('QuorateDisks') && fake.acl.delete('/storage/local-lvm'),
  ],
  [
    'pve2 cannot download Talos from https://factory.example',
    () => fake.host('pve2').blockedServers.add('factory.example'),
  ],
  ['The processor of pve3 lacks aes', () => (fake.host('pve3').cpuFlags = 'sse4_2')],
  [
    'No host has room for the smallest control plane',
    () => fake.hosts.forEach((host) => (host.memoryBytes = 2 ** 31)),
  ],
  [
    "\n  ssh root@198.51.100.12 'cat >/usr/local/sbin/quorate-guard",
    () => (fake.host('pve2').guard = 'absent'),
  ],
])('a lack names its fix: %s', async (fix, remove) => {
  remove();
  await expect(add()).rejects.toThrow(fix);
});

it("a host that reaches the public Image Factory, but not its downloads' server, is refused", async () => {
  fake.host('pve2').blockedServers.add('assets.factory.talos.dev');
  await expect(run([fake.url, ...NETWORK], 'y', undefined, 'https://factory.talos.dev')).rejects.toThrow(
    'pve2 cannot download Talos from https://assets.factory.talos.dev',
  );
  await expect(add()).resolves.toBeDefined();
});

it("Proxmox VE 8.3 gets a warning about the guest agent's extension", async () => {
  fake.release = '8.3';
  await add();
  expect(said).toContainEqual(expect.stringMatching(/^Warning: pve1 .* qemu-guest-agent/));
});

it("a gateway that is the host's own address needs a resolver and the rule for its NAT", async () => {
  fake.bridgeSettings.set('vmbr0', { address: '198.51.100.1' });
  await expect(add()).rejects.toThrow(/Name another with --nameservers.*-i fwbr\+ -j CT --zone 1/s);
  const options = ['post-up iptables -t raw -I PREROUTING -i fwbr+ -j CT --zone 1'];
  fake.bridgeSettings.set('vmbr0', { address: '198.51.100.1', options });
  await add('--nameservers', '192.0.2.53');
  expect(said.at(-1)).toBe('Proxmox is ready.');
});

it('service addresses are stored, unless another guest has one', async () => {
  const range = '198.51.100.100-198.51.100.109';
  expect(await add(...serving(range))).toMatchObject({ PROXMOX_SERVICE_ADDRESSES: range });
  fake.addForeignVm(100).config['ipconfig0'] = 'ip=198.51.100.105/24';
  await expect(add(...serving(range))).rejects.toThrow('contains 198.51.100.105, which VM 100 has');
});

it('a VNet without --sdn-zone is checked in its own zone, which is stored', async () => {
  fake.vnets.set('tenants', { zone: 'lab', type: 'simple', gateway: '198.51.100.1' });
  const flags = ['--bridge', 'tenants', '--accept-shared-network'];
  await expect(add(...flags)).rejects.toThrow('pveum acl modify /sdn/zones/lab/tenants');
  fake.acl.set('/sdn/zones/lab/tenants', ['SDN.Use']);
  await expect(add(...flags)).rejects.toThrow('--nameservers');
  expect(await add(...flags, '--nameservers', '192.0.2.53')).toMatchObject({ PROXMOX_SDN_ZONE: 'lab' });
});

it('thick LVM is refused with its fix, unless it is declared to zero its blocks', async () => {
  fake.storageSettings.set('local-lvm', { type: 'lvm', vgname: 'san' });
  await expect(add()).rejects.toThrow(/pvesm set local-lvm --saferemove 1.*freed earlier/);
  expect(await add('--zeroed-storages', 'local-lvm')).toMatchObject({ PROXMOX_ZEROED_STORAGES: 'local-lvm' });
  expect(said.at(-1)).toBe('Proxmox is ready.');
});

it('the guard of 0.6.0 gets a warning with the command that replaces it', async () => {
  fake.host('pve2').guard = 'without-icmp';
  await add();
  expect(said).toContainEqual(
    expect.stringMatching(/^Warning: The guard on pve2 .*\n {2}ssh root@198.51.100.12 /),
  );
});

it('a firewall that is off needs --accept-shared-network, and stays off', async () => {
  fake.firewallOptions = {};
  await expect(add()).rejects.toThrow('--accept-shared-network');
  await add('--accept-shared-network');
  expect([said.at(-1), fake.firewallOptions]).toEqual([expect.stringContaining('not isolated'), {}]);
});

it("a token with the tutorial's roles and no others passes the checks", async () => {
  const page = readFileSync(path.resolve(__dirname, '../../../docs/tutorial.md'), 'utf8');
  const documented = [...page.matchAll(/^grant \w+ (\S+) (\S+)$/gm)].map(
    ([, at = '', list = '']) => [at, list.split(',')] as const,
  );
  expect(new Map(documented)).toEqual(fake.acl);
  await expect(add()).resolves.toBeDefined();
});
