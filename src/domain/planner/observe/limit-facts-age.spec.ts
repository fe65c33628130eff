import { A_CONFIG_CHANGE, aCluster, later, T0 } from '../../../../test/support/a-cluster';
import type { MachineView } from '../model/cluster-snapshot';
import { limitFactsAge } from './limit-facts-age';

const SEEN = later(60_000);
const upgrade = { kind: 'upgrade', target: '1.13.9', bootId: 'b', sentAt: T0 } as const;
const kubernetes = { versions: {}, sent: { component: 'kubelet', target: '1.36.3', sentAt: T0 } } as const;

function worker(marks: Partial<MachineView> = {}): MachineView {
  const given = aCluster(1).set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 1 });
  given.machine('w1', 'ready', { setId: 'w', factsAt: SEEN, configAppliedAt: T0, ...marks });
  const [machine] = given.build().machines;
  if (machine === undefined) {
    throw new Error('there is no machine');
  }
  return machine;
}

test.each<[string, MachineView, number, number]>([
  ['a worker that is well and left alone', worker(), 5_000, 20_000],
  ['one that is not well', worker({ facts: { contact: 'unreachable' } }), 500, 500],
  ['one that nobody has looked at', { ...worker(), facts: undefined }, 500, 500],
  ['its config is being verified', worker({ configChange: A_CONFIG_CHANGE }), 500, 500],
  ['it is drained', worker({ drain: { startedAt: T0, triedAt: T0, left: [] } }), 500, 500],
  ['its kubelet is replaced', worker({ kubernetes }), 500, 500],
  ['it was told to wipe itself', worker({ resetSentAt: T0 }), 500, 500],
  ['it reboots into another Talos', worker({ upgrade }), 50, 50],
  ['its upgrade has failed', worker({ upgrade: { ...upgrade, failure: 'RolledBack' } }), 5_000, 20_000],
])('%s', (_, machine, moving, settled) => {
  const limit = (isSettled: boolean): number => limitFactsAge(machine, { role: 'worker', isSettled });
  expect([limit(false), limit(true)]).toEqual([moving, settled]);
});

test.each<[string, Partial<MachineView>, number]>([
  ['well', {}, 20_000],
  ['silent', { facts: { contact: 'unreachable' } }, 500],
])('an etcd member that is %s is probed before each step', (_, marks, settled) => {
  const [member] = aCluster(1)
    .machine('cp1', 'ready', { factsAt: SEEN, configAppliedAt: T0, ...marks })
    .build().machines;
  const limit = (isSettled: boolean): number =>
    limitFactsAge(member as MachineView, { role: 'control-plane', isSettled });
  expect([limit(false), limit(true)]).toEqual([500, settled]);
});
