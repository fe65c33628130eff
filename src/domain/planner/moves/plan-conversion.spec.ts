import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { MINUTE_MS } from '../../shared/units';
import type { ClusterStep } from '../model/cluster-step';
import type { MoveState, MoveView } from '../model/move-view';
import { planCluster } from '../plan-cluster';

const NOW = later(60 * MINUTE_MS);
const SPEC = { ...A_SPEC, features: { ...A_SPEC.features, backupIntervalSeconds: 3600 } };

const moveOf = (state: MoveState): MoveView => ({
  to: 'metal',
  providerId: 'p',
  reason: 'hardening',
  by: 'operator',
  at: T0,
  clock: { state: 'running', since: T0 },
  newMachinesAt: 'target',
  overridesWindow: false,
  converts: true,
  state,
});

/** One exposed member, whose conversion has not begun. */
const requested = (state: MoveState): SnapshotBuilder =>
  aCluster(1)
    .at(NOW)
    .with({ wasReady: true, bootstrappedAt: T0, spec: SPEC, move: moveOf(state) })
    .with({ backup: { newest: { id: 'b', takenAt: NOW }, failures: 0 } })
    .machine('a', 'ready')
    .requested('a', { machineId: 'a', moveSide: 'source', outdated: state === 'running' });

const requestIdsOf = (given: SnapshotBuilder): string[] => given.build().requests.map(({ id }) => id);

const begun = (state: MoveState): SnapshotBuilder =>
  requested(state)
    .with({ conversion: { exposedRequestIds: requestIdsOf(requested(state)) } })
    .marked('a', { awaitsConversion: true });

const withSuccessor = (state: MoveState): SnapshotBuilder =>
  begun(state).machine('n', 'ready').requested('n', { machineId: 'n', moveSide: 'target' });

const TYPES: readonly ClusterStep['type'][] = [
  'AdvanceMove',
  'EndConversion',
  'CreateRequests',
  'RequestDeprovision',
  'GiveUpSuccessor',
];

function stepsOf(given: SnapshotBuilder): ClusterStep[] {
  return planCluster(given.build()).steps.filter(({ type }) => TYPES.includes(type));
}

test('the move records the exposed machines when it starts to run', () => {
  const exposedRequestIds = requestIdsOf(requested('waiting'));
  expect(stepsOf(requested('waiting'))).toMatchObject([
    { state: 'running', conversion: { exposedRequestIds } },
  ]);
});

test('the old machine leaves once its hidden successor serves', () => {
  const move = { ...moveOf('running'), clock: { state: 'running', since: NOW } } as const;
  expect(stepsOf(withSuccessor('running').with({ move }))).toMatchObject([
    { type: 'RequestDeprovision', target: 'a' },
  ]);
});

test('a successor that is not ready, as without its images, leaves for a failure of the platform', () => {
  const given = withSuccessor('running').seen('n', { ready: false, unmetConditions: ['staticPods'] });
  expect(stepsOf(given)).toContainEqual(
    expect.objectContaining({
      type: 'GiveUpSuccessor',
      target: 'n',
      failedChanges: { move: expect.objectContaining({ symptom: 'NotReady', cause: 'platform' }) },
    }),
  );
  expect(stepsOf(given)).not.toContainEqual(expect.objectContaining({ target: 'a' }));
});

test("workers that run no agent halt the move as their tenant's failure, and the successor then leaves", () => {
  const agentless = (state: MoveState): SnapshotBuilder =>
    withSuccessor(state).seen('n', { lacksAgents: true });
  expect(stepsOf(agentless('running'))).toMatchObject([{ state: 'halted', isTenantCause: true }]);
  expect(stepsOf(agentless('halted'))).toMatchObject([{ type: 'RequestDeprovision', target: 'n' }]);
});

test.each<MoveState>(['halted', 'waiting'])(
  'a %s conversion without a hidden machine is taken back',
  (state) => {
    expect(stepsOf(begun(state))).toMatchObject([{ type: 'EndConversion', isComplete: false }]);
  },
);

test('a conversion is complete when no exposed machine is left, also under another move', () => {
  const { converts: _converts, ...move } = moveOf('running');
  const given = requested('waiting').with({ move, conversion: { exposedRequestIds: ['gone'] } });
  expect(stepsOf(given)).toMatchObject([{ type: 'EndConversion', isComplete: true }]);
});
