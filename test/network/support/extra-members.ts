/**
 * Two more API servers, each with its konnectivity server, on the etcd of a one-machine control plane. The simulator
 * cannot join machines on separate hosts, so Quorate does not know them, and the first machine spreads its connections.
 */
import { dirname } from 'node:path';
import { KONNECTIVITY_PORTS } from '../../../src/domain/konnectivity/konnectivity';
import { CHAIN_DIRECTORY, CHAIN_FILE } from '../../../src/domain/konnectivity/serving-chain';
import { eventually } from './eventually';
import { Host } from './hosts';

const ETCD_PORT = 12_379;
const SPREAD_PORT = 18_132;
const FILES = '/system /etc/kubernetes /var/lib/konnectivity/egress.json /var/lib/simulator';

async function commandOf(host: Host, program: string): Promise<string[]> {
  return (await host.sh(`tr '\\0' '\\n' < /proc/$(busybox pidof ${program})/cmdline`)).split('\n');
}

async function listen(host: Host, name: string, address: string, servers: string): Promise<void> {
  const timeouts = ' timeout connect 5s\n timeout client 1h\n timeout server 1h\n';
  await host.sh(
    `cat > /tmp/${name}.cfg`,
    `global\n maxconn 500\nlisten a\n bind ${address}\n${timeouts}${servers}`,
  );
  host.daemon(name, ['haproxy', '-db', '-f', `/tmp/${name}.cfg`]);
}

const forward = (host: Host, name: string, from: string, to: string): Promise<void> =>
  listen(host, name, from, ` server a ${to}\n`);

export async function startExtraMembers(first: Host, firstIndex: number): Promise<Host[]> {
  const hosts = [0, 1].map((at) => new Host(`extra-member-${at}`, firstIndex + at));
  const apiServer = await commandOf(first, 'kube-apiserver');
  const kubelet = await commandOf(first, 'kubelet');
  const flag = (name: string): string =>
    apiServer.find((arg) => arg.startsWith(`--${name}=`))?.split('=')[1] ?? '';
  const socket = new URL(flag('etcd-servers')).pathname;
  const etcd = `unix@${socket}`;
  const files = await first.sh(`tar -czP --exclude=member --exclude='*.log' ${FILES} | base64`);
  await forward(first, 'etcd', `${first.address}:${ETCD_PORT}`, etcd);
  for (const host of hosts) {
    await host.start();
    await host.shareNat(first);
    await host.sh('base64 -d | tar -xzP', files);
    await host.sh(`mkdir -p ${dirname(socket)}`);
    await forward(host, 'etcd', etcd, `${first.address}:${ETCD_PORT}`);
    await forward(host, 'api', `${host.address}:6443`, `127.0.0.1:${flag('secure-port')}`);
    host.daemon('kubelet', kubelet);
    // An API server exits without its serving chain, which the konnectivity server's pod writes.
    await eventually(() => host.sh(`test -f ${CHAIN_DIRECTORY}/${CHAIN_FILE}`));
    host.daemon('kube-apiserver', apiServer);
  }
  await spreadAgents(first, hosts);
  return hosts;
}

/** Like the link and the gateway with three members, sends each agent that comes through the tunnel to any of them. */
async function spreadAgents(first: Host, others: readonly Host[]): Promise<void> {
  const { server } = KONNECTIVITY_PORTS;
  const backends = [first, ...others].map(({ name, address }) => ` server ${name} ${address}:${server}\n`);
  await listen(first, 'agents', `:::${SPREAD_PORT}`, ` balance random(1)\n${backends.join('')}`);
  await first.sh(`nft 'table ip6 spread { chain in { type nat hook prerouting priority dstnat
    iifname siderolink tcp dport ${server} redirect to ${SPREAD_PORT}; }; }'`);
}
