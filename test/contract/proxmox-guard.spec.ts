/** The guard for Proxmox hosts, with the real nft and real frames, on a bridge that has no other filter. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SERVICE_SET } from '../../src/agent/providers/proxmox/isolation/firewall-rules';
import {
  HOST_MARKER,
  ICMP_MARKER,
  markerOf,
  serviceMarkerOf,
} from '../../src/agent/providers/proxmox/isolation/guard';
import { isErrorBetweenClusters, passesGuard, passesOnArrival } from '../fakes/proxmox/filter-packet';
import { addressFrames, type FrameMachine, type FrameSite } from '../proxmox/frames/frame-site';
import { FRAMES, type Port } from '../proxmox/frames/frame-table';
import { probe } from '../proxmox/frames/send-frames';

const GUARD = join(__dirname, '../../deploy/proxmox/quorate-guard.pl');
const UUID = '5f0c7a52-6d1e-4c83-9b1a-0c2d3e4f5a6b';

const machine = (n: number): FrameMachine => ({
  vmid: 8000 + n,
  mac: `02:AB:00:00:00:0${n}`,
  address: `198.51.100.20${n}`,
});
const SITE: FrameSite = {
  host: 'pve1',
  hostAddress: '198.51.100.11',
  gateway: '198.51.100.1',
  bridge: 'vmbr0',
  vlan: '',
  lanAddress: '198.51.100.50',
  serviceAddress: '198.51.100.100',
  releasedAddress: '198.51.100.101',
  machines: {
    worker: machine(0),
    controlPlane: machine(1),
    otherWorker: machine(2),
    otherControlPlane: machine(3),
  },
};

function configOf({ vmid, mac, address }: FrameMachine, uuid = UUID, family = 'quorate:lab') {
  const cluster = vmid < SITE.machines.otherWorker.vmid ? 'first' : 'second';
  return {
    digest: '',
    net0: `virtio=${mac},bridge=vmbr0,firewall=1`,
    ipconfig0: `ip=${address}/24,gw=${SITE.gateway}`,
    smbios1: `uuid=${uuid},base64=1,serial=${btoa(UUID)},family=${btoa(family)},sku=${btoa(cluster)},version=${btoa('worker')}`,
  };
}

const LOCAL = Object.values(SITE.machines).map((one) => ({ ...one, host: 'pve1', config: configOf(one) }));
const ELSEWHERE = { vmid: 8004, host: 'pve2', config: configOf(machine(4)) };
const CLONE = { vmid: 100, host: 'pve1', config: configOf(machine(5), UUID.replace('5f', '00')) };
const FOREIGN = { vmid: 101, host: 'pve1', config: configOf(machine(6), UUID, 'mail') };

const SERVED = [SITE.serviceAddress, '198.51.100.99'];
/** As Proxmox writes it. The guard must take only the plain addresses of its own set. */
const WORKER_FIREWALL = `[OPTIONS]

enable: 1

[IPSET ipfilter-net0]

${SITE.releasedAddress}

[IPSET ${SERVICE_SET}] # a comment

!${SITE.releasedAddress}
${SERVED[1]} # a comment
${SERVED[0]}
198.51.100.0/24
198.51.100.256

[IPSET z]

${SITE.releasedAddress}
`;
const EMPTY_SET = `[IPSET ${SERVICE_SET}]\n\n\n[RULES]\n`;

/** Stands in for Proxmox's firewall, when it writes the rules of one VM. */
const writeFirewall = (vmid: number): string =>
  `nft "add table bridge proxmox-firewall-guests; add chain bridge proxmox-firewall-guests guest-${vmid}-in"`;

/** Stands in for systemd. Proxmox's firewall runs until the file /etc/stopped exists. */
const SYSTEMCTL = '#!/bin/sh\n[ "$*" = "is-active --quiet pve-firewall" ] && [ ! -e /etc/stopped ]\n';

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'guard-'));
  const vms = [...LOCAL, ELSEWHERE, CLONE, FOREIGN];
  const ids = Object.fromEntries(
    vms.map(({ vmid, host }) => [vmid, { node: host, type: 'qemu', version: 1 }]),
  );
  writeFileSync(join(folder, '.members'), JSON.stringify({ nodename: 'pve1' }));
  writeFileSync(join(folder, '.version'), JSON.stringify({ starttime: 1 }));
  writeFileSync(join(folder, '.vmlist'), JSON.stringify({ ids }));
  mkdirSync(join(folder, 'PVE'));
  writeFileSync(join(folder, 'PVE/Cluster.pm'), 'sub PVE::Cluster::cfs_update {} 1;');
  writeFileSync(
    join(folder, 'PVE/Firewall.pm'),
    `sub PVE::Firewall::update { system('${writeFirewall(8000)}') } 1;`,
  );
  mkdirSync(join(folder, 'bin'));
  writeFileSync(join(folder, 'bin/systemctl'), SYSTEMCTL, { mode: 0o755 });
  mkdirSync(join(folder, 'firewall'));
  writeFileSync(join(folder, 'firewall/8000.fw'), WORKER_FIREWALL);
  writeFileSync(join(folder, 'firewall/8002.fw'), EMPTY_SET);
  for (const { vmid, host, config } of vms) {
    const configs = join(folder, 'nodes', host, 'qemu-server');
    const lines = Object.entries({ ...config, digest: '0' }).map(([key, value]) => `${key}: ${value}\n`);
    mkdirSync(configs, { recursive: true });
    writeFileSync(
      join(configs, `${vmid}.conf`),
      `${lines.join('')}\n[PENDING]\nipconfig0: ip=192.0.2.1/24\n`,
    );
  }
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a script beside the guard, in namespaces that end with it. `await COMMAND` repeats a command until it succeeds. */
function onHost(script: string, input = ''): string {
  const start = `
    await() { for _ in $(seq 600); do "$@" >/dev/null 2>&1 && return; sleep 0.1; done; false; }
    mount -t tmpfs none /etc
    ln -s "$1" /etc/pve
    PATH="$1/bin:$PATH" PERL5LIB="$1" perl "$2" watch &
    await grep ${HOST_MARKER} /proc/net/dev`;
  const namespaces = ['--map-root-user', '--net', '--mount', '--pid', '--kill-child'];
  const command = [...namespaces, 'bash', '-ec', `${start}\n${script}`, 'host', folder, GUARD];
  const { status, stdout, stderr } = spawnSync('unshare', command, { input, encoding: 'utf8' });
  if (status !== 0) {
    throw new Error(`The script ended with status ${status}: ${stderr}`);
  }
  return stdout;
}

it("each frame of the table passes the guard exactly if it passes the fake's", async () => {
  const arrived = await probe(SITE, false, async (program) => onHost('python3 -', program));
  const expected = FRAMES.map((one) => {
    const frame = addressFrames(SITE, one, 40_000).at(-1)!;
    const crosses = (port: Port, direction: 'in' | 'out'): boolean => {
      const firewall = { sets: new Map([[SERVICE_SET, port === 'worker' ? SERVED : []]]) };
      return (
        port === 'lan' || passesGuard({ config: configOf(SITE.machines[port]), firewall }, frame, direction)
      );
    };
    const ends = [frame.from, frame.to].map((port) =>
      port === 'lan' ? undefined : { config: configOf(SITE.machines[port]) },
    );
    const arrives =
      crosses(frame.from, 'out') && crosses(frame.to, 'in') && !isErrorBetweenClusters(frame, ...ends);
    return [one.title, arrives] as const;
  });
  expect(arrived).toEqual(Object.fromEntries(expected));
});

it("the guard has the agent's markers for local machines, rules for all machines, and none for other guests", () => {
  const markers = [
    HOST_MARKER,
    ICMP_MARKER,
    ...LOCAL.map(markerOf),
    serviceMarkerOf(8000, SERVED),
    serviceMarkerOf(8002, []),
  ];
  const awaits = markers.map((marker) => `await grep ${marker} /proc/net/dev`).join('\n');
  const devices = onHost(`${awaits}\ncat /proc/net/dev; nft list set bridge quorate ports`).match(/tap\w+/g);
  const ports = [...LOCAL, ELSEWHERE].map(({ vmid }) => `tap${vmid}i0`);
  expect(devices?.sort()).toEqual([...markers, ...ports].sort());
});

it('a service address that leaves the firewall leaves the rules, and the marker shows that', () => {
  const list = 'nft list set bridge quorate senders';
  const [before, after] = onHost(`
    ${list}; echo ---
    mkdir /etc/copy; cp -a /etc/pve/. /etc/copy
    sed -i '/^${SITE.serviceAddress}$/d' /etc/copy/firewall/8000.fw
    ln -s copy /etc/new; mv -T /etc/new /etc/pve
    await grep ${serviceMarkerOf(8000, SERVED.slice(1))} /proc/net/dev; ${list}`).split('---');
  expect([before, after].map((rules) => SERVED.filter((one) => rules?.includes(one)))).toEqual([
    SERVED,
    SERVED.slice(1),
  ]);
});

it('flushed rules are restored', () => {
  const list = 'nft list set bridge quorate ports';
  expect(onHost(`nft flush ruleset; await ${list}; ${list}`)).toContain('tap8000i0');
});

it("a guard that cannot read the cluster's files loses its markers, and keeps its rules", () => {
  const output = onHost('rm /etc/pve; wait; cat /proc/net/dev; nft list set bridge quorate ports');
  expect(output).toContain('tap8000i0');
  expect(output).not.toMatch(/tap[12]i/);
});

describe('machines that migrate to the host', () => {
  const listArrivals = 'nft list map bridge quorate arrivals';
  /** Switches the firewall on, and renames this host, so that all machines are elsewhere until it is `pve1` again. */
  const leave = `
    mkdir /etc/copy; cp -a /etc/pve/. /etc/copy; ln -s copy /etc/new; mv -T /etc/new /etc/pve
    rename() { echo "{\\"nodename\\":\\"$1\\"}" >/etc/pve/new; mv /etc/pve/new /etc/pve/.members; }
    restricted() { ${listArrivals} | grep tap$1i0; }
    released() { ! restricted $1; }
    rename pve3; printf '[OPTIONS]\\n\\nenable: 1\\n' >/etc/pve/firewall/cluster.fw
    await restricted 8000`;
  const restrictedAfter = (script: string): string[] =>
    (onHost(`${leave}\n${script}\n${listArrivals}`).match(/tap\w+/g) ?? []).sort();

  it("without Proxmox's rules, no forbidden frame arrives, and those of the own cluster and KubeSpan do", async () => {
    const arrived = await probe(SITE, false, async (program) => onHost(`${leave}\npython3 -`, program));
    const { worker, controlPlane, otherWorker, otherControlPlane } = SITE.machines;
    const first = [worker.address, controlPlane.address];
    const second = [otherWorker.address, otherControlPlane.address];
    const expected = FRAMES.map((one) => {
      const frame = addressFrames(SITE, one, 40_000).at(-1)!;
      const passes = (port: Port): boolean =>
        port === 'lan' || passesOnArrival(port.startsWith('other') ? second : first, frame);
      return [one.title, one.arrives && passes(frame.from) && passes(frame.to)] as const;
    });
    expect(arrived).toEqual(Object.fromEntries(expected));
  });

  it('their arrival updates the firewall, and each is restricted until its rules exist', () => {
    const script = `rename pve1; await released 8000; ${writeFirewall(8001)}; await released 8001`;
    expect(restrictedAfter(script)).toEqual(['tap8002i0', 'tap8003i0', 'tap8004i0']);
  });

  it('their arrival does not update a firewall that an operator has stopped', () => {
    const script = `touch /etc/stopped; ${writeFirewall(8001)}; rename pve1; await released 8001`;
    const chains = onHost(`${leave}\n${script}\nnft list table bridge proxmox-firewall-guests`);
    expect(chains.match(/guest-\d+-in/g)).toEqual(['guest-8001-in']);
  });

  it.each([
    ['the firewall is off', 'rm /etc/pve/firewall/cluster.fw; await released 8000'],
    ['the guard was stopped', 'kill $!; wait'],
  ])('none is restricted once %s', (_, script) => {
    expect(restrictedAfter(script)).toEqual([]);
  });
});
