import type { SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, failing, LATE, living, word } from '../../../../test/support/a-running-control-plane';
import type { MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { checkMachineAction } from '../status/check-actions';

const MINUTE = 60_000;
const askedAt = ago(2_000);
const hung = (names: string): SnapshotBuilder => failing(names, 'hung', MINUTE);

const override = (at = askedAt): Partial<MachineView> => ({
  repairAsked: { ...word, kind: 'power-cycle', at, isOverride: true },
  power: { askedAt },
});

/** The order was placed, and no agent has taken it. */
const ordered = (ms = 1_000): Partial<MachineView> => ({
  ...override(ago(ms)),
  repair: { action: 'PowerCycle', at: ago(ms), request: { at: ago(ms).toISOString() } },
  power: { askedAt: ago(ms), undelivered: 'cycle' },
});

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map((step) =>
    step.type === 'EndRequest' ? step.because : `${step.type} ${step.target}`,
  );

const refused = (why: string): string[] => [`the power cycle of c was refused: ${why}`];
const overridden = (): SnapshotBuilder => hung('bc').marked('c', override());
const closedWindow = {
  days: ['sun'],
  start: '12:00',
  durationSeconds: 14_400,
  excludedDates: [],
  timeZone: 'UTC',
} as const;

test.each<[string, SnapshotBuilder, string[]]>([
  ['runs while two machines hang', overridden(), ['RepairMachine c']],
  ['runs while all three hang', hung('abc').marked('c', override()), ['RepairMachine c']],
  [
    'runs outside the maintenance window',
    overridden().with({ spec: { ...overridden().build().cluster.spec, maintenanceWindow: closedWindow } }),
    ['RepairMachine c'],
  ],
  [
    'is refused if the machine responds again',
    hung('b').marked('c', override()),
    refused('the machine responded again'),
  ],
  [
    'is refused if every machine responds again',
    living(3).marked('c', override()),
    refused('the machine responded again'),
  ],
  [
    'is refused if the machine responded, and hangs again',
    overridden().marked('c', { history: { memberId: 'c', returnedAt: ago(1_000) } }),
    refused('the machine responded again'),
  ],
  [
    'is refused if the Kubernetes API has come back, although the machine still hangs',
    overridden().marked('a', { history: { memberId: 'a', apiReturnedAt: ago(1_000) } }),
    refused('the Kubernetes API is available again, and may depend on the machine'),
  ],
  [
    'is refused while another machine is being restarted',
    overridden().marked('b', { repair: { action: 'PowerCycle', at: ago(1_000) } }),
    refused('b is being restarted'),
  ],
  [
    'is refused after a hold of ten minutes',
    hung('bc').marked('c', override(ago(10 * MINUTE))),
    refused('it could not start within 10 minutes'),
  ],
  ['waits while the cluster is paused', overridden().with({ pause: word }), []],
  ['waits while the installation is frozen', overridden().with({ freeze: word }), []],
  [
    'waits after a platform restore',
    overridden().with({ recovery: { at: ago(MINUTE), backupAt: ago(MINUTE) } }),
    [],
  ],
  ['is renewed while the machine hangs', hung('bc').marked('c', ordered(20_000)), ['RenewPowerCycle c']],
  [
    'is not renewed while the cluster is paused',
    hung('bc').marked('c', ordered(20_000)).with({ pause: word }),
    [],
  ],
  ['is withdrawn when the machine recovers', hung('b').marked('c', ordered()), ['WithdrawPowerCycle c']],
  ['is withdrawn when all machines recover', living(3).marked('c', ordered()), ['WithdrawPowerCycle c']],
])('an overridden power cycle %s', (_title, given, steps) => {
  expect(stepsOf(given)).toEqual(steps);
});

test('an overridden power cycle is neither ordered nor renewed in a cluster that is being deleted', () => {
  const steps = [override(), ordered(20_000)].flatMap((marks) =>
    stepsOf(hung('bc').marked('c', marks).with({ deleteRequestedAt: LATE })),
  );
  expect(steps.filter((step) => /Repair|Renew/.test(step))).toEqual([]);
});

test.each<[string, SnapshotBuilder, string, boolean]>([
  ['a hung machine while a second hangs', hung('bc'), 'c', true],
  ['the only machine that responds', hung('bc').marked('a', { power: {} }), 'a', false],
  ['a machine of a paused cluster', hung('bc').with({ pause: word }), 'c', false],
  [
    'a machine whose provider is offline',
    hung('bc').requested('c', { providerHealth: 'Offline' }),
    'c',
    false,
  ],
  [
    'a machine while a member is being removed',
    hung('bc').with({ membershipChange: { memberId: 'b', sentAt: LATE } }),
    'c',
    false,
  ],
])('only a refusal that a hang causes can be overridden: %s', (_title, given, machine, expected) => {
  const no = checkMachineAction(given.build(), machine, 'power-cycle');
  expect([no !== undefined, no?.isOverridable === true]).toEqual([true, expected]);
});
