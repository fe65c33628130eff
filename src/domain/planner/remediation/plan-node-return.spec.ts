import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import type { MachineFacts } from '../../machines/machine-facts';
import type { MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { REGISTRATION_GRACE_MS, RESTART_RETRY_MS } from './plan-node-return';
import { stored } from '../../../../test/support/a-pool';

const FIRST_REGISTRATION_GRACE_MS = 15 * 60_000;
const kubelet = { state: 'Running', healthy: true, since: 'first start' };
const lost: Partial<MachineFacts> = { ready: false, unmetConditions: ['nodeReady'], services: { kubelet } };
const stopped = {
  unmetConditions: ['services', 'nodeReady'],
  services: { kubelet: { state: 'Finished', healthy: false } },
};
const rebooted = (agoMs: number) => ({
  history: { registeredKubelet: 'earlier boot', unhealthySince: later(-agoMs) },
});
/** The state of a machine whose kubelet was restarted `agoMs` ago. */
const asked = (agoMs: number): Pick<MachineView, 'kubernetes'> => ({
  kubernetes: { versions: {}, kubeletRestartedAt: later(-agoMs) },
});

/** Control-plane machines `a`, `b`, `c` and worker `w`. The named ones have lost their Nodes. */
function without(...names: readonly string[]): SnapshotBuilder {
  const given = aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready')
    .set({ id: 'w', name: 'w', role: 'worker', sourceKind: 'class', replicas: 1 })
    .machine('w', 'ready', { setId: 'w' });
  names.forEach((name) =>
    given.seen(name, lost).marked(name, { history: { registeredKubelet: kubelet.since } }),
  );
  return given;
}

test.each<{ name: string; given: SnapshotBuilder; restarted: string[] }>([
  { name: 'a worker whose Node was deleted registers again', given: without('w'), restarted: ['w'] },
  {
    name: 'a control-plane machine whose Node was deleted registers again',
    given: without('b'),
    restarted: ['b'],
  },
  {
    name: 'control-plane kubelets restart one at a time, and worker kubelets together',
    given: without('a', 'b', 'w'),
    restarted: ['a', 'w'],
  },
  {
    name: 'the next control-plane kubelet restarts when the first is back',
    given: without('a', 'b').marked('a', asked(RESTART_RETRY_MS - 1)),
    restarted: [],
  },
  {
    name: 'a restarted kubelet gets time to register',
    given: without('w').marked('w', asked(RESTART_RETRY_MS - 1)),
    restarted: [],
  },
  {
    name: 'an ineffective restart is repeated',
    given: without('w').marked('w', asked(RESTART_RETRY_MS)),
    restarted: ['w'],
  },
  {
    name: 'a NotReady Node needs no restart',
    given: without('w').seen('w', { nodeReady: false }),
    restarted: [],
  },
  {
    name: 'a machine with other problems is not restarted',
    given: without('w').seen('w', { unmetConditions: ['services', 'nodeReady'] }),
    restarted: [],
  },
  {
    name: 'without a Kubernetes API there is nothing to register with',
    given: ['a', 'b', 'c'].reduce((all, name) => all.seen(name, { kubernetesReady: false }), without('w')),
    restarted: [],
  },
  {
    name: 'a kubelet that never registered is not restarted',
    given: without('w').marked('w', { history: { unhealthySince: later(1 - FIRST_REGISTRATION_GRACE_MS) } }),
    restarted: [],
  },
  {
    name: 'a kubelet that was never seen with a Node is restarted after a long timeout',
    given: without('w').marked('w', { history: { unhealthySince: later(-FIRST_REGISTRATION_GRACE_MS) } }),
    restarted: ['w'],
  },
  {
    name: 'a new kubelet process gets time to register',
    given: without('w').marked('w', rebooted(REGISTRATION_GRACE_MS - 1)),
    restarted: [],
  },
  {
    name: 'a new kubelet process is restarted once that time has passed',
    given: without('w').marked('w', rebooted(REGISTRATION_GRACE_MS)),
    restarted: ['w'],
  },
  {
    name: 'a kubelet that an interrupted restart left stopped is started',
    given: without('w').seen('w', stopped).marked('w', asked(RESTART_RETRY_MS)),
    restarted: ['w'],
  },
  {
    name: 'a kubelet that someone else stopped stays stopped',
    given: without('w').seen('w', stopped),
    restarted: [],
  },
  {
    name: 'a machine that is being wiped needs no Node',
    given: without('w').leaving('w', stored('Wiping')),
    restarted: [],
  },
])('$name', ({ given, restarted }) => {
  const { steps } = planCluster(given.build());
  expect(steps.filter(({ type }) => type === 'RestartKubelet').map(({ target }) => target)).toEqual(
    restarted,
  );
});

test('a machine without a Node is reported as waiting for it', () => {
  expect(planCluster(without('w').build()).explain.waiting).toContainEqual({
    on: 'w',
    cause: 'NodeMissing',
    message: 'the Node is missing',
  });
});
