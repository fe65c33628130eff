import { A_CONFIG_CHANGE, aCluster, later, T0 } from '../../../../../test/support/a-cluster';
import type { MachineView } from '../../model/cluster-snapshot';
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
  ['a healthy idle worker is probed rarely', worker(), 5_000, 20_000],
  ['an unreachable worker is probed often', worker({ facts: { contact: 'unreachable' } }), 500, 500],
  ['a worker without facts is probed often', { ...worker(), facts: undefined }, 500, 500],
  [
    'a worker whose config is being verified is probed often',
    worker({ configChange: A_CONFIG_CHANGE }),
    500,
    500,
  ],
  [
    'a draining worker is probed often',
    worker({ drain: { startedAt: T0, triedAt: T0, left: [] } }),
    500,
    500,
  ],
  ['a worker in a kubelet upgrade is probed often', worker({ kubernetes }), 500, 500],
  ['a worker that is being reset is probed often', worker({ resetSentAt: T0 }), 500, 500],
  ['a worker in a Talos upgrade is probed most often', worker({ upgrade }), 50, 50],
  [
    'a worker whose upgrade failed is probed rarely',
    worker({ upgrade: { ...upgrade, failure: 'RolledBack' } }),
    5_000,
    20_000,
  ],
])('%s', (_, machine, moving, settled) => {
  const limit = (isSettled: boolean): number => limitFactsAge(machine, { role: 'worker', isSettled });
  expect([limit(false), limit(true)]).toEqual([moving, settled]);
});

test.each<[string, Partial<MachineView>, number]>([
  ['healthy', {}, 20_000],
  ['unreachable', { facts: { contact: 'unreachable' } }, 500],
])('an etcd member that is %s is probed before each step', (_, marks, settled) => {
  const [member] = aCluster(1)
    .machine('cp1', 'ready', { factsAt: SEEN, configAppliedAt: T0, ...marks })
    .build().machines;
  const limit = (isSettled: boolean): number =>
    limitFactsAge(member as MachineView, { role: 'control-plane', isSettled });
  expect([limit(false), limit(true)]).toEqual([500, settled]);
});
