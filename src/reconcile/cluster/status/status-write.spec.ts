import {
  aMachineRow,
  anOperationRow,
  aSetRow,
  clusterRows,
  type RowValues,
} from '../../../../test/support/cluster-rows';
import { baselineOf } from '../../../domain/machines/config-change';
import type { ClusterPlan } from '../../../domain/planner/model/cluster-plan';
import { failingCondition } from '../../../domain/planner/status/failing-condition';
import { step } from '../../../domain/planner/model/cluster-step';
import { STEP } from '../../../domain/operations/operation-step';
import type { ConditionDraft } from '../../../domain/shared/condition';
import type { ClusterRow, ClusterRows, MachineRow } from '../cluster-rows';
import { statusWrite as writeOf } from './status-write';
import { NOT_PROBED } from '../../../domain/planner/model/verdict';
import { NONE_RUNNING } from '../../../domain/versions/running-versions';
import { pool, stored } from '../../../../test/support/a-pool';
import { later, SnapshotBuilder } from '../../../../test/support/a-cluster';

const T0 = new Date('2026-01-01T00:00:00Z');
const failing = { ...failingCondition(new TypeError('x')), lastTransitionTime: T0.toISOString() };
const explain = { summary: '', next: [], waiting: [], refused: [] };

function rows(conditions: ClusterRow['conditions'], { cluster, ...more }: RowValues = {}): ClusterRows {
  const verdict = { ...NOT_PROBED, since: T0.toISOString() };
  return clusterRows({
    cluster: { state: 'Pending', conditions, explain, verdict, runningVersions: NONE_RUNNING, ...cluster },
    ...more,
  });
}

const snapshot = new SnapshotBuilder(1).build();

const statusWrite = (given: ClusterRows, planned: ClusterPlan, now: Date): ReturnType<typeof writeOf> =>
  writeOf({ rows: given, snapshot }, planned, now);

function plan(more: Partial<ClusterPlan>): ClusterPlan {
  return {
    steps: [],
    conditions: [],
    state: 'Pending',
    explain,
    requeueAfterMs: undefined,
    complete: false,
    progress: [],
    machines: [],
    stuck: [],
    neededActions: [],
    replacingSetIds: [],
    verdict: NOT_PROBED,
    ...more,
  };
}

describe('a reconcile failure', () => {
  it('stays while there are steps that may fail again', () => {
    const next = step('CreateSecrets', 'demo', 'it has none', {});
    const { changeReport } = statusWrite(rows([failing]), plan({ steps: [next] }), T0) ?? {};
    expect(changeReport).toBeDefined();
    expect(
      statusWrite(rows([failing], { cluster: { changeReport } }), plan({ steps: [next] }), T0),
    ).toBeUndefined();
  });

  it('appears on the running step of an operation', () => {
    const given = rows([failing], { operations: [anOperationRow('create')] });
    const steps = [step('CreateSecrets', 'demo', 'it has none', {})];
    const progress = [{ name: 'Secrets made', state: 'running', message: 'waiting' }] as const;
    expect(statusWrite(given, plan({ steps, progress }), T0)?.operations[0]?.steps).toMatchObject([
      { message: `waiting; ${failing.message}` },
    ]);
  });

  it('is cleared when a plan has no steps', () => {
    expect(statusWrite(rows([failing]), plan({}), T0)?.conditions).toEqual([]);
  });
});

it.each([
  ["only the platform's config", {}, 'Succeeded'],
  ["the tenant's change too", { holdsTenantChange: true }, 'Running'],
] as const)('an update ends or stays open while a budget blocks %s', (_, more, state) => {
  const block = { machineId: 'a', kind: 'config', goal: 'new', budgets: [], since: T0, at: T0 } as const;
  const maintenance = { requested: 1, settled: 1, blockedDrain: { ...block, ...more } };
  const given = rows([], {
    cluster: { maintenance },
    operations: [anOperationRow('update', { state: 'Pending' })],
  });
  const conditions: ConditionDraft[] = [
    { type: 'ConfigUpToDate', status: 'False', reason: 'DisruptionBudget', message: '' },
  ];
  expect(statusWrite(given, plan({ conditions, complete: true }), T0)?.operations).toMatchObject([{ state }]);
});

describe('the operation of an upgrade that was aborted', () => {
  const at = T0;
  const hold = {
    kind: 'aborted',
    by: 'token:ann',
    at,
    reason: 'wrong',
    talosVersion: '',
    kubernetesVersion: '',
  } as const;
  const aborted: ConditionDraft = {
    type: 'TalosUpToDate',
    status: 'False',
    reason: 'Aborted',
    message: 'aborted by ann',
  };
  const stateAfter = (
    createdAt: Date,
    complete: boolean,
    conditions = [aborted],
    kind = 'upgrade',
  ): unknown => {
    const given = rows([], {
      cluster: { upgradeHold: hold },
      operations: [anOperationRow(kind, { createdAt })],
    });
    const written = statusWrite(given, plan({ conditions, complete }), T0);
    return written?.operations.map(({ state, error }) => [state, error?.code]);
  };

  it('fails, and a later one only if it asks for the upgrade too', () => {
    expect(stateAfter(new Date(T0.getTime() - 1), true)).toEqual([['Failed', 'UPGRADE_ABORTED']]);
    expect(stateAfter(later(1), true)).toEqual([['Failed', 'UPGRADE_ABORTED']]);
    expect(stateAfter(later(1), true, [aborted], 'update')).toEqual([['Succeeded', undefined]]);
  });

  it('names its own version if the upgrades of Talos and Kubernetes are both aborted', () => {
    const own: ConditionDraft = {
      ...aborted,
      type: 'KubernetesUpToDate',
      message: 'not on Kubernetes 1.35.4',
    };
    const operations = [anOperationRow('upgrade-kubernetes', { createdAt: T0 })];
    const given = rows([], { cluster: { upgradeHold: hold }, operations });
    const written = statusWrite(given, plan({ conditions: [aborted, own] }), T0);
    expect(written?.operations).toMatchObject([{ error: { message: own.message } }]);
  });

  it('shows no step that would have started after the aborted one', () => {
    const steps = [{ name: STEP.talos, state: 'running', message: '', startedAt: T0.toISOString() }] as const;
    const operations = [anOperationRow('upgrade', { createdAt: T0, steps })];
    const progress = [
      { name: STEP.talos, state: 'held', message: '' },
      { name: STEP.config, state: 'due', message: '' },
    ] as const;
    const given = rows([], { cluster: { upgradeHold: hold }, operations });
    const written = statusWrite(given, plan({ conditions: [aborted], progress }), later(1));
    expect(written?.operations).toMatchObject([{ steps: [{ name: STEP.talos, state: 'failed' }] }]);
  });

  it('continues until the machine being upgraded is back', () => {
    const inFlight: ConditionDraft[] = [
      { ...aborted, reason: 'Upgrading' },
      { ...aborted, type: 'BootstrapManifestsUpToDate' },
    ];
    const unchanged: unknown[] = [];
    expect(stateAfter(new Date(T0.getTime() - 1), false, inFlight)).toEqual(unchanged);
  });
});

test('only the CA rotation operation waits for the new CAs', () => {
  const kinds = ['update', 'rotate-ca'];
  const given = rows([], { operations: kinds.map((kind) => anOperationRow(kind)) });
  const progress = [{ name: STEP.rotation, state: 'running', message: '' }] as const;
  const written = statusWrite(given, plan({ complete: true, progress }), T0);
  expect(written?.operations).toMatchObject([
    { kind: 'update', state: 'Succeeded', steps: [] },
    { kind: 'rotate-ca', state: 'Running', steps: [{ name: STEP.rotation }] },
  ]);
});

test.each([
  ['True', 'Fresh', 'BackedUp'],
  ['False', 'BackupMissed', 'BackupMissed'],
] as const)('a condition that changed to %s with reason %s raises the event %s', (status, reason, told) => {
  const before = { ...failing, type: 'BackedUp', status: status === 'True' ? 'False' : 'True' } as const;
  const conditions = [{ type: 'BackedUp', status, reason, message: 'why' } as const];
  const living = rows([before], { cluster: { state: 'Ready' } });
  const written = statusWrite(living, plan({ state: 'Ready', conditions }), T0);
  expect(written?.events).toEqual([
    { type: status === 'True' ? 'Normal' : 'Warning', reason: told, message: 'why' },
  ]);
});

test.each<[string, ConditionDraft[], boolean]>([
  ['is taken', [{ type: 'BackedUp', status: 'True', reason: 'Fresh', message: '' }], true],
  ['gets a longer interval', [{ type: 'BackedUp', status: 'False', reason: 'Due', message: '' }], true],
  ['is turned off', [], true],
  [
    'belongs to a cluster that is being deleted',
    [{ type: 'Ready', status: 'False', reason: 'Deleting', message: '' }],
    false,
  ],
])(
  'an overdue backup that %s has recovered unless its cluster is leaving, in any state',
  (_, conditions, hasRecovered) => {
    const overdue = rows([{ ...failing, type: 'BackedUp', reason: 'BackupMissed' }]);
    expect(
      statusWrite(overdue, plan({ conditions }), T0)?.events.some(
        ({ reason }) => reason === 'BackupRecovered',
      ),
    ).toBe(hasRecovered);
  },
);

test.each([
  ['Due', ['BackupMissed']],
  ['BackupMissed', []],
] as const)('an overdue first backup whose reason was %s raises the events %j', (reason, raised) => {
  const missed = { type: 'BackedUp', status: 'False', reason: 'BackupMissed', message: 'none yet' } as const;
  const living = rows([{ ...failing, type: 'BackedUp', reason }], { cluster: { state: 'Ready' } });
  const written = statusWrite(living, plan({ state: 'Ready', conditions: [missed] }), T0);
  expect(written?.events.map((event) => event.reason)).toEqual(raised);
});

test.each([
  ['RolledBack', 'ROLLED_BACK'],
  ['UpgradeTimedOut', 'UPGRADE_TIMED_OUT'],
  ['VersionAhead', 'VERSION_AHEAD'],
] as const)('an operation fails when TalosUpToDate has the reason %s', (reason, code) => {
  const operation = anOperationRow('update');
  const given = rows([], { operations: [operation] });
  const condition = { type: 'TalosUpToDate', status: 'False', reason, message: '' } as const;
  const written = statusWrite(given, plan({ conditions: [condition] }), T0);
  expect(written?.operations).toMatchObject([{ state: 'Failed', error: { code } }]);
});

test.each([
  ['remediate', 'RolledBack'],
  ['remediate', 'Aborted'],
  ['restore', 'UpgradeTimedOut'],
  ['restore', 'Aborted'],
  ['restore', 'VersionAhead'],
] as const)('a %s operation goes on when an upgrade ends with %s', (kind, reason) => {
  const asked = { by: 'ann', at: later(1), reason: '' };
  const restore = { ...asked, backupId: 'b', clusterId: 'c', takenAt: T0, formerNodes: [] };
  const given = rows([], {
    operations: [anOperationRow(kind, { state: 'Pending', createdAt: T0 })],
    cluster: {
      upgradeHold: { ...asked, kind: 'aborted', talosVersion: '1.13.9', kubernetesVersion: '1.34.3' },
      ...(kind === 'restore' && { restore }),
    },
  });
  const halted = { type: 'TalosUpToDate', status: 'False', reason, message: '' } as const;
  const written = statusWrite(given, plan({ conditions: [halted], complete: false }), T0);
  expect(written?.operations).toMatchObject([{ state: 'Running' }]);
});

test.each([
  ['fails', [{ type: 'TalosUpToDate', status: 'False', reason: 'RolledBack', message: '' }]],
  ['succeeds', []],
] as const)(
  'an update that %s at the instant when a stored step started keeps that step',
  (_, conditions) => {
    const steps = [
      { name: STEP.config, state: 'running', message: '', startedAt: T0.toISOString() },
    ] as const;
    const given = rows([], { operations: [anOperationRow('update', { steps })] });
    const progress = [{ name: STEP.config, state: 'held', message: '' }] as const;
    const written = statusWrite(given, plan({ conditions, progress, complete: true }), T0);
    expect(written?.operations[0]?.steps[0]).toMatchObject({ name: STEP.config, state: 'stopped' });
  },
);

test.each([
  ['restore', 'Paused', 'Succeeded'],
  ['remediate', 'Paused', 'Succeeded'],
  ['update', 'Paused', 'Running'],
  ['upgrade', 'Paused', 'Running'],
  ['upgrade-kubernetes', 'Paused', 'Running'],
  ['update', 'Locked', 'Succeeded'],
  ['upgrade', 'Locked', 'Succeeded'],
  ['upgrade-kubernetes', 'Locked', 'Succeeded'],
] as const)('a %s operation whose remaining upgrade is %s becomes %s', (kind, reason, is) => {
  const operation = anOperationRow(kind, { state: 'Pending' });
  const given = rows([], { operations: [operation] });
  const left = { type: 'TalosUpToDate', status: 'False', reason, message: '' } as const;
  const written = statusWrite(given, plan({ conditions: [left], complete: true }), T0);
  expect(written?.operations.map(({ state }) => state)).toEqual([is]);
});

test.each([
  ['restore', false, 'Running'],
  ['restore', true, 'Succeeded'],
  ['update', true, 'Succeeded'],
  ['upgrade-kubernetes', true, 'Succeeded'],
  ['upgrade', true, 'Failed'],
])('a halted upgrade does not fail later unrelated operations: %s, done: %s, %s', (kind, complete, is) => {
  const operation = anOperationRow(kind, { state: 'Pending' });
  const halted = { type: 'TalosUpToDate', status: 'False', reason: 'RolledBack', message: '' } as const;
  const before = rows([{ ...halted, lastTransitionTime: T0.toISOString() }]);
  const given = { ...before, operations: [operation] };
  const written = statusWrite(given, plan({ conditions: [halted], complete }), T0);
  expect(written?.operations.map(({ state }) => state)).toEqual([is]);
});

test.each([
  ['update', false, 'Failed'],
  ['restore', false, 'Running'],
  ['restore', true, 'Succeeded'],
  ['remediate', true, 'Succeeded'],
  ['upgrade', false, 'Running'],
])('an earlier rejection fails only template changes: %s, done: %s, %s', (kind, complete, is) => {
  const operation = anOperationRow(kind, { state: 'Pending' });
  for (const [type, reason] of [
    ['ManifestsApplied', 'ManifestRefused'],
    ['ConfigAccepted', 'ConfigRejected'],
  ] as const) {
    const refused = { type, status: 'False', reason, message: '' } as const;
    const before = rows([{ ...refused, lastTransitionTime: T0.toISOString() }]);
    const given = { ...before, operations: [operation] };
    const written = statusWrite(given, plan({ conditions: [refused], complete }), T0);
    expect(written?.operations.map(({ state }) => state)).toEqual([is]);
  }
});

test.each([
  ['running', 'Running'],
  ['done', 'Succeeded'],
] as const)('an update of a ready cluster whose removal of workers is %s is %s', (state, expected) => {
  const steps = [{ name: STEP.removal, state: 'pending', message: '' }] as const;
  const operation = anOperationRow('update', { state: 'Pending', steps });
  const given = rows([], { operations: [operation] });
  const written = statusWrite(
    given,
    plan({ complete: true, progress: [{ name: STEP.removal, state, message: '' }] }),
    T0,
  );
  expect(written?.operations).toMatchObject([{ state: expected, steps: [{ state }] }]);
});

test.each([
  ['Upgrading', ['TalosUpToDate']],
  ['UpgradeTimedOut', ['TalosUpToDate']],
  ['OutsideWindow', []],
  ['Paused', []],
  ['Aborted', []],
  ['RolledBack', []],
  ['VersionAhead', []],
] as const)('TalosUpToDate that turns true from %s raises the events %j', (reason, raised) => {
  const done = { type: 'TalosUpToDate', status: 'True', reason: 'AllAtVersion', message: '' } as const;
  const living = rows([{ ...failing, ...done, status: 'False', reason }], { cluster: { state: 'Ready' } });
  const written = statusWrite(living, plan({ state: 'Ready', conditions: [done] }), T0);
  expect(written?.events.map((event) => event.reason)).toEqual(raised);
});

test.each([
  [true, '1.13.9'],
  [false, undefined],
])(
  'with TalosUpToDate and a machine whose readiness is %s, the reached Talos version is %s',
  (ready, version) => {
    const conditions = [
      { type: 'TalosUpToDate', status: 'True', reason: 'AllAtVersion', message: '' },
    ] as const;
    const machines = [{ id: 'a', ready, conditions: [] }] as unknown as ClusterPlan['machines'];
    expect(statusWrite(rows([]), plan({ conditions, machines }), T0)?.reachedTalos).toBe(version);
  },
);

test.each([
  ['has ended', false, 'Succeeded'],
  ['was only requested', true, 'Running'],
])('while a move runs, the operation of a restore that %s is as expected', (_, isRequested, is) => {
  const given = rows([], { operations: [anOperationRow('restore', { state: 'Pending' })] });
  const hold = { by: 'ann', at: T0, reason: '' };
  const move = {
    ...hold,
    providerId: 'p',
    to: 'p',
    overridesWindow: false,
    state: 'running',
    clock: { state: 'stopped' },
    newMachinesAt: 'target',
  } as const;
  const restore = { ...hold, backupId: 'b', clusterId: 'c', takenAt: T0, formerNodes: [] };
  const cluster = { ...given.cluster, move, ...(isRequested && { restore }) };
  const written = statusWrite({ ...given, cluster }, plan({ complete: false }), T0);
  expect(written?.operations.map(({ state }) => state)).toEqual([is]);
});

describe('while a budget holds the worker x', () => {
  const held = {
    kind: 'Machine',
    name: 'x',
    cause: 'DisruptionBudget',
    waitsFor: 'DisruptionBudget',
    since: T0,
    message: '',
    actor: 'tenant',
    action: '',
    forceable: true,
  } as const;
  const removal = { name: STEP.removal, state: 'running', message: '' } as const;
  const steps = [{ ...removal, startedAt: T0.toISOString() }];

  it.each([
    ['its replacement stays open', 'remediate', { machineId: 'request-x' }, 'Replacement', 'Running'],
    ["another machine's replacement ends", 'remediate', { machineId: 'other' }, 'Replacement', 'Succeeded'],
    ['a rotation ends', 'rotate-ca', {}, 'Replacement', 'Succeeded'],
    ['a restore ends', 'restore', {}, 'Replacement', 'Succeeded'],
    [
      'a sync from before its replacement ends',
      'update',
      { steps, createdAt: T0 },
      'Replacement',
      'Succeeded',
    ],
    ['the sync that removes it stays open', 'update', { steps, createdAt: T0 }, 'ScaleDown', 'Running'],
    ['the sync that removes it gets that step', 'update', { createdAt: T0 }, 'ScaleDown', 'Running'],
    ['a later sync ends', 'update', { steps, createdAt: later(1) }, 'ScaleDown', 'Succeeded'],
  ] as const)('%s', (_what, kind, more, reason, state) => {
    const given = rows([], {
      operations: [anOperationRow(kind, { state: 'Pending', ...more })],
      requests: pool(2).leaving('x', stored('Draining', { reason })).build().requests,
      machines: [aMachineRow('x', { requestId: 'request-x' })],
      marks: [{ kind: 'replace', machineId: 'request-x', by: 'ada', at: T0, reason: '' }],
    });
    const write = statusWrite(given, plan({ complete: true, progress: [removal], stuck: [held] }), T0);
    expect(write?.operations).toMatchObject([{ state }]);
  });
});

test.each([
  ['remediate', 'Talos at its version', 'Succeeded'],
  ['remediate', 'Control plane of its size', 'Running'],
  ['upgrade', 'Talos at its version', 'Running'],
] as const)(
  'while a health check holds an upgrade, an operation %s with the open stage "%s" is %s',
  (kind, name, state) => {
    const refused = [{ action: 'DrainNode', target: 'w', reason: 'HealthCheckNotPassed' } as const];
    const held = plan({
      complete: false,
      progress: [{ name, state: 'running', message: '' }],
      explain: { summary: '', next: [], waiting: [], refused },
    });
    const given = rows([], { operations: [anOperationRow(kind, { state: 'Pending' })] });
    expect(statusWrite(given, held, T0)?.operations).toMatchObject([{ state }]);
  },
);

test.each([
  ['goes on', true, 'Running'],
  ['has ended', false, 'Succeeded'],
])(
  "when a later sync's config is rejected, a restore that %s does not fail",
  (_title, isRestoring, state) => {
    const restore = {
      by: 'ann',
      at: T0,
      reason: '',
      backupId: 'b',
      clusterId: 'c',
      takenAt: T0,
      formerNodes: [],
    };
    const operations = ['restore', 'update'].map((kind) => anOperationRow(kind, { state: 'Pending' }));
    const given = rows([], { operations, cluster: isRestoring ? { restore } : {} });
    const conditions: ConditionDraft[] = [
      { type: 'Ready', status: 'True', reason: 'ControlPlaneReady', message: '' },
      { type: 'ConfigAccepted', status: 'False', reason: 'ConfigRejected', message: '' },
    ];
    expect(statusWrite(given, plan({ conditions }), T0)?.operations).toMatchObject([
      { state },
      { state: 'Failed', steps: [{ name: STEP.config, state: 'failed' }] },
    ]);
  },
);

test.each([
  ['x', 'the control plane is ready; the removal of x finishes in the background'],
  ['y', 'the summary'],
])('an update that succeeds while x leaves and the cluster waits for %s says "%s"', (on, message) => {
  const given = rows([], {
    operations: [anOperationRow('update')],
    requests: pool(2).leaving('x', stored('Wiping')).build().requests,
    machines: [aMachineRow('x', { requestId: 'request-x', hostname: 'x' })],
  });
  const waiting = [{ on, cause: 'ResetNotConfirmed', message: '' }] as const;
  const done = plan({
    state: 'Ready',
    complete: true,
    explain: { ...explain, summary: 'the summary', waiting },
  });
  expect(statusWrite(given, done, T0)?.operations).toMatchObject([{ state: 'Succeeded', message }]);
});

describe("the wait of a cluster's platform config", () => {
  const minute = (n: number): Date => new Date(T0.getTime() + n * 60_000);
  const has = (type: ConditionDraft['type'], reason: ConditionDraft['reason']) =>
    ({ type, status: reason === 'AllApplied' ? 'True' : 'False', reason, message: reason }) as const;
  const agents = (configs: ConditionDraft['reason'], restart: ConditionDraft['reason']) => ({
    conditions: [has('ConfigUpToDate', configs), has('KonnectivityUpToDate', restart)],
  });
  const baseline = baselineOf(undefined, 'control-plane');
  const sets = [aSetRow(), aSetRow({ id: 'pool', role: 'worker' })];

  /** What a reconcile plans, and its one machine. */
  type Pass = readonly [Partial<ClusterPlan>, Partial<MachineRow>?];

  /** Stores a status each minute. The cluster names another config at minute 0, and the passes follow. */
  function waitAfter(passes: readonly Pass[]) {
    const earlier = { from: minute(-9).toISOString(), until: minute(-8).toISOString() };
    let cluster: Partial<ClusterRow> = {
      platformConfigId: 'new',
      observedPlatformConfigId: 'old',
      verdict: { ...NOT_PROBED, configWait: earlier },
    };
    for (const [index, [planned, machine]] of [[{}] as Pass, ...passes].entries()) {
      const machines = [aMachineRow('m', { configAppliedAt: minute(-8), ...machine })];
      const written = statusWrite(rows([], { cluster, sets, machines }), plan(planned), minute(index));
      const { verdict, observedPlatformConfigId } = written ?? cluster;
      cluster = { ...cluster, verdict, observedPlatformConfigId };
    }
    return cluster.verdict?.configWait;
  }

  it.each<[string, Pass]>([
    ['an unreachable machine is due for the config', [{ conditions: [has('ConfigUpToDate', 'Applying')] }]],
    ['a worker gets a config', [{}, { setId: 'pool', configAppliedAt: minute(1) }]],
    ["a webhook blocks the agents' restart", [agents('AllApplied', 'WebhookCanBlock')]],
    ["a pause withholds the agents' restart", [{ ...agents('AllApplied', 'Applying'), isWithheld: true }]],
    ['an earlier restart of the agents is unfinished', [agents('OutsideWindow', 'Applying')]],
  ])('lasts while %s', (_, pass) => {
    expect(waitAfter([pass])).toEqual({ from: minute(0).toISOString() });
  });

  it.each<[string, Pass[]]>([
    [
      'a config that is not acknowledged',
      [[{}], [{}, { configChange: { hash: 'h', sentAt: minute(1), baseline } }]],
    ],
    ['the first config of a new machine', [[{}], [{}, { configAppliedAt: minute(1) }]]],
    [
      'the first of two configs',
      [
        [{}, { configAppliedAt: minute(1) }],
        [{}, { configAppliedAt: minute(2) }],
      ],
    ],
    ['a plan with nothing left to apply', [[{ conditions: [has('ConfigUpToDate', 'AllApplied')] }]]],
    ["the agents' restart", [[agents('AllApplied', 'Applying')]]],
    ["the agents' restart beside a locked machine", [[agents('Locked', 'Applying')]]],
  ])('ends at the time of %s', (_, passes) => {
    expect(waitAfter(passes)).toEqual({ from: minute(0).toISOString(), until: minute(1).toISOString() });
  });
});

describe('a Talos upgrade that halts', () => {
  const halted = { type: 'TalosUpToDate', status: 'False', reason: 'RolledBack', message: '' } as const;
  const statesOf = (kinds: string[], platformVersions: 'talosVersion'[] = []): unknown => {
    const operations = kinds.map((kind) => anOperationRow(kind, { id: kind }));
    const cluster = { maintenance: { requested: 0, settled: 0, platformVersions } };
    const written = statusWrite(
      rows([], { cluster, operations }),
      plan({ conditions: [halted], complete: true }),
      T0,
    );
    return written?.operations.map(({ state }) => state);
  };

  it('fails both operations of its sync, and a sync that took their place', () => {
    expect(statesOf(['upgrade', 'upgrade-kubernetes'])).toEqual(['Failed', 'Failed']);
    expect(statesOf(['update'])).toEqual(['Failed']);
  });

  it("fails no rotation, and no tenant's sync if the platform began it", () => {
    expect(statesOf(['rotate-ca'])).toEqual(['Succeeded']);
    expect(statesOf(['update'], ['talosVersion'])).toEqual(['Succeeded']);
  });
});

test.each([[['upgrade']], [['upgrade', 'upgrade-kubernetes']]])(
  'with the operations %j, the Talos upgrade does not succeed while a machine does not answer',
  (kinds) => {
    const conditions = (['Ready', 'TalosUpToDate'] as const).map(
      (type) => ({ type, status: 'True', reason: 'AllAtVersion', message: '' }) as const,
    );
    const progress = [{ name: STEP.talos, state: 'unknown', message: '' }] as const;
    const operations = kinds.map((kind) => anOperationRow(kind, { id: kind, state: 'Pending' }));
    const written = statusWrite(rows([], { operations }), plan({ conditions, progress, complete: true }), T0);
    expect(written?.operations[0]).toMatchObject({ kind: 'upgrade', state: 'Running' });
  },
);

it.each([
  [{ awaitsReady: true }, 'Ready', 1],
  [{ awaitsReady: true, state: 'Ready' }, 'Ready', 1],
  [{ awaitsReady: true }, 'Provisioning', 0],
  [{ state: 'Degraded' }, 'Ready', 0],
] as const)('the cluster %j with a plan of %s is announced as ready %d times', (cluster, state, times) => {
  const { events = [], isFirstReady } = statusWrite(rows([], { cluster }), plan({ state }), T0) ?? {};
  expect([events.filter(({ reason }) => reason === 'FirstReady').length, isFirstReady]).toEqual([
    times,
    times === 1,
  ]);
});
