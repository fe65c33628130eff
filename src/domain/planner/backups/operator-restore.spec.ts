import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, failing, LATE, living, stepsOf, word } from '../../../../test/support/a-running-control-plane';
import type { ClusterView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { checkOperatorRestore } from '../status/check-actions';
import type { RestoreView } from '../model/stored/backups';

const MINUTE = 60_000;
const takenAt = ago(20 * MINUTE);
const backup = { failures: 0, newest: { id: 'newest', takenAt } };
const leaderless = { memberId: 'a', members: [], isLearner: false, alarms: [] };

const down = (others: 'gone' | 'down' = 'gone', ms = 3 * MINUTE): SnapshotBuilder =>
  failing('bc', others, ms).with({ backup });
const up = (): SnapshotBuilder => living(3).with({ backup });
const recovery = { at: ago(MINUTE), backupAt: ago(MINUTE) };

test.each<[string, string | undefined, SnapshotBuilder]>([
  ['two machines are destroyed', undefined, down()],
  ['two machines have been unreachable for 15 minutes', undefined, down('down', 15 * MINUTE)],
  ['two machines are unreachable, but may be running', 'MayBeCutOff', down('down')],
  ['the cluster is healthy', 'MayServe', up()],
  ['the outage is not confirmed', 'MayServe', down('gone', MINUTE)],
  [
    'a hung machine still serves',
    'MayServe',
    down('down', 20 * MINUTE).seen('b', { kubernetesAnswers: true }),
  ],
  [
    'only the API servers are down',
    'EtcdMayBeHealthy',
    down().seen('a', { etcd: { ...leaderless, leaderId: 'a' } }),
  ],
  ['there is no backup', 'BackupRequired', down().with({ backup: { failures: 0 } })],
  [
    'a newer backup exists',
    'NotNewestBackup',
    down().with({ backup: { ...backup, newest: { id: 'newer', takenAt } } }),
  ],
  ['the cluster is paused', 'Paused', down().with({ pause: word })],
  ['the installation is frozen', 'PlatformFrozen', down().with({ freeze: word })],
  ['the platform was restored', 'PlatformRestored', down().with({ recovery })],
  ['the cluster is being deleted', 'Deleting', down().with({ deleteRequestedAt: LATE })],
])("when %s, the objection to an operator's restore is %s", (_title, reason, given) => {
  expect(checkOperatorRestore(given.build(), 'newest')?.reason).toBe(reason);
});

const tenants: RestoreView = {
  ...word,
  at: ago(MINUTE),
  checkedAt: ago(MINUTE),
  backupId: 'newest',
  clusterId: 'cluster',
  takenAt,
  formerNodes: [],
};
const restore: RestoreView = { ...tenants, onlyIfDown: true };
const begunAt = ago(1_000);
const begun = {
  restore: { ...restore, begunAt },
  bootstrappedAt: undefined,
} as unknown as Partial<ClusterView>;
const WITHDRAWN = ['WithdrawRestore demo'];
const closedWindow = {
  days: ['sun'],
  start: '12:00',
  durationSeconds: 14_400,
  excludedDates: [],
  timeZone: 'UTC',
} as const;

test.each<[string, SnapshotBuilder, string[]]>([
  ['begins while the cluster is down', down().with({ restore }), ['BeginRestore demo']],
  [
    'begins outside the maintenance window',
    down().with({ restore, spec: { ...down().build().cluster.spec, maintenanceWindow: closedWindow } }),
    ['BeginRestore demo'],
  ],
  ['is withdrawn if the cluster recovered', up().with({ restore }), WITHDRAWN],
  ['is withdrawn if the cluster recovered while its backup was verified', up().with(begun), WITHDRAWN],
  [
    'is withdrawn if only etcd recovered by then',
    down()
      .with(begun)
      .seen('a', { etcd: { ...leaderless, leaderId: 'a' } }),
    WITHDRAWN,
  ],
  ['waits while the cluster is paused', down().with({ restore, pause: word }), []],
  ['waits while the installation is frozen', down().with({ restore, freeze: word }), []],
  ['is withdrawn if the cluster recovers while paused', up().with({ restore, pause: word }), WITHDRAWN],
  ['is withdrawn if the cluster recovers during a freeze', up().with({ ...begun, freeze: word }), WITHDRAWN],
  [
    'is withdrawn after a platform restore, even if the cluster is down',
    down().with({ restore: { ...restore, mayHaveEnded: true }, recovery }),
    WITHDRAWN,
  ],
])("an operator's restore %s", (_title, given, steps) => {
  expect(stepsOf(given)).toEqual(steps);
});

test("an operator's restore wipes the remaining machine if the cluster is still down", () => {
  expect(stepsOf(down().with(begun))).toContain('ResetMachine a');
});

test.each([{ resetSentAt: LATE }, { resetAttempts: { firstAt: LATE, lastAt: LATE } }])(
  "an operator's restore goes on once a machine may be wiped: %j",
  (reset) => {
    expect(stepsOf(up().with(begun).marked('a', reset))).toContain('ResetMachine b');
  },
);

test.each([
  ['before', ago(2 * MINUTE), true],
  ['during', ago(500), false],
])(
  'only an earlier replacement skips the pause between attempts in a restore: one from %s it',
  (_when, startedAt, expected) => {
    const given = down()
      .with(begun)
      .seen('a', { contact: 'maintenance', etcd: undefined })
      .remediated({ hostname: 'old', replacementRequestId: 'request-b', startedAt, endedAt: LATE })
      .remediated({ hostname: 'older', replacementRequestId: 'request-c', startedAt, endedAt: LATE });
    expect(stepsOf(given).includes('Remediate b')).toBe(expected);
  },
);

test("a tenant's restore wipes a cluster that serves", () => {
  expect(stepsOf(up().with({ ...begun, restore: { ...tenants, begunAt } }))).toContain('ResetMachine a');
});

test("a deletion takes the place of an operator's restore", () => {
  const plan = planCluster(down().with({ restore, deleteRequestedAt: LATE }).build());
  expect([plan.state, plan.steps.filter(({ type }) => type.includes('Restore'))]).toEqual(['Deleting', []]);
});
