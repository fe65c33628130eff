/** The test network: Quorate in the suite's own namespace, and hosts behind a router that admits no inbound connection. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { until } from '../../e2e/support/installation';

export const QUORATE = '192.0.2.1';
export const SUPPORT = '/run/sandbox/repository/test/network/support';
const HOST_PATH = '/run/sandbox/bin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

export const run = ([program = '', ...args]: readonly string[], input = ''): Promise<string> =>
  new Promise((resolve, reject) => {
    const child = execFile(
      program,
      args,
      { timeout: 120_000, killSignal: 'SIGKILL', maxBuffer: 1 << 26 },
      (error, stdout, stderr) =>
        error === null ? resolve(stdout.trim()) : reject(new Error(stderr || error.message)),
    );
    child.stdin?.on('error', () => undefined).end(input);
  });

export const sh = (script: string): Promise<string> => run(['sh', '-ec', script]);

/** It ends with the suite's PID namespace. */
export function daemon(
  [program = '', ...args]: readonly string[],
  logFile: string,
  env = process.env,
): ChildProcess {
  const log = openSync(logFile, 'a');
  return spawn(program, args, { env, stdio: ['ignore', log, log] });
}

export function requireSandbox(): void {
  const isSandboxed =
    existsSync(SUPPORT) &&
    Object.keys(networkInterfaces()).every((name) => /^(lo|wan|quorate\d+)$/.test(name));
  if (!isSandboxed) {
    throw new Error('This suite needs its own namespaces. Run it with: npm run test:network');
  }
}

/** IPv6 forwarding is on, so that only Quorate's firewall keeps peers apart. */
export async function createNetwork(): Promise<void> {
  requireSandbox();
  await sh(`ip link set lo up
    echo 1 > /proc/sys/net/ipv6/conf/all/forwarding
    ip netns add router
    ip link add wan up type veth peer wan netns router
    ip address add ${QUORATE}/24 dev wan
    ip -n router address add 192.0.2.2/24 dev wan
    ip -n router link set wan up
    ip netns exec router sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'
    ip netns exec router nft 'table ip router {
      chain outbound { type nat hook postrouting priority srcnat; oifname wan masquerade; }
      set neighbours { type ifname . ifname; }
      chain transit { type filter hook forward priority filter; policy drop; oifname wan accept; iifname . oifname @neighbours accept; ct state established,related accept; }
    }'`);
}

/** It has a user namespace, so its kubelet cannot change the sysctls or cgroups of the real host. */
export class Host {
  readonly dir: string;
  readonly address: string;
  readonly podSubnet: string;
  private enter: readonly string[] = [];

  constructor(
    readonly name: string,
    private readonly index: number,
  ) {
    this.dir = `/run/sandbox/hosts/${name}`;
    this.address = `198.51.100.${4 * index + 2}`;
    this.podSubnet = `10.244.${index}.0/24`;
  }

  /** @param variables `NAME=VALUE` for the machine's first process. */
  async start(...variables: string[]): Promise<void> {
    const { name, dir, address, index, podSubnet } = this;
    const pid = await this.createNamespaces(200_000 + 65_536 * index);
    const lan = `lan${index}`;
    const router = `198.51.100.${4 * index + 1}`;
    await this.sh(`sh ${SUPPORT}/host-root.sh ${name}`);
    await sh(
      `ip -n router link add ${lan} up type veth peer eth0 netns ${pid}; ip -n router address add ${router}/30 dev ${lan}`,
    );
    await this.sh(
      `ip address add ${address}/30 dev eth0; ip link set eth0 up; ip route add default via ${router}`,
    );
    // Static routes stand in for flannel.
    await sh(`ip -n router route add ${podSubnet} via ${address}`);
    const main = ['node', `${SUPPORT}/machine-main.cjs`, dir, podSubnet];
    const child = daemon([...this.enter, ...variables, ...main], `${dir}/machine.log`);
    await until(
      `${name} has started`,
      300_000,
      () => existsSync(`${dir}/control.sock`) || (child.exitCode ?? undefined),
    );
    if (child.exitCode !== null) {
      throw new Error(`${name} did not start:\n${this.log}`);
    }
  }

  get log(): string {
    return readFileSync(`${this.dir}/machine.log`, 'utf8');
  }

  sh(script: string, input?: string): Promise<string> {
    return run([...this.enter, 'sh', '-ec', script], input);
  }

  /** It runs until the suite ends, or until something on the host ends it. */
  daemon(name: string, command: readonly string[]): void {
    daemon([...this.enter, ...command], `${this.dir}/${name}.log`);
  }

  async blockUdp(): Promise<void> {
    await sh(
      `ip netns exec router nft insert rule router transit ip saddr ${this.address} ip protocol 17 drop`,
    );
  }

  /** Lets the suite's own namespace connect to this host and its pods. */
  async admitSuite(): Promise<void> {
    for (const network of [this.address, this.podSubnet]) {
      await sh(`ip route add ${network} via 192.0.2.2
        ip netns exec router nft insert rule router transit iifname wan ip daddr ${network} accept`);
    }
  }

  /** Hosts behind one NAT reach each other. Otherwise each is behind a NAT of its own. */
  async shareNat(other: Host, isShared = true): Promise<void> {
    const a = `"lan${this.index}"`;
    const b = `"lan${other.index}"`;
    const verb = isShared ? 'add' : 'delete';
    await sh(`ip netns exec router nft '${verb} element router neighbours { ${a} . ${b}, ${b} . ${a} }'`);
  }

  private async createNamespaces(uid: number): Promise<number> {
    mkdirSync(this.dir);
    chownSync(this.dir, uid, uid);
    const flags = ['--user', '--net', '--mount', '--uts', '--ipc'];
    const unshare = [
      'unshare',
      ...flags,
      '--pid',
      '--kill-child',
      'sh',
      '-c',
      'echo started; sleep 1d & wait',
    ];
    const { pid = 0 } = daemon(
      ['setpriv', `--reuid=${uid}`, `--regid=${uid}`, '--clear-groups', ...unshare],
      `${this.dir}/machine.log`,
    );
    await until('the namespaces exist', 60_000, () => this.log.includes('started') || undefined);
    ['uid_map', 'gid_map'].forEach((map) => writeFileSync(`/proc/${pid}/${map}`, `0 ${uid} 65536`));
    this.enter = [
      'nsenter',
      `--target=${pid}`,
      ...flags,
      `--pid=/proc/${pid}/ns/pid_for_children`,
      '/usr/bin/env',
      '-i',
      `PATH=${HOST_PATH}`,
    ];
    return pid;
  }
}
