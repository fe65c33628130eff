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

describe('a machine of a managed control plane is closed', () => {
  test.each<[string, Asked]>([
    ['by hostname', { node: ['shop-cp-1'] }],
    ['by hostname in capitals', { node: ['SHOP-CP-1'] }],
    ['by id', { node: ['id-cp'] }],
    ['by address', { node: ['10.0.0.1'] }],
    ['by IPv6 address', { node: ['[fd00::1]'] }],
    ['with the name of its cluster', { node: ['shop/shop-cp-1'] }],
    ['in a list of one', { nodes: ['shop-cp-1'] }],
    ['among others', { nodes: ['worker-1', 'shop-cp-1', 'worker-2'] }],
    ['in a list that is one value', { nodes: ['worker-1,10.0.0.1'] }],
    ['in a list, beside a node that is open', { node: ['worker-1'], nodes: ['id-cp'] }],
    ['for methods that nobody knows', { method: '/new.Service/Call', node: ['shop-cp-1'] }],
    ['for methods that are closed anyway', { method: 'Reset', node: ['shop-cp-1'] }],
  ])('%s', (_, asked) => {
    expect(judge(asked)).toBe('MANAGED_RESOURCE');
  });

  test('a call without a target has no default endpoint', () => {
    expect(judge({})).toBe('NODE_MISSING');
  });

  test('to platform operators', () => {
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
    ['once, named twice', { nodes: ['worker-1', 'worker-1'] }, 'worker-1 as os:operator merged'],
    ['in a stream', { method: 'Logs', nodes: ['worker-1'] }, 'worker-1 as os:operator in a stream'],
    ['for unknown methods', { method: '/new.Service/Call', node: ['worker-1'] }, 'worker-1 as os:operator'],
    ['as the endpoint', { cluster: OWN }, 'own-cp-1 as os:operator'],
  ])('%s', (_, asked, reached) => {
    expect(judge(asked)).toBe(reached);
  });
});

test.each<[string, Asked, string]>([
  ['a machine that is not there', { node: ['nowhere'] }, 'CLUSTER_MACHINE_NOT_FOUND'],
  ['a machine of another cluster', { node: ['own/own-worker'] }, 'CLUSTER_MACHINE_NOT_FOUND'],
  ['an address that two machines claim', { node: ['10.0.1.2'] }, 'NODE_AMBIGUOUS'],
  ['a machine in maintenance mode', { node: ['worker-new'] }, 'NODE_NOT_CONFIGURED'],
  ['two values where there is one', { node: ['worker-1', 'worker-2'] }, 'ONE_NODE_ONLY'],
  [
    'several for what Talos merges not',
    { method: '/cosi.resource.State/Get', nodes: ['worker-1'] },
    'ONE_NODE_ONLY',
  ],
  ['more than a call may name', { nodes: Array.from({ length: 101 }, (_, n) => `w${n}`) }, 'TOO_MANY_NODES'],
])('refused: %s', (_, asked, code) => {
  expect(judge(asked)).toBe(code);
});

test.each([
  ['the token with which machines join', 'Read Copy Kubeconfig GenerateClientConfiguration'],
  ['the config, the version and the end of a machine', 'ApplyConfiguration Upgrade Rollback Reset Bootstrap'],
  ['etcd’s members', 'EtcdLeaveCluster EtcdRemoveMemberByID EtcdForfeitLeadership EtcdRecover'],
])('no tenant gets at %s, on any machine', (_, methods) => {
  const codes = methods.split(' ').map((method) => judge({ role: 'admin', method, node: ['worker-1'] }));
  expect(new Set(codes)).toEqual(new Set(['TALOS_METHOD_CLOSED']));
});

test.each([
  'machine.MachineService/Reset',
  '//machine.MachineService/Reset',
  '/machine.MachineService/Reset/',
])('nor by writing the path of a method as %s', (method) =>
  expect(judge({ role: 'admin', method, node: ['worker-1'] })).toBe('TALOS_METHOD_CLOSED'),
);

test('the role at the machine is no more than the role in the tenant, and never os:admin', () => {
  const roles = ROLES.map((role: AccessRole) => [role, judge({ role, node: ['worker-1'] })]);
  expect(Object.fromEntries(roles)).toEqual({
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
