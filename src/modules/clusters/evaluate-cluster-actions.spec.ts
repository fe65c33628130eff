import type { Principal } from '../../domain/access/principal';
import type { AccessRole } from '../../domain/access/roles';
import type { ClusterMachineRow, ClusterRow } from './cluster-rows';
import { evaluateClusterActions, evaluateMachineActions, type Viewer } from './evaluate-cluster-actions';

const acme = { id: 't1', name: 'acme' };
const viewer = (role: AccessRole, rest: Partial<Principal> = {}): Viewer => ({
  tenant: acme,
  principal: {
    tokenId: 'k',
    name: 'ci',
    tenantId: 't1',
    tenantName: 'acme',
    role,
    isPlatform: false,
    ...rest,
  },
});
const upToDate = { type: 'TalosUpToDate', status: 'True', reason: 'AsWanted' };
const cluster = (rest: object = {}): ClusterRow =>
  ({
    id: 'c1',
    name: 'shop',
    spec: {},
    upgradeHold: null,
    restore: null,
    caRotation: null,
    deleteRequestedAt: null,
    expiresAt: null,
    bootstrappedAt: new Date(0),
    generation: 1,
    observedGeneration: 1,
    conditions: [upToDate],
    ...rest,
  }) as unknown as ClusterRow;
const machine = (rest: object = {}): ClusterMachineRow =>
  ({
    name: 'w1',
    clusterId: 'c1',
    role: 'worker',
    managed: false,
    state: 'Running',
    marks: [],
    ...rest,
  }) as unknown as ClusterMachineRow;

const codes = ({ refusedActions }: { refusedActions: { action: string; code: string }[] }): object =>
  Object.fromEntries(refusedActions.map(({ action, code }) => [action, code]));

const caRotation = { by: 'ada', at: '2026-01-01T00:00:00Z', reason: 'leaked' };

test.each([
  {
    name: 'an operator, for an idle cluster',
    row: cluster(),
    by: viewer('operator'),
    refused: { 'abort-upgrade': 'NOTHING_TO_ABORT', 'retry-upgrade': 'NOTHING_TO_RETRY' },
  },
  {
    name: 'an operator, for a cluster whose upgrade halted',
    row: cluster({ conditions: [{ ...upToDate, status: 'False', reason: 'RolledBack' }] }),
    by: viewer('operator'),
    refused: {},
  },
  {
    name: 'an operator, for a cluster whose upgrade waits for its maintenance window',
    row: cluster({ conditions: [{ ...upToDate, status: 'False', reason: 'OutsideWindow' }] }),
    by: viewer('operator'),
    refused: { 'retry-upgrade': 'NOTHING_TO_RETRY' },
  },
  {
    name: 'an operator, for a cluster whose upgrade a disruption budget blocks',
    row: cluster({ conditions: [{ ...upToDate, status: 'False', reason: 'DisruptionBudget' }] }),
    by: viewer('operator'),
    refused: { 'retry-upgrade': 'NOTHING_TO_RETRY' },
  },
  {
    name: 'an operator, for a cluster whose machine rejected its first config',
    row: cluster({
      conditions: [upToDate, { type: 'ConfigAccepted', status: 'False', reason: 'ConfigRejected' }],
    }),
    by: viewer('operator'),
    refused: { 'abort-upgrade': 'NOTHING_TO_ABORT' },
  },
  {
    name: 'an operator, for a cluster that is being deleted',
    row: cluster({ deleteRequestedAt: new Date(0), caRotation }),
    by: viewer('operator'),
    refused: {
      'pause-upgrade': 'CLUSTER_DELETING',
      'resume-upgrade': 'CLUSTER_DELETING',
      'abort-upgrade': 'CLUSTER_DELETING',
      'retry-upgrade': 'NOTHING_TO_RETRY',
      scale: 'CLUSTER_DELETING',
      extend: 'CLUSTER_DELETING',
      protect: 'CLUSTER_DELETING',
      'rotate-ca': 'CLUSTER_DELETING',
      check: 'CLUSTER_DELETING',
      kubeconfig: 'CLUSTER_DELETING',
    },
  },
  {
    name: 'an operator, for a new cluster',
    row: cluster({ bootstrappedAt: null, observedGeneration: 0 }),
    by: viewer('operator'),
    refused: {
      'rotate-ca': 'CLUSTER_NOT_READY',
      'retry-upgrade': 'NOTHING_TO_RETRY',
      check: 'CLUSTER_NOT_READY',
      kubeconfig: 'CLUSTER_NOT_READY',
    },
  },
  {
    name: 'an operator, for a cluster in a CA rotation',
    row: cluster({ caRotation }),
    by: viewer('operator'),
    refused: {
      'rotate-ca': 'CA_ROTATION_RUNNING',
      'abort-upgrade': 'NOTHING_TO_ABORT',
      'retry-upgrade': 'NOTHING_TO_RETRY',
    },
  },
])('$name is refused the actions $refused', ({ row, by, refused }) => {
  expect(codes(evaluateClusterActions(row, by))).toEqual({
    extend: 'NO_LIFETIME',
    ...refused,
    'cancel-restore': 'NOTHING_TO_CANCEL',
  });
});

test('a viewer is refused every action but a kubeconfig, with a reason', () => {
  const { allowedActions, refusedActions } = evaluateClusterActions(cluster(), viewer('viewer'));
  expect([allowedActions, new Set(refusedActions.map(({ code }) => code))]).toEqual([
    ['kubeconfig'],
    new Set(['FORBIDDEN']),
  ]);
  expect(refusedActions.find(({ action }) => action === 'pause')?.reason).toBe(
    'role viewer may not pause cluster',
  );
});

test('an elevated support session may act on its cluster, but not fetch a kubeconfig', () => {
  const support = {
    sessionId: 's',
    staff: 'alice',
    reason: 'etcd is slow',
    expiresAt: new Date(),
    clusters: [
      { id: 'c1', name: 'shop', elevated: true },
      { id: 'c2', name: 'other', elevated: false },
    ],
  };
  const by = viewer('support-viewer', { support });
  expect(evaluateClusterActions(cluster(), by).allowedActions).toEqual([
    'pause',
    'resume',
    'pause-upgrade',
    'resume-upgrade',
  ]);
  expect(evaluateClusterActions(cluster({ id: 'c2', name: 'other' }), by).allowedActions).toEqual([]);
  expect(evaluateMachineActions(machine(), by).allowedActions).toContain('remediate');
});

test.each([
  { name: "a tenant's own worker", row: machine(), by: viewer('operator'), refused: {} },
  {
    name: 'a machine that is being removed',
    row: machine({ state: 'Deleting' }),
    by: viewer('operator'),
    refused: { remediate: 'MACHINE_LEAVING' },
  },
  ...['keep', 'lock'].map((kind) => ({
    name: `a worker with the mark ${kind}`,
    row: machine({ marks: [{ kind }] }),
    by: viewer('operator'),
    refused: { remediate: 'REPLACEMENT_REFUSED' },
  })),
  {
    name: "a tenant's own control-plane machine",
    row: machine({ role: 'control-plane' }),
    by: viewer('admin'),
    refused: { lock: 'CONTROL_PLANE_NOT_LOCKED' },
  },
  {
    name: 'a platform machine, for its tenant',
    row: machine({ role: 'control-plane', managed: true }),
    by: viewer('admin'),
    refused: {
      lock: 'MANAGED_RESOURCE',
      unlock: 'MANAGED_RESOURCE',
      keep: 'MANAGED_RESOURCE',
      unkeep: 'MANAGED_RESOURCE',
      remediate: 'MANAGED_RESOURCE',
    },
  },
  {
    name: 'a platform machine, for a platform operator',
    row: machine({ role: 'control-plane', managed: true }),
    by: viewer('platform-admin', { tenantId: 'p', tenantName: 'platform', isPlatform: true }),
    refused: { lock: 'MANAGED_RESOURCE', unlock: 'MANAGED_RESOURCE' },
  },
])('$name has the refused actions $refused', ({ row, by, refused }) => {
  expect(codes(evaluateMachineActions(row, by))).toEqual(refused);
});
