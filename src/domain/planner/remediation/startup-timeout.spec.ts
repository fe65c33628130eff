import { ago, living, stepsOf } from '../../../../test/support/a-running-control-plane';
import type { MachineFacts } from '../../machines/machine-facts';
import { remember, type Known, type MachineHistory } from '../../machines/machine-history';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { joiningMachines } from '../observe/etcd/joining-machines';

const minutesAgo = (minutes: number): Date => ago(minutes * 60_000);
const down: MachineFacts = { contact: 'unreachable' };
const booting: MachineFacts = { contact: 'configured', stage: 'booting' };
const kubelet = (healthy: boolean): MachineFacts => ({
  ...booting,
  services: { kubelet: { state: 'Running', healthy } },
});

/** The history after a probe every minute. Each state lasts ten minutes, and the last began just now. */
const historyOf = (probes: readonly MachineFacts[], from: Known = { history: {} }): MachineHistory =>
  probes
    .flatMap((facts) => Array<MachineFacts>(10).fill(facts))
    .slice(0, -9)
    .reduce<Known>((known, facts, index, all) => {
      const factsAt = minutesAgo(all.length - 1 - index);
      return { facts, factsAt, history: remember(known, facts, 'control-plane', factsAt) };
    }, from).history;

const starting = (probes: readonly MachineFacts[]): ReturnType<typeof living> =>
  living(3, 'ab').machine('c', 'installing', { configAppliedAt: minutesAgo(50), history: historyOf(probes) });

test.each<[string, MachineFacts[], string[]]>([
  ['reaches a new milestone every 10 minutes is kept', [down, booting, kubelet(false), kubelet(true)], []],
  ['made progress 10 minutes ago is kept', [booting, booting, kubelet(false), down], []],
  ['made no progress for 20 minutes is replaced', [down, booting, booting, booting], ['Remediate c']],
  ['is in a boot loop is replaced', [booting, down, booting, down, booting], ['Remediate c']],
  ['has a flapping kubelet is replaced', [kubelet(true), kubelet(false), kubelet(true)], ['Remediate c']],
])('a machine that was configured 50 minutes ago and %s', (_, probes, steps) => {
  expect(stepsOf(starting(probes))).toEqual(steps);
  expect(joiningMachines(starting(probes).build())).toHaveLength(1 - steps.length);
});

test.each([
  [51, []],
  [50, ['Remediate']],
])(
  'with a limit of %i minutes, a machine that was unreachable for 50 gets the steps %j',
  (minutes, steps) => {
    const snapshot: ClusterSnapshot = { ...starting([down, down]).build(), startupLimitMs: minutes * 60_000 };
    expect(planCluster(snapshot).steps.map(({ type }) => type)).toEqual(steps);
    expect(joiningMachines(snapshot)).toHaveLength(1 - steps.length);
  },
);

test('a machine that was healthy makes progress again only after it was wiped', () => {
  const history = { healthyAt: minutesAgo(60) };
  const wiped = { history, resetSentAt: minutesAgo(30) };
  expect(historyOf([down, booting], { history }).progressAt).toBeUndefined();
  expect(historyOf([{ contact: 'maintenance' }, booting], wiped).progressAt).toEqual(minutesAgo(0));
});
