/** Two replicas of the link role, each in a network namespace of its own, behind a load balancer at Quorate's address. */
import type { ChildProcess } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { exposePostgres } from '../../support/expose-postgres';
import { daemon, QUORATE, sh } from './hosts';
import { LINK_PORT, type Platform } from './platform';

const DIALER_PORT = 8091;
const WIREGUARD_PORT = 50_180;
const SOCKETS = '/run/tmp';

export class Replica {
  readonly name: string;
  readonly address: string;
  process: ChildProcess | undefined;

  constructor(
    private readonly index: number,
    private readonly platform: Platform,
  ) {
    this.name = `quorate${index}`;
    this.address = `203.0.113.${4 * index + 2}`;
  }

  /** Its packets leave with Quorate's address. Its own handshakes are dropped, as a machine's NAT drops those of a pod. */
  connect(): Promise<string> {
    const { name, address } = this;
    const router = `203.0.113.${4 * this.index + 1}`;
    return sh(`ip netns add ${name}
      ip link add ${name} up type veth peer eth0 netns ${name}
      ip address add ${router}/30 dev ${name}
      ip netns exec ${name} sh -ec 'ip link set lo up; ip link set eth0 up; ip address add ${address}/30 dev eth0; ip route add default via ${router}'
      nft add counter balancer ${name}
      nft 'add rule balancer inbound iifname ${name} udp sport ${WIREGUARD_PORT} notrack counter name ${name} @th,64,8 1 drop'`);
  }

  start(): void {
    const settings = this.platform.serverSettings();
    const urls = Object.entries(settings).filter(([name]) => /^DATABASE_.*URL$/.test(name));
    const env = {
      ...settings,
      ...Object.fromEntries(urls.map(([name, url]) => [name, url && `${url}?host=${SOCKETS}`])),
      ROLES: 'link',
      LISTEN_HOST: '0.0.0.0',
      LINK_LISTEN_HOST: '',
      LINK_REPLICA_HOST: this.address,
      LINK_DIALER_PORT: String(DIALER_PORT),
    };
    // A private directory keeps the control sockets of wireguard-go apart.
    const script = `mount -t tmpfs link /run/wireguard; exec ${process.execPath} dist/main.js`;
    const log = `${this.platform.installation.dir}/logs/${this.name}.log`;
    this.process = daemon(['ip', 'netns', 'exec', this.name, 'sh', '-ec', script], log, env);
  }

  async state(): Promise<string | undefined> {
    const url = `http://${this.address}:${DIALER_PORT}/active`;
    const response = await fetch(url, { signal: AbortSignal.timeout(1_000) }).catch(() => undefined);
    return response?.headers.get('quorate-replica-state') ?? undefined;
  }

  async packetsSent(): Promise<number> {
    return Number(/packets (\d+)/.exec(await sh(`nft list counter balancer ${this.name}`))?.[1]);
  }
}

/** HAProxy balances TCP by the documented health check. UDP follows the same check, through stateless NAT. */
export async function startReplicas(platform: Platform): Promise<readonly Replica[]> {
  const { DATABASE_SYSTEM_URL = '', LINK_DIALER_ADDRESS = `127.0.0.1:${DIALER_PORT}` } =
    platform.serverSettings();
  (await exposePostgres(DATABASE_SYSTEM_URL, SOCKETS)).unref();
  await sh(`echo 1 > /proc/sys/net/ipv4/ip_forward
    nft delete table inet quorate${WIREGUARD_PORT} || true
    nft 'table ip balancer {
      chain target { }
      chain inbound { type filter hook prerouting priority raw; iifname wan udp dport ${WIREGUARD_PORT} notrack jump target; }
      chain outbound { type filter hook postrouting priority raw; oifname wan udp sport ${WIREGUARD_PORT} ip saddr set ${QUORATE}; }
    }'`);
  const replicas = [new Replica(1, platform), new Replica(2, platform)];
  for (const replica of replicas) {
    await replica.connect();
    replica.start();
  }
  const listen = (bind: string, port: number): string => `listen port${port}
  bind ${bind}
${replicas.map(({ name, address }) => `  server ${name} ${address}:${port}\n`).join('')}`;
  writeFileSync(
    `${SOCKETS}/haproxy.cfg`,
    `global
  maxconn 1000
defaults
  mode tcp
  timeout connect 2s
  timeout client 1h
  timeout server 1h
  option httpchk GET /active
  default-server check port ${DIALER_PORT} inter 1s rise 1 fall 3 on-marked-down shutdown-sessions
${listen(`${QUORATE}:${LINK_PORT}`, LINK_PORT)}${listen(LINK_DIALER_ADDRESS, DIALER_PORT)}`,
  );
  daemon(['haproxy', '-db', '-f', `${SOCKETS}/haproxy.cfg`], `${platform.installation.dir}/logs/haproxy.log`);
  let target: Replica | undefined;
  const follow = async (replica: Replica): Promise<void> => {
    if (replica !== target && (await replica.state()) === 'active') {
      target = replica;
      await sh(`nft 'flush chain balancer target; add rule balancer target ip daddr set ${replica.address}'`);
    }
  };
  setInterval(() => replicas.forEach((replica) => void follow(replica)), 1_000).unref();
  return replicas;
}
