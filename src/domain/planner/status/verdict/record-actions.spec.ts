import { A_SPEC, T0, type SnapshotBuilder } from '../../../../../test/support/a-cluster';
import { ago, also, living, silent, word } from '../../../../../test/support/a-running-control-plane';
import { planCluster } from '../../plan-cluster';
import { step } from '../../model/cluster-step';
import type { ClusterPlan, NeededAction } from '../../model/cluster-plan';
import type { ClusterView } from '../../model/cluster-snapshot';
import { recordActions, type StoredActions } from './record-actions';

const MINUTE = 60_000;
const halt: NeededAction = {
  actor: 'tenant',
  cause: 'ConfigRejected',
  notifyAfterMs: 0,
  isTimed: false,
  message: 'halt',
};
const slow: NeededAction = {
  actor: 'tenant',
  cause: 'ManifestFailed',
  notifyAfterMs: 15 * MINUTE,
  isTimed: true,
  message: 'slow',
};
const store: NeededAction = {
  actor: 'platform',
  cause: 'BackupStore',
  notifyAfterMs: 0,
  isTimed: false,
  message: 'store',
};

const needs = (...neededActions: NeededAction[]) => ({
  neededActions,
  replacingSetIds: [],
  steps: [],
  complete: false,
});
const RETRIES = { ...needs(), steps: [step('CreateSecrets', 'demo', 'it has none', {})] };
const COMPLETE = { ...needs(), complete: true };
const withheld = (...actions: NeededAction[]) => ({ ...needs(...actions), isWithheld: true as const });

type Plans = Record<number, Parameters<typeof recordActions>[1]>;

/** The events of plans at the given minutes. */
function eventsOf(plans: Plans): string[] {
  let stored: StoredActions = {};
  return Object.entries(plans).flatMap(([minute, plan]) => {
    const recorded = recordActions(stored, plan, new Date(T0.getTime() + Number(minute) * MINUTE));
    stored = recorded.stored;
    return recorded.events.map(({ type, reason, message }) =>
      type === 'Warning' ? `${minute} ${reason} ${message}` : `${minute} ${reason}`,
    );
  });
}

test.each<[string, Plans, string[]]>([
  ['a halt notifies at once, and once', { 0: needs(halt), 60: needs(halt, halt) }, ['0 ActionRequired halt']],
  [
    'a wait with a delay notifies when that has passed',
    { 0: needs(slow), 14: needs(slow), 15: needs(slow) },
    ['15 ActionRequired slow'],
  ],
  [
    'a wait that ends before its delay notifies nobody, and its next time counts from the start',
    { 0: needs(slow), 14: needs(), 15: needs(slow), 29: needs(slow), 30: COMPLETE },
    [],
  ],
  [
    'an attempt between two waits does not restart the delay',
    { 0: needs(slow), 14: RETRIES, 15: needs(slow) },
    ['15 ActionRequired slow'],
  ],
  [
    'an incident ends at once when all work is done',
    { 0: needs(halt), 1: COMPLETE },
    ['0 ActionRequired halt', '1 ActionResolved'],
  ],
  [
    'an incident ends five minutes after its wait while other work goes on',
    { 0: needs(halt), 1: needs(), 5: needs(), 6: needs() },
    ['0 ActionRequired halt', '6 ActionResolved'],
  ],
  [
    'a retry that soon fails again continues its incident',
    { 0: needs(halt), 1: RETRIES, 4: needs(halt), 7: RETRIES, 11: needs(halt) },
    ['0 ActionRequired halt'],
  ],
  [
    'a second cause notifies again, and the incident ends with the last',
    { 0: needs(halt, slow), 15: needs(halt, slow), 16: needs(slow), 30: needs(slow), 31: COMPLETE },
    ['0 ActionRequired halt', '15 ActionRequired slow', '31 ActionResolved'],
  ],
  [
    'an incident lasts while a second cause awaits its notification',
    { 0: needs(halt), 1: needs(slow), 7: needs(slow), 16: needs(slow), 17: COMPLETE },
    ['0 ActionRequired halt', '16 ActionRequired slow', '17 ActionResolved'],
  ],
  [
    'an incident ends with a second cause that was never announced',
    { 0: needs(halt), 1: needs(slow), 7: needs(slow), 8: needs() },
    ['0 ActionRequired halt', '8 ActionResolved'],
  ],
  [
    'two causes that are due together each notify',
    { 0: needs(slow), 15: needs(halt, slow, store), 16: needs(halt, slow, store) },
    ['15 ActionRequired slow', '15 ActionRequired halt', '15 OperatorActionRequired store'],
  ],
  [
    'two causes with the same message notify once',
    { 0: needs(halt, { ...halt, cause: 'ManifestFailed' }) },
    ['0 ActionRequired halt'],
  ],
  [
    "a wait's delay starts again after a hold has withheld steps",
    { 0: needs(slow), 1: withheld(slow), 60: withheld(slow), 61: needs(slow), 76: needs(slow) },
    ['76 ActionRequired slow'],
  ],
  ['a halt notifies during a hold', { 0: withheld(halt) }, ['0 ActionRequired halt']],
  [
    'an incident lasts while a hold withholds its next attempt',
    { 0: needs(halt), 1: RETRIES, 2: withheld(), 60: withheld(), 61: RETRIES, 62: needs(halt), 70: COMPLETE },
    ['0 ActionRequired halt', '70 ActionResolved'],
  ],
  [
    'the tenant and the operators each have their own incident',
    { 0: needs(halt, store), 1: { ...needs(halt), complete: true } },
    ['0 ActionRequired halt', '0 OperatorActionRequired store', '1 OperatorActionResolved'],
  ],
])('%s', (_, plans, events) => {
  expect(eventsOf(plans)).toEqual(events);
});

test.each([
  ['a wait', needs(halt, slow)],
  ['a hold', withheld(halt, slow)],
])('%s that lasts changes nothing that is stored', (_, plan) => {
  const { stored } = recordActions({}, plan, T0);
  expect(recordActions(stored, plan, new Date(T0.getTime() + MINUTE)).stored).toEqual(stored);
});

test.each([
  ['no hold', {}, [expect.stringMatching(/^60 ActionRequired health check db/)]],
  ['a pause', { pause: word }, []],
  ['a freeze', { freeze: word }, []],
  ['a platform restore', { recovery: { at: T0, backupAt: T0 } }, []],
])('with %s, a health check that has not passed for an hour announces %j', (_, hold, events) => {
  const healthChecks = [{ name: 'db', content: '', intervalSeconds: 30 }];
  const spec = { ...A_SPEC, talosVersion: '1.13.10', healthChecks };
  const plan = planCluster(
    living(3)
      .with({ spec, ...hold })
      .build(),
  );
  expect(eventsOf({ 0: plan, 60: plan })).toEqual(events);
});

test('two machines whose replacements are refused for different reasons each notify with their remedy', () => {
  const plan = planCluster(
    living(5, 'abc')
      .set({ id: 'cps', name: 'control-planes', replicas: 5, sourceKind: 'class' })
      .machine('d', 'down', { ...silent(10 * MINUTE, 'd'), locked: true })
      .machine('e', 'down', { ...silent(10 * MINUTE, 'e'), kept: word })
      .members(also('d'), also('e'))
      .build(),
  );
  expect(eventsOf({ 0: plan, 2: plan }).toSorted()).toEqual([
    expect.stringMatching(/^2 ActionRequired d: .*the machine is locked/),
    expect.stringMatching(/^2 ActionRequired e: .*excluded from replacement/),
  ]);
});

/** A restore that was requested at minute 0, and whose machines are never wiped. */
function restoring(minute: number, hold: Partial<ClusterView> = {}): ClusterPlan {
  const now = new Date(T0.getTime() + minute * MINUTE);
  const restore = {
    ...word,
    at: T0,
    backupId: 'b',
    clusterId: 'c',
    takenAt: T0,
    begunAt: T0,
    formerNodes: [],
  };
  return planCluster(
    living(3)
      .at(now)
      .with({ restore, ...hold })
      .build(),
  );
}

describe.each([
  ['a pause', { pause: word }],
  ['a freeze', { freeze: word }],
  ['a platform restore', { recovery: { at: T0, backupAt: T0 } }],
])('a restore that is held by %s', (_, hold) => {
  test.each([14, 60])('for %i minutes notifies only 15 minutes after the hold', (end) => {
    const during = [0, end - 1].map((minute) => [minute, restoring(minute, hold)] as const);
    const after = [end, end + 14, end + 15].map((minute) => [minute, restoring(minute)] as const);
    expect(eventsOf(Object.fromEntries([...during, ...after]))).toEqual([
      expect.stringMatching(`^${end + 15} OperatorActionRequired demo: the restore has not finished`),
    ]);
  });

  test('on two occasions notifies when its time outside the holds adds up to 15 minutes', () => {
    const plans = {
      5: restoring(5, hold),
      30: restoring(30),
      35: restoring(35, hold),
      60: restoring(60),
      64: restoring(64),
      65: restoring(65),
    };
    expect(eventsOf(plans)).toEqual([expect.stringMatching(/^65 OperatorActionRequired/)]);
  });

  test('after it has notified continues its incident', () => {
    const plans = {
      15: restoring(15),
      16: restoring(16, hold),
      60: restoring(60),
      70: restoring(70),
      80: restoring(80),
    };
    expect(eventsOf(plans)).toEqual([expect.stringMatching(/^15 OperatorActionRequired/)]);
  });
});

test('a hold that ended before a restore was requested does not delay its notification', () => {
  const { stored } = recordActions({}, withheld(), new Date(T0.getTime() - 60 * MINUTE));
  const resumed = recordActions(stored, needs(), new Date(T0.getTime() - 30 * MINUTE));
  const { events } = recordActions(resumed.stored, restoring(15), new Date(T0.getTime() + 15 * MINUTE));
  expect(events).toMatchObject([{ reason: 'OperatorActionRequired' }]);
});

describe('while replacements of a machine keep failing', () => {
  const replacement = { hostname: 'x', replacementRequestId: 'request-c', startedAt: ago(9 * MINUTE) };
  const planOf = (given: SnapshotBuilder, attempt = 1): ClusterPlan =>
    planCluster(given.remediated({ ...replacement, attempt }).build());
  const dead = (marks = {}): SnapshotBuilder =>
    living(3, 'ab')
      .machine('c', 'down', { ...silent(6 * MINUTE, 'c'), ...marks })
      .members(also('c'));
  const starting = (marks = {}): SnapshotBuilder =>
    living(3, 'ab').machine('c', 'installing', { configAppliedAt: ago(MINUTE), ...marks });
  const installFailure = { kind: 'install', message: 'no disk', at: ago(MINUTE) };
  const healthy = (): ClusterPlan =>
    planCluster(
      living(3)
        .remediated({ ...replacement, endedAt: ago(0) })
        .build(),
    );

  test.each([
    [
      'exhausted retries',
      () => planOf(dead(), 4),
      /^5 OperatorActionRequired c: .*4 replacements in a row failed/,
    ],
    [
      'failed installations',
      () => planOf(starting({ installFailure })),
      /^5 OperatorActionRequired c: the Talos installation failed/,
    ],
  ])('%s are one incident, which ends when a replacement is healthy', (_, failed, notification) => {
    const attempt = planOf(starting());
    const pause = planOf(dead());
    const plans = {
      0: failed(),
      5: failed(),
      60: attempt,
      66: attempt,
      70: pause,
      79: pause,
      130: failed(),
      135: failed(),
      190: attempt,
      200: healthy(),
    };
    expect(eventsOf(plans)).toEqual([expect.stringMatching(notification), '200 OperatorActionResolved']);
  });

  test("another set's replacement does not keep the incident open", () => {
    const exhausted = planOf(dead(), 4);
    const other = planCluster(
      starting()
        .remediated({ ...replacement, setId: 'workers' })
        .build(),
    );
    expect(eventsOf({ 0: exhausted, 2: exhausted, 60: other, 65: other })).toContain(
      '65 OperatorActionResolved',
    );
  });

  test('the incident of a protected machine ends once its replacement is allowed', () => {
    const kept = planOf(dead({ kept: word }));
    const attempt = planOf(starting());
    expect(eventsOf({ 0: kept, 2: kept, 60: attempt, 65: attempt })).toContain('65 OperatorActionResolved');
  });
});
