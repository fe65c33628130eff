/** Two clients in namespaces of their own reach the gateway directly, and through HAProxy with the PROXY protocol. */
import { writeFileSync } from 'node:fs';
import type { Cluster } from './support/cluster';
import { eventually } from './support/eventually';
import { daemon, QUORATE, sh } from './support/hosts';
import { BALANCER, type Platform } from './support/platform';

const CLIENTS = { allowed: 5, other: 6 };
const BALANCER_PORT = 9443;
const addressOf = (client: number): string => `203.0.113.${4 * client + 2}`;

export function describeAuthorizedNetworks(cluster: Cluster, platform: () => Platform): void {
  let gatewayPort: number;
  let host: string;
  /** The HTTP status, or 000 if the connection was refused. */
  const ask = (client: number, port: number, flags = ''): Promise<string> =>
    sh(`ip netns exec quorate${client} curl -sk -m 5 -o /dev/null -w '%{http_code}' ${flags} \
      --connect-to ::${QUORATE}:${port} https://${host}/ || true`);

  beforeAll(async () => {
    gatewayPort = Number(platform().serverSettings()['KUBE_GATEWAY_PORT']);
    host =
      /tls-server-name: (.*)/.exec(await platform().cli('cluster', 'kubeconfig', cluster.name))?.[1] ?? '';
    for (const client of Object.values(CLIENTS)) {
      const name = `quorate${client}`;
      const router = `203.0.113.${4 * client + 1}`;
      await sh(`ip netns add ${name}; ip link add ${name} up type veth peer eth0 netns ${name}
        ip address add ${router}/30 dev ${name}
        ip netns exec ${name} sh -ec 'ip link set eth0 up; ip address add ${addressOf(client)}/30 dev eth0; ip route add default via ${router}'`);
    }
    await sh(`ip address add ${BALANCER}/32 dev lo`);
    writeFileSync(
      '/run/tmp/balancer.cfg',
      `global\n  maxconn 100\nlisten gateway\n  mode tcp\n  timeout connect 5s\n  timeout client 1m\n  timeout server 1m
  bind ${QUORATE}:${BALANCER_PORT}\n  server gateway ${QUORATE}:${gatewayPort} source ${BALANCER} send-proxy-v2\n`,
    );
    daemon(['haproxy', '-db', '-f', '/run/tmp/balancer.cfg'], '/run/tmp/balancer.log');
    await eventually(() => expect(ask(CLIENTS.other, BALANCER_PORT)).resolves.toBe('401'));
    await cluster.sync({ konnectivity: true, authorizedNetworks: [addressOf(CLIENTS.allowed), QUORATE] });
  });

  test.each(['directly', 'behind HAProxy'])(
    '%s, the listed client connects and the other does not',
    (path) => {
      const port = path === 'directly' ? gatewayPort : BALANCER_PORT;
      return eventually(async () =>
        expect([await ask(CLIENTS.allowed, port), await ask(CLIENTS.other, port)]).toEqual(['401', '000']),
      );
    },
  );

  test('a PROXY header from a client is refused, whichever address it names', async () => {
    for (const port of [gatewayPort, BALANCER_PORT]) {
      expect(await ask(CLIENTS.allowed, port, '--haproxy-protocol')).toBe('000');
    }
  });

  test('the worker stays Ready, and its logs can be read', () =>
    eventually(async () => {
      expect(await cluster.conditions()).toMatchObject({ WorkersReady: 'True', KonnectivityReady: 'True' });
      expect(await cluster.kubectl('logs app')).toContain('hello from the worker');
    }));
}
