import { readMainOptions } from '../../read-main-options';

const ENV = {
  AGENT_PROVIDER: 'kubevirt',
  AGENT_ENDPOINT: 'localhost:8081',
  AGENT_STATE_DIR: '/state',
  AGENT_CA_FILE: '/ca.pem',
  AGENT_JOIN_TOKEN: 'token',
  AGENT_NAME: 'one',
  AGENT_SITE: 'east',
  KUBEVIRT_NAMESPACE: 'machines',
};

it('reads lists, and requires separate hosts by default', () => {
  const { provider } = readMainOptions({
    ...ENV,
    KUBEVIRT_ZONES: 'a, b',
    KUBEVIRT_EGRESS_CIDRS: 'fd00::/64',
  });
  expect(provider).toMatchObject({
    zones: ['a', 'b'],
    egressCidrs: ['fd00::/64'],
    requireSeparateHosts: true,
  });
});

it.each([
  [{ KUBERNETES_SERVICE_HOST: '10.96.0.1' }, ['1.1.1.1', '8.8.8.8']],
  [{}, ['1.1.1.1', '8.8.8.8']],
  [{ KUBERNETES_SERVICE_HOST: '172.30.0.1' }, []],
  [{ KUBEVIRT_NAMESERVERS: 'cluster' }, []],
  [
    { KUBERNETES_SERVICE_HOST: '172.30.0.1', KUBEVIRT_NAMESERVERS: '10.0.0.2, fd00::53' },
    ['10.0.0.2', 'fd00::53'],
  ],
])('with %j, guests get the resolvers %j', (env, nameservers) => {
  expect(readMainOptions({ ...ENV, ...env }).provider).toMatchObject({ nameservers });
});

it.each([
  ['KUBEVIRT_NAMESERVERS', '10.96.0.10'],
  ['KUBEVIRT_NAMESERVERS', 'dns.example.com'],
  ['KUBEVIRT_NAMESERVERS', '192.0.2.1,192.0.2.2,192.0.2.3,192.0.2.4'],
  ['KUBEVIRT_NAMESPACE', ''],
  ['KUBEVIRT_TRUSTED_NAMESPACE', 'machines'],
  ['KUBEVIRT_INGRESS_CIDRS', '192.0.2.0/33'],
  ['KUBEVIRT_EGRESS_NAMESPACES', 'ingress-nginx,machines'],
  ['KUBEVIRT_EGRESS_CIDRS', '192.0.2.1'],
  ['KUBEVIRT_NETWORK_BINDING', 'masquerade'],
  ['KUBEVIRT_ANTI_AFFINITY', 'yes'],
  ['KUBEVIRT_ACCESS_MODE', 'RWO'],
  ['KUBEVIRT_VOLUME_MODE', 'block'],
  ['AGENT_SITE', 'a,b'],
  ['IMAGE_FACTORY_URL', 'http://factory.example'],
])('rejects %s=%s', (name, value) => {
  expect(() => readMainOptions({ ...ENV, [name]: value })).toThrow(name);
});
