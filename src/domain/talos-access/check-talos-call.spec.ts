import { ROLES, type AccessRole } from '../access/roles';
import { DomainError } from '../shared/errors';
import type { NamedCluster, TalosNode } from './find-nodes';
import { checkTalosCall, type TalosCall } from './check-talos-call';

const MACHINE = '/machine.MachineService/';

const node = (hostname: string, names: string[], values: Partial<TalosNode> = {}): TalosNode => ({
  names: [hostname, ...names],
  hostname,
  role: 'worker',
  managed: false,
  configured: true,
  ...values,
});

/** A cluster with a managed control plane. */
const HOSTED: NamedCluster = {
  name: 'shop',
  nodes: [
    node('shop-cp-1', ['id-cp', '10.0.0.1', 'fd00::1'], { role: 'control-plane', managed: true }),
    node('worker-1', ['id-w1', '10.0.1.1', 'fd00::11']),
    node('worker-2', ['id-w2', '10.0.1.2']),
    node('worker-new', ['id-new'], { configured: false }),
    node('impostor', ['shop-cp-1', '10.0.0.1']),
    node('twin', ['10.0.1.2']),
  ],
};
const OWN: NamedCluster = {
  name: 'own',
  nodes: [node('own-cp-1', ['10.0.2.1'], { role: 'control-plane' }), node('own-worker', [])],
};

interface Asked extends Partial<Omit<TalosCall<TalosNode>, 'method'>> {
  readonly method?: string;
}

/** Returns `hostname as role` for each machine that a call reaches, or the code of the refusal. */
function judge({ method = 'Version', ...asked }: Asked): string {
  try {
    const route = checkTalosCall({
      role: 'operator',
      cluster: HOSTED,
      node: [],
      nodes: [],
      method: method.includes('/') ? method : `${MACHINE}${method}`,
      ...asked,
    });
    const reached = route.kind === 'one' ? [route.node] : route.targets.map((target) => target.node);
    const how = route.kind === 'one' ? '' : route.streams ? ' in a stream' : ' merged';
    return `${reached.map(({ hostname }) => hostname).join()} as ${route.role}${how}`;
  } catch (error) {
    return error instanceof DomainError ? error.code : String(error);
  }
}

describe('a call is refused', () => {
  test.each<[string, Asked]>([
    ['to a managed machine by hostname', { node: ['shop-cp-1'] }],
    ['to a managed machine by upper-case hostname', { node: ['SHOP-CP-1'] }],
    ['to a managed machine by ID', { node: ['id-cp'] }],
    ['to a managed machine by address', { node: ['10.0.0.1'] }],
    ['to a managed machine by IPv6 address', { node: ['[fd00::1]'] }],
    ['to a managed machine as cluster/hostname', { node: ['shop/shop-cp-1'] }],
    ['to a managed machine in a list of one', { nodes: ['shop-cp-1'] }],
    ['to a managed machine listed among workers', { nodes: ['worker-1', 'shop-cp-1', 'worker-2'] }],
    ['to a managed machine in a comma-separated list', { nodes: ['worker-1,10.0.0.1'] }],
    ['to a managed machine in nodes when node names a worker', { node: ['worker-1'], nodes: ['id-cp'] }],
    ['to a managed machine for an unknown method', { method: '/new.Service/Call', node: ['shop-cp-1'] }],
    ['to a managed machine for a blocked method', { method: 'Reset', node: ['shop-cp-1'] }],
  ])('%s', (_, asked) => {
    expect(judge(asked)).toBe('MANAGED_RESOURCE');
  });

  test('without a target, because there is no default endpoint', () => {
    expect(judge({})).toBe('NODE_MISSING');
  });

  test("from a platform operator to a tenant's worker", () => {
    expect(judge({ role: 'platform-admin', node: ['worker-1'] })).toBe('FORBIDDEN');
  });
});

describe('a tenant’s own machine is reached', () => {
  test.each<[string, Asked, string]>([
    ['by hostname', { node: ['worker-1'] }, 'worker-1 as os:operator'],
    ['by id', { node: ['id-w1'] }, 'worker-1 as os:operator'],
    ['by address', { node: ['10.0.1.1'] }, 'worker-1 as os:operator'],
    ['by IPv6 address', { node: ['[FD00::11]'] }, 'worker-1 as os:operator'],
    ['with the name of its cluster', { node: ['shop/worker-1'] }, 'worker-1 as os:operator'],
    ['in a list', { nodes: ['worker-1', 'worker-2'] }, 'worker-1,worker-2 as os:operator merged'],
    ['once when it is listed twice', { nodes: ['worker-1', 'worker-1'] }, 'worker-1 as os:operator merged'],
    ['in a stream', { method: 'Logs', nodes: ['worker-1'] }, 'worker-1 as os:operator in a stream'],
    ['for unknown methods', { method: '/new.Service/Call', node: ['worker-1'] }, 'worker-1 as os:operator'],
    ['by default when the call has no target', { cluster: OWN }, 'own-cp-1 as os:operator'],
  ])('%s', (_, asked, reached) => {
    expect(judge(asked)).toBe(reached);
  });
});

test.each<[string, Asked, string]>([
  ['an unknown machine', { node: ['nowhere'] }, 'CLUSTER_MACHINE_NOT_FOUND'],
  ['a machine of another cluster', { node: ['own/own-worker'] }, 'CLUSTER_MACHINE_NOT_FOUND'],
  ['an address that two machines claim', { node: ['10.0.1.2'] }, 'NODE_AMBIGUOUS'],
  ['a machine in maintenance mode', { node: ['worker-new'] }, 'NODE_NOT_CONFIGURED'],
  ['two values in the node header', { node: ['worker-1', 'worker-2'] }, 'ONE_NODE_ONLY'],
  [
    'the nodes header on a method that Talos cannot merge',
    { method: '/cosi.resource.State/Get', nodes: ['worker-1'] },
    'ONE_NODE_ONLY',
  ],
  ['more than 100 targets', { nodes: Array.from({ length: 101 }, (_, n) => `w${n}`) }, 'TOO_MANY_NODES'],
])('refuses a call with %s', (_, asked, code) => {
  expect(judge(asked)).toBe(code);
});

test.each([
  ['expose credentials', 'Read Copy Kubeconfig GenerateClientConfiguration'],
  ['configure, upgrade, reset or bootstrap a machine', 'ApplyConfiguration Upgrade Rollback Reset Bootstrap'],
  [
    'change etcd membership or data',
    'EtcdLeaveCluster EtcdRemoveMemberByID EtcdForfeitLeadership EtcdRecover',
  ],
])('a tenant admin cannot call methods that %s', (_, methods) => {
  const codes = methods.split(' ').map((method) => judge({ role: 'admin', method, node: ['worker-1'] }));
  expect(new Set(codes)).toEqual(new Set(['TALOS_METHOD_CLOSED']));
});

test.each([
  'machine.MachineService/Reset',
  '//machine.MachineService/Reset',
  '/machine.MachineService/Reset/',
])('a blocked method is also refused when its path is written as %s', (method) =>
  expect(judge({ role: 'admin', method, node: ['worker-1'] })).toBe('TALOS_METHOD_CLOSED'),
);

test('tenant roles map to os:reader or os:operator, never os:admin', () => {
  const roles = ROLES.map((role: AccessRole) => [role, judge({ role, node: ['worker-1'] })]);
  expect(Object.fromEntries(roles)).toEqual({
    guest: 'FORBIDDEN',
    'cluster-guest': 'FORBIDDEN',
    'prefix-operator': 'worker-1 as os:operator',
    viewer: 'worker-1 as os:reader',
    operator: 'worker-1 as os:operator',
    admin: 'worker-1 as os:operator',
    'cluster-viewer': 'worker-1 as os:reader',
    'cluster-operator': 'worker-1 as os:operator',
    'platform-support': 'FORBIDDEN',
    'platform-admin': 'FORBIDDEN',
    'platform-auditor': 'FORBIDDEN',
    'support-viewer': 'worker-1 as os:reader',
    'support-operator': 'worker-1 as os:reader',
  });
});
