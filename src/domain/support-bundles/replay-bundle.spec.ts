import { aCluster, T0 } from '../../../test/support/a-cluster';
import { CHECKED, pool } from '../../../test/support/a-pool';
import { LATE } from '../../../test/support/a-running-control-plane';
import type { ClusterSnapshot } from '../planner/model/cluster-snapshot';
import { planCluster } from '../planner/plan-cluster';
import { withPlaceholders } from './placeholders';
import { recordDecision, type RecordedDecision } from './record-decision';
import { replayBundle, type ReplayReport } from './replay-bundle';

const record = (snapshot: ClusterSnapshot): RecordedDecision =>
  withPlaceholders((placeholders) => recordDecision(snapshot, placeholders));
const replay = (decision: RecordedDecision | null): ReplayReport | undefined =>
  replayBundle({ sections: { decision } });

const SCALING = aCluster(1)
  .set({
    id: 'pool',
    name: 'etcd',
    role: 'worker',
    sourceKind: 'class',
    replicas: 2,
    requestSet: { id: 'requests', replicas: 1, reshaped: false },
  })
  .build();

test.each([
  ['a pool', SCALING],
  ['a machine', aCluster(1).machine('etcd', 'maintenance').build()],
  ['a cluster', aCluster(1).with({ name: 'etcd', hasSecrets: false }).build()],
])('a step on %s named etcd has its placeholder, and replays as recorded', (_, snapshot) => {
  const decision = record(snapshot);
  expect(JSON.stringify(decision.plan)).not.toContain('"etcd"');
  expect(replay(decision)).toEqual({ isSame: true, text: expect.stringMatching(/Step: \w+ name-/) });
});

test('a step on etcd itself keeps its target beside a machine named etcd', () => {
  const decision = record(
    aCluster(1)
      .with({ bootstrappedAt: T0, defragmentRequest: { by: 'a', at: T0, reason: 'b' } })
      .machine('etcd', 'ready')
      .build(),
  );
  expect(JSON.stringify(decision.plan)).toContain('"target":"etcd"');
  expect(replay(decision)?.isSame).toBe(true);
});

test.each(['autoscaler', 'removal', 'reboot', 'kubelet', '3'])(
  'the removal of a worker named %s, whose health checks have passed, replays as recorded',
  (hostname) => {
    const given = pool(2).with({ spec: CHECKED }).marked('x', { hostname }).leaving('x');
    const { round = '' } =
      planCluster(given.build()).steps.find((one) => one.type === 'RunHealthChecks') ?? {};
    const at = LATE.getTime();
    const results = [
      { name: 'replicas', state: 'passed', message: '', startedAt: at, checkedAt: at } as const,
    ];
    const decision = record(given.with({ healthChecks: { round, results } }).build());
    expect(replay(decision)).toEqual({
      isSame: true,
      text: expect.stringContaining('Step: DrainNode name-'),
    });
  },
);

test('a plan whose keys a formatter has reordered is the recorded plan', () => {
  const { snapshot, plan } = record(SCALING);
  const reordered = Object.fromEntries(Object.entries(plan as object).reverse());
  expect(replay({ snapshot, plan: reordered })?.isSame).toBe(true);
});

test.each([
  [null, true, 'also failed'],
  [{ state: 'Ready' }, false, 'This differs'],
])('if the planner fails and the recorded plan is %j, the same outcome is %s', (plan, isSame, words) => {
  expect(replay({ snapshot: {}, plan })).toEqual({
    isSame,
    text: expect.stringMatching(new RegExp(`^The planner failed: TypeError.*${words}`, 's')),
  });
});

test.each([null, { snapshot: null, plan: null }])('the decision %j has no snapshot', (decision) => {
  expect(replay(decision)).toBeUndefined();
});

test('a failed release keeps the name of its component, which the advice reads', () => {
  const release = {
    at: T0,
    generation: 1,
    symptom: 'ComponentDown',
    cause: 'platform',
    message: 'it crashed',
    talosVersion: '1.14.7',
    component: 'kube-scheduler',
  } as const;
  const { snapshot } = record(aCluster(1).with({ failedChanges: { release } }).build());
  expect(JSON.stringify(snapshot)).toContain('"component":"kube-scheduler"');
});
