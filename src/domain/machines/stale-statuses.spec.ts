import { T0 } from '../../../test/support/a-cluster';
import { baselineOf, findChangeProblem, NO_EVIDENCE_WAIT_MS } from './config-change';
import { evaluateMachineConditions, evaluateMachineHealth } from './evaluate-machine-health';
import type { MachineFacts } from './machine-facts';
import { failingKinds } from './machine-outages';
import { discardStaleStatuses, STALE_STATUSES } from './stale-statuses';

const FRESH: MachineFacts = {
  contact: 'configured',
  bootId: 'boot',
  stage: 'running',
  ready: true,
  kubernetesReady: true,
  etcd: { memberId: 'a', leaderId: 'a', members: [], isLearner: false, alarms: [] },
  staticPodSpecs: { 'kube-apiserver': 'spec' },
  staticPods: { 'kube-apiserver': true },
  containers: { 'kube-apiserver': { id: 'old', restarts: 0 } },
};
const stale = (more: Partial<MachineFacts> = {}): MachineFacts =>
  discardStaleStatuses({}, { ...FRESH, podStatusesStale: true, ...more });

test('a stale status of a pod that was not ready is unknown, with its cause, and no fault of the machine', () => {
  const facts = stale({
    ready: false,
    unmetConditions: ['staticPods'],
    staticPods: { 'kube-apiserver': false },
  });
  expect(evaluateMachineConditions(facts, 'control-plane')).toContainEqual({
    type: 'StaticPodsReady',
    status: 'Unknown',
    reason: 'PodStatusesStale',
    message: STALE_STATUSES,
  });
  expect(evaluateMachineHealth(facts, 'control-plane').status).toBe('True');
  expect(failingKinds(facts, 'control-plane')).toEqual([]);
});

test('statuses stay stale in the same boot if the certificate cannot be read', () => {
  const known = { bootId: 'boot', hasStaleStatuses: true } as const;
  expect(discardStaleStatuses(known, FRESH).staticPods).toBeUndefined();
  expect(discardStaleStatuses(known, { ...FRESH, bootId: 'next' }).staticPods).toEqual(FRESH.staticPods);
});

test.each([
  ['statuses that were stale before it do not', stale(), stale(), undefined],
  ['statuses that go stale after it', FRESH, stale(), STALE_STATUSES],
  [
    'a failing /readyz beside stale statuses',
    stale(),
    stale({ kubernetesReady: false }),
    'kube-apiserver does not pass /readyz',
  ],
])('what counts against a config change: %s', (_name, before, after, expected) => {
  const change = { hash: 'new', sentAt: T0, baseline: baselineOf(before, 'control-plane') };
  expect(findChangeProblem(change, after, 'control-plane', NO_EVIDENCE_WAIT_MS)?.message).toBe(expected);
});
