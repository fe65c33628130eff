import { serverEnv, type Installation } from './child-env';
import { LOOPBACK } from './network';

const installation = {
  dir: '/data',
  ports: {},
  secrets: { passwords: {} },
  network: LOOPBACK,
  databaseUrl: 'postgresql://127.0.0.1/quorate',
} as Installation;

const LIBVIRT = { host: '192.0.2.1', name: '192.0.2.1', machineNetwork: '192.0.2.1/24' };

afterEach(() => jest.restoreAllMocks());

test.each([
  [{}, 'false'],
  [{ SIMULATOR_ETCD: 'real' }, 'true'],
  [{ BACKUP_DRILLS: 'true' }, 'true'],
  [{ SIMULATOR_ETCD: 'real', BACKUP_DRILLS: 'false' }, 'false'],
])('with the environment %j, the server gets BACKUP_DRILLS=%s', (env, expected) => {
  jest.replaceProperty(process, 'env', env);
  expect(serverEnv(installation).BACKUP_DRILLS).toBe(expected);
});

test.each([
  ['simulated', LOOPBACK, {}, 'registered'],
  ['real', LIBVIRT, {}, 'hidden'],
  ['real', LIBVIRT, { CONTROL_PLANE_NODES: 'registered' }, 'hidden'],
])(
  'on %s machines at %j with the environment %j, control-plane nodes are %s',
  (_, network, env, expected) => {
    jest.replaceProperty(process, 'env', env);
    expect(serverEnv({ ...installation, network }).CONTROL_PLANE_NODES).toBe(expected);
  },
);
