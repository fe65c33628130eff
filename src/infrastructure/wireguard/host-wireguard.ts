/** The link's network interface: kernel WireGuard if available, otherwise wireguard-go. */
import { execFile } from 'node:child_process';
import { lookup } from 'node:dns/promises';
import { existsSync } from 'node:fs';
import { LINK_SERVER } from '../../domain/link/link-addresses';
import { WireGuardDevice, type PeerStatus, type WireGuardPeer } from '../../modules/link/link-ports';
import { ConfigError } from '../../platform/config/config';
import { programEnvironment } from '../../platform/config/program-environment';
import { WireGuardGo } from '../../platform/network/wireguard-go';
import { leaseRules, linkFirewall, type OutsidePorts } from './link-firewall';

const MTU = '1280';
const TUN_DEVICE = '/dev/net/tun';
const PEERS_PER_COMMAND = 500;

export class HostWireGuard extends WireGuardDevice {
  private readonly name: string;
  private userspace: WireGuardGo | undefined;
  private stopping = false;

  /** @param onLost called if wireguard-go exits by itself. */
  constructor(
    private readonly ports: OutsidePorts,
    private readonly onLost: (error: Error) => void,
  ) {
    super();
    this.name = `quorate${ports.wireGuard}`;
  }

  /** Resolves with the public key. The firewall comes first, and keeps the outside ports closed until `openFor`. */
  async start(privateKey: string): Promise<string> {
    const { name } = this;
    const { wireGuard, provision } = this.ports;
    try {
      const { address: host } = await lookup(provision.host);
      await run(['nft', '-f', '-'], linkFirewall(name, { wireGuard, provision: { ...provision, host } }));
      await succeeds(['ip', 'link', 'delete', name]);
      await run(['ip', 'link', 'add', name, 'type', 'wireguard']).catch((refusal: unknown) =>
        this.startUserspace(refusal as Error),
      );
      await run(['ip', 'link', 'set', name, 'mtu', MTU, 'up']);
      await run(['ip', 'address', 'add', `${LINK_SERVER}/64`, 'dev', name, 'nodad']);
      await run(
        ['wg', 'set', name, 'listen-port', String(wireGuard), 'private-key', '/dev/stdin'],
        privateKey,
      );
      return (await run(['wg', 'show', name, 'public-key'])).trim();
    } catch (error) {
      throw new ConfigError(
        `The link role cannot set up its interface: ${(error as Error).message}\n` +
          'It needs Linux with IPv6, NET_ADMIN, the programs ip, nft and wg, and kernel WireGuard or wireguard-go.',
      );
    }
  }

  /** Zero closes the outside ports at once. */
  async openFor(ms: number): Promise<void> {
    await run(['nft', leaseRules(this.name, this.ports, ms)]);
  }

  async stop(): Promise<void> {
    this.stopping = true;
    await this.userspace?.process.stop('graceful');
    await succeeds(['ip', 'link', 'delete', this.name]);
    await succeeds(['nft', 'delete', 'table', 'inet', this.name]);
  }

  async listPeers(): Promise<readonly PeerStatus[]> {
    const [, ...lines] = (await run(['wg', 'show', this.name, 'dump'])).trim().split('\n');
    return lines.map((line) => {
      const [publicKey = '', , endpoint = '', allowed = '', handshake = '0'] = line.split('\t');
      return {
        publicKey,
        address: allowed.replace('/128', ''),
        endpoint: endpoint === '(none)' ? null : endpoint,
        handshakeAt: handshake === '0' ? null : new Date(Number(handshake) * 1000),
      };
    });
  }

  async setPeers(peers: readonly WireGuardPeer[], removedKeys: readonly string[]): Promise<void> {
    const changes = [
      ...removedKeys.map((key) => ['peer', key, 'remove']),
      ...peers.map(({ publicKey, address, endpoint }) => [
        'peer',
        publicKey,
        'allowed-ips',
        `${address}/128`,
        // Setting a keepalive starts a handshake at once. The machine would notice a restarted server only minutes later.
        ...(endpoint === null ? [] : ['endpoint', endpoint, 'persistent-keepalive', '65535']),
      ]),
    ];
    for (let at = 0; at < changes.length; at += PEERS_PER_COMMAND) {
      await run(['wg', 'set', this.name, ...changes.slice(at, at + PEERS_PER_COMMAND).flat()]);
    }
  }

  private async startUserspace(refusal: Error): Promise<void> {
    if (!existsSync(TUN_DEVICE)) {
      throw new Error(
        `kernel WireGuard is unavailable (${refusal.message}), and wireguard-go needs ${TUN_DEVICE}, which is missing`,
      );
    }
    const userspace = new WireGuardGo(this.name);
    this.userspace = userspace;
    await userspace.ready();
    void userspace.process.exited.then(
      () => this.stopping || this.onLost(new Error(`wireguard-go exited: ${userspace.lastLine}`)),
    );
  }
}

/** Input goes through `cat`, because these programs open /dev/stdin, which fails on the socket that Node provides. */
function run(command: readonly string[], input?: string): Promise<string> {
  const [program = '', ...args] =
    input === undefined ? command : ['/bin/sh', '-c', 'cat | "$@"', 'sh', ...command];
  const options = { env: programEnvironment(), timeout: 30_000, maxBuffer: 64 * 1024 * 1024 };
  return new Promise((resolve, reject) => {
    const child = execFile(program, args, options, (error, stdout, stderr) =>
      error === null
        ? resolve(stdout)
        : reject(new Error(`${command[0] ?? ''}: ${stderr.split('\n')[0] || String(error.code)}`)),
    );
    child.stdin?.on('error', () => undefined).end(input);
  });
}

const succeeds = (command: readonly string[]): Promise<boolean> =>
  run(command).then(
    () => true,
    () => false,
  );
