import { loadConfig } from '../../../platform/config/config';
import { MachineNetworks } from './machine-networks';

const ENVIRONMENT = {
  DATABASE_URL: 'x',
  DATABASE_SYSTEM_URL: 'x',
  SECRETS_KEY: Buffer.alloc(32).toString('base64'),
};

const admits = (networks: string, talosEndpoint: string, kubernetesEndpoint = talosEndpoint): boolean => {
  const config = loadConfig({ ...ENVIRONMENT, TENANT_MACHINE_NETWORKS: networks });
  const machine = { ref: 'vm', machineId: '', addresses: [], failureDomain: null };
  try {
    new MachineNetworks(config.values.TENANT_MACHINE_NETWORKS).admit({
      ...machine,
      talosEndpoint,
      kubernetesEndpoint,
    });
    return true;
  } catch (error) {
    expect(error).toMatchObject({ code: 'MACHINE_ADDRESS_REFUSED' });
    return false;
  }
};

test.each([
  ['', '203.0.113.7:50000', true],
  ['', '[2001:db8::7]:50000', true],
  ['', '10.0.0.7:50000', false],
  ['', '127.0.0.1:5432', false],
  ['', '169.254.169.254:80', false],
  ['', '168.63.129.16:80', false],
  ['', '[::1]:5432', false],
  ['', '[::ffff:10.0.0.7]:50000', false],
  ['', '[64:ff9b::a00:7]:50000', false],
  ['', '[fd00::7]:50000', false],
  ['fc00::/7', '[fd71:756f:7261:7403:1:2:3:4]:50000', false],
  ['::/0', '[FD71:756F:7261:7403::2]:50000', false],
  ['', 'postgres:5432', false],
  ['', 'machine.example.com:50000', false],
  ['', '0x7f000001:80', false],
  ['10.9.0.0/16,fd00:9::/32', '10.9.3.7:50000', true],
  ['10.9.0.0/16,fd00:9::/32', '[fd00:9::7]:50000', true],
  ['10.9.0.0/16,fd00:9::/32', '10.8.0.1:50000', false],
  ['10.9.0.0/16,fd00:9::/32', '203.0.113.7:50000', false],
])('with the networks "%s", a machine at %s is allowed: %s', (networks, endpoint, expected) => {
  expect(admits(networks, endpoint)).toBe(expected);
});

test('a machine whose Kubernetes endpoint is outside the allowed networks is refused', () => {
  expect(admits('', '203.0.113.7:50000', '127.0.0.1:6443')).toBe(false);
});

test.each(['10.0.0.0', '10.0.0.0/33', 'inside/8', '10.0.0.0/8;11.0.0.0/8'])(
  'TENANT_MACHINE_NETWORKS=%s is rejected',
  (text) => {
    expect(() => loadConfig({ ...ENVIRONMENT, TENANT_MACHINE_NETWORKS: text })).toThrow(
      'TENANT_MACHINE_NETWORKS',
    );
  },
);
