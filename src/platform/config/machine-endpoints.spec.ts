import { loadConfig } from './config';
import { machineEndpointsOf } from './machine-endpoints';

test('machines get the external host and ports of every service that they use, except the public discovery service', () => {
  const { values } = loadConfig({
    DATABASE_URL: 'postgresql://app@localhost/q',
    DATABASE_SYSTEM_URL: 'postgresql://system@localhost/q',
    SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
    PUBLIC_URL: 'https://q.example',
    LINK_URL: 'https://link.example:8090',
    EMBEDDED_DISCOVERY_URL: 'https://discovery.example',
    IMAGE_FACTORY_URL: 'https://factory.example',
    KUBE_GATEWAY_ADDRESS: 'kube.example:6443',
    TALOS_PROXY_ADDRESS: 'talos.example:50000',
    PROVIDER_NAMES: 'agents.example',
  });
  expect(
    machineEndpointsOf(values).map((one) => `${one.protocol} ${one.host} ${one.firstPort}-${one.lastPort}`),
  ).toEqual([
    'tcp q.example 443-443',
    'tcp link.example 8090-8090',
    'tcp discovery.example 443-443',
    'tcp factory.example 443-443',
    'udp link.example 50180-50180',
    'tcp agents.example 8081-8081',
    'tcp kube.example 6443-6443',
    'tcp kube.example 20000-21999',
  ]);
});
