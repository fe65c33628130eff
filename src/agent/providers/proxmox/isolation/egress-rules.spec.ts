import type { FakeVm } from '../../../../../test/fakes/proxmox/cluster';
import { passes, type Packet } from '../../../../../test/fakes/proxmox/filter-packet';
import { NEVER, ProviderBench } from '../../../../../test/fakes/proxmox/provider-bench';
import type { Isolation } from '../../../sdk/infra-provider';

const GIB = 2 ** 30;
const SETTINGS = {
  PROXMOX_ADDRESSES: '192.168.1.200-192.168.1.209/24',
  PROXMOX_GATEWAY: '192.168.1.1',
  PROXMOX_SERVICE_ADDRESSES: '192.168.1.150-192.168.1.151',
  PROXMOX_SERVICE_CIDRS: '192.168.1.0/24',
  PROXMOX_EGRESS_CIDRS: '10.5.0.7/24',
};
const STRICT: Isolation = {
  isStrict: true,
  endpoints: [
    { host: 'quorate.example', protocol: 'tcp', firstPort: 443, lastPort: 443 },
    { host: 'quorate.example', protocol: 'udp', firstPort: 50180, lastPort: 50180 },
    { host: 'quorate.example', protocol: 'tcp', firstPort: 20000, lastPort: 20099 },
  ],
};
const PERMISSIVE: Isolation = { isStrict: false, endpoints: [] };

let bench: ProviderBench;
let vm: FakeVm;
let quorate: string[] | undefined;

function startAgent(isolation: Isolation | undefined, settings = {}): void {
  const resolve = () => (quorate ? Promise.resolve(quorate) : Promise.reject(new Error('DNS is down')));
  bench.provider = bench.newProvider({ ...SETTINGS, ...settings }, { resolve });
  if (isolation !== undefined) {
    bench.provider.useIsolation(isolation);
  }
}
const audit = (): Promise<unknown> => bench.provider.list(NEVER);
const reaches = (dest: string, proto: Packet['proto'], dport: number, from = vm): boolean =>
  passes(from, { direction: 'out', source: '192.168.1.200', dest, proto, dport });
const reachesNas = (): boolean => reaches('192.168.1.20', 'tcp', 445);

beforeEach(async () => {
  quorate = ['192.168.1.10'];
  bench = await ProviderBench.start(SETTINGS);
});
afterEach(() => bench.fake.close());

describe('under strict isolation', () => {
  beforeEach(async () => {
    startAgent(STRICT);
    ({ vm } = await bench.create());
  });

  it('a worker reaches no private address at its first boot', () => {
    const others = ['192.168.1.20', '192.168.1.1', '10.0.0.5', '172.31.0.1', '100.64.0.1', '169.254.0.9'];
    expect(others.filter((dest) => reaches(dest, 'tcp', 80, bench.boots[0]!.vm))).toEqual([]);
  });

  it('it reaches what it needs, and only on those ports', async () => {
    await bench.create();
    await bench.create({ clusterId: 'other' });
    const needed = {
      internet: reaches('203.0.113.99', 'tcp', 443),
      resolver: reaches('192.168.1.1', 'udp', 53),
      api: reaches('192.168.1.10', 'tcp', 443),
      wireGuard: reaches('192.168.1.10', 'udp', 50180),
      gateway: reaches('192.168.1.10', 'tcp', 20050),
      kubeSpan: reaches('10.9.9.9', 'udp', 51820),
      ownCluster: reaches('192.168.1.201', 'tcp', 10250),
      serviceAddress: reaches('192.168.1.151', 'tcp', 5432),
      mirror: reaches('10.5.0.200', 'tcp', 5000),
    };
    expect(Object.entries(needed).filter(([, isReached]) => !isReached)).toEqual([]);
    expect([reaches('192.168.1.10', 'tcp', 22), reaches('192.168.1.202', 'tcp', 10250)]).toEqual([
      false,
      false,
    ]);
  });

  it("a listed network does not open Proxmox's API", () => {
    expect(reaches('10.5.0.200', 'tcp', 8006)).toBe(false);
  });

  it('a restarted agent changes nothing before the server has answered', async () => {
    startAgent(undefined);
    expect(await bench.changesOf(audit)).toEqual([]);
    expect(reachesNas()).toBe(false);
  });

  it('an outage of DNS cuts no machine off from Quorate, and is reported', async () => {
    quorate = undefined;
    startAgent(STRICT);
    expect(await bench.changesOf(audit)).toEqual([]);
    expect(bench.provider.problem).toContain('cannot resolve quorate.example');
  });

  it("the rules follow Quorate's addresses, but not their order", async () => {
    quorate = ['192.168.1.11', '192.168.1.12'];
    await audit();
    expect(['192.168.1.10', '192.168.1.12'].map((dest) => reaches(dest, 'tcp', 443))).toEqual([false, true]);
    quorate.reverse();
    expect(await bench.changesOf(audit)).toEqual([]);
  });
});

it('a permissive provider keeps its rules until strict isolation is chosen, and can go back', async () => {
  startAgent(PERMISSIVE);
  ({ vm } = await bench.create());
  startAgent(undefined);
  expect([await bench.changesOf(audit), reachesNas()]).toEqual([[], true]);
  const seen = [];
  for (const isolation of [STRICT, PERMISSIVE]) {
    bench.provider.useIsolation(isolation);
    await audit();
    seen.push(reachesNas());
  }
  expect(seen).toEqual([false, true]);
});

it.each([
  ['strict isolation', STRICT, {}, false],
  ['strict isolation with a ratio', STRICT, { PROXMOX_DISK_OVERCOMMIT: '2' }, true],
  [
    'strict isolation with a storage for workers alone',
    STRICT,
    { PROXMOX_STORAGE: 'etcd', PROXMOX_WORKER_STORAGE: 'local-lvm' },
    true,
  ],
  ['permissive isolation', PERMISSIVE, {}, true],
])('%s decides whether workers overcommit their thin storage', async (_what, isolation, settings, may) => {
  bench.fake.hosts.forEach((host) =>
    Object.assign(host, { totalDiskBytes: 30 * GIB, bridges: host.name === 'pve1' ? ['vmbr0'] : [] }),
  );
  startAgent(isolation, settings);
  await bench.create();
  const second = await bench.create().then(
    () => 'created',
    (error: unknown) => (error as { code: string }).code,
  );
  expect(second).toBe(may ? 'created' : 'CAPACITY_DEPLETED');
});
