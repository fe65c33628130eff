import { aCluster, T0 } from '../../../test/support/a-cluster';
import { planCluster } from '../planner/plan-cluster';
import { advanceSteps } from './advance-steps';
import { endSteps } from './end-steps';
import { STEP, type OperationStep, type Work } from './operation-step';
import { OPERATION_KINDS } from './step-table';

type Key = keyof typeof STEP;
type Seen = Partial<Record<Key, Work['state']>>;

const at = (second: number): Date => new Date(T0.getTime() + second * 1000);
const progressOf = (seen: Seen): Work[] =>
  Object.entries(seen).map(([key, state]) => ({ name: STEP[key as Key], state, message: '' }));

/** Runs one reconcile each second. */
const run = (kind: string, reconciles: readonly (readonly Work[])[]): OperationStep[] =>
  reconciles.reduce<OperationStep[]>(
    (steps, progress, second) =>
      advanceSteps({ kind, steps }, progress, { now: at(second), isOnHold: false }),
    [],
  );

/** Each step's key and state, and the seconds at which it started and ended. */
const outline = (steps: readonly OperationStep[]): string[] =>
  steps.map(({ name, state, startedAt, finishedAt }) => {
    const key = Object.entries(STEP).find(([, value]) => value === name)?.[0];
    const seconds = [startedAt, finishedAt].flatMap((time) =>
      time === undefined ? [] : (Date.parse(time) - T0.getTime()) / 1000,
    );
    return [key, state, ...seconds].join(' ');
  });

test.each<[string, string, Seen[], string[]]>([
  [
    'reboots during an upgrade add no step, and the upgrade keeps its start',
    'upgrade',
    [
      { members: 'done', talos: 'due' },
      { members: 'due', talos: 'unknown' },
      { members: 'done', talos: 'done' },
    ],
    ['talos done 0 2'],
  ],
  [
    'an upgrade of a cluster that is still starting begins after it',
    'upgrade',
    [
      { api: 'due', talos: 'due' },
      { api: 'done', talos: 'due' },
    ],
    ['api done 0 1', 'talos running 1'],
  ],
  [
    'an upgrade that waits for its window starts when that opens',
    'upgrade',
    [{ talos: 'held' }, { talos: 'held' }, { talos: 'due' }],
    ['talos running 2'],
  ],
  [
    'the retry of a config rollout shows no Talos upgrade',
    'upgrade',
    [{ talos: 'done', config: 'due' }],
    ['config running 0'],
  ],
  [
    'a step whose condition turns false again stays done',
    'create',
    [{ api: 'due' }, { api: 'done' }, { api: 'due' }],
    ['api done 0 1'],
  ],
  [
    'an update shows only its work, and a removal runs beside the rest',
    'update',
    [{ talos: 'unknown', config: 'due', manifests: 'done', removal: 'running' }],
    ['config running 0', 'removal running 0'],
  ],
])('%s', (_title, kind, reconciles, expected) => {
  expect(outline(run(kind, reconciles.map(progressOf)))).toEqual(expected);
});

test('on a paused cluster, no step starts', () => {
  const steps = advanceSteps({ kind: 'upgrade', steps: [] }, progressOf({ talos: 'due' }), {
    now: T0,
    isOnHold: true,
  });
  expect(outline(steps)).toEqual(['talos pending']);
});

test('when two of three machines have disappeared, the count is 2 of 3', () => {
  const reconciles = [3, 1].map((left): Work[] => [
    { name: STEP.destroy, state: 'due', message: '', machines: { left } },
  ]);
  expect(run('delete', reconciles)).toMatchObject([{ count: { done: 2, total: 3 } }]);
});

describe("with the planner's progress", () => {
  const serving = (): ReturnType<typeof aCluster> =>
    aCluster(1).with({ bootstrappedAt: T0, wasReady: true }).machine('a', 'ready');
  const stepsOf = (kind: string, ...clusters: ReturnType<typeof aCluster>[]): string[] =>
    outline(
      run(
        kind,
        clusters.map((cluster) => planCluster(cluster.build()).progress),
      ),
    );
  const restore = {
    by: 'ada',
    at: T0,
    reason: '',
    backupId: 'b',
    clusterId: 'c',
    takenAt: T0,
    formerNodes: [],
  };

  test('a creation without secrets has started only its first step', () => {
    const steps = stepsOf('create', aCluster(3).with({ hasSecrets: false }));
    expect(steps.filter((step) => !step.endsWith('pending'))).toEqual(['secrets running 0']);
  });

  test.each<[string, Key, ReturnType<typeof aCluster>]>([
    [
      'that is back on its last good patches',
      'config',
      serving().set({
        id: 'cps',
        name: 'control-planes',
        replicas: 1,
        revert: { hash: 'new', message: 'bad', at: T0, rolledBack: true },
      }),
    ],
    [
      'that runs the Talos release with which it did not come back',
      'talos',
      serving().marked('a', {
        upgrade: {
          kind: 'upgrade',
          target: serving().build().cluster.spec.talosVersion,
          bootId: 'earlier',
          sentAt: T0,
          failure: 'UpgradeTimedOut',
        },
      }),
    ],
  ])('a machine %s is no success of the %s step', (_, key, cluster) => {
    const work = planCluster(cluster.build()).progress.find(({ name }) => name === STEP[key]);
    expect(work?.machines?.left).toBe(1);
  });

  test('a worker that a config does not concern is no success of its step', () => {
    const revert = { hash: 'new', message: 'bad', at: T0, rolledBack: true } as const;
    const cluster = serving()
      .set({ id: 'cps', name: 'control-planes', replicas: 1, revert })
      .set({ id: 'pool', name: 'pool', role: 'worker', sourceKind: 'class', replicas: 1 })
      .machine('w', 'ready', { setId: 'pool' });
    const steps = [{ name: STEP.config, state: 'running', message: '' }] as const;
    const [step] = advanceSteps({ kind: 'update', steps }, planCluster(cluster.build()).progress, {
      now: T0,
      isOnHold: false,
    });
    expect(step?.count).toEqual({ done: 0, total: 1 });
  });

  test('a deletion destroys no machine while it wipes the control plane', () => {
    expect(stepsOf('delete', serving().with({ deleteRequestedAt: T0 }))).toEqual([
      'wipeWorkers done 0 0',
      'wipeControlPlane running 0',
      'destroy pending',
      'records pending',
    ]);
  });

  test.each([
    ['done', { failures: 0, newest: { id: 'n', takenAt: T0 } }],
    ['skipped', { failures: 2, lastFailure: { at: T0, message: '' } }],
  ])('a restore whose safety backup is %s goes on to the wipe', (state, backup) => {
    const steps = stepsOf(
      'restore',
      serving().with({ restore }),
      serving().with({ restore: { ...restore, checkedAt: T0 } }),
      serving().with({ restore: { ...restore, checkedAt: T0 }, backup: { ...backup, askedAt: T0 } }),
      serving().with({ restore: { ...restore, begunAt: T0 }, bootstrappedAt: undefined }),
    );
    expect(steps).toEqual([
      'checkBackup done 0 1',
      `safetyBackup ${state} 1 2`,
      'wipeControlPlane running 2',
      'bootstrap pending',
      'api pending',
    ]);
  });
});

describe('an operation that has ended', () => {
  const steps = run('update', [progressOf({ config: 'due', manifests: 'due', removal: 'running' })]);

  test.each([
    ['Failed', 'CONFIG_REJECTED', ['config failed 0 5', 'removal stopped 0 5', 'manifests pending']],
    [
      'Failed',
      'ROLLED_BACK',
      ['config stopped 0 5', 'removal stopped 0 5', 'talos failed 5 5', 'manifests pending'],
    ],
    ['Superseded', '', ['config stopped 0 5', 'removal stopped 0 5', 'manifests pending']],
  ])('as %s %s has the steps %j, also if it is closed again', (state, code, expected) => {
    const operation = { kind: 'update', state, steps, error: { code } };
    const ended = endSteps(operation, at(5));
    expect(outline(ended)).toEqual(expected);
    expect(endSteps({ ...operation, steps: ended }, at(9))).toEqual(ended);
  });

  test.each([
    [5, undefined],
    [2, { done: 2, total: 5 }],
  ])('with a step that fails after %d of 5 machines has the count %j', (done, count) => {
    const step = { name: STEP.config, state: 'running', message: '', count: { done, total: 5 } } as const;
    const error = { code: 'CONFIG_REJECTED' };
    const [failed] = endSteps({ kind: 'update', state: 'Failed', steps: [step], error }, T0);
    expect([failed?.state, failed?.count]).toEqual(['failed', count]);
  });

  test.each(OPERATION_KINDS)('a %s that fails before its first step has a failed step', (kind) => {
    const ended = endSteps(
      { kind, state: 'Failed', steps: [], error: { code: 'REFUSED', message: 'no' } },
      T0,
    );
    expect(ended).toMatchObject([{ state: 'failed', message: 'no' }]);
  });
});
