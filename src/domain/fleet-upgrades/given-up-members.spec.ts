/** How rollouts count a cluster whose Talos upgrade is given up. */
import type { GivenCluster } from '../../../test/support/a-report';
import { planRollout, type GivenRollout } from '../../../test/support/a-rollout';
import type { Condition } from '../shared/condition';
import type { AttemptEnd } from '../versions/talos-return';
import type { MemberState } from './fleet-member';
import type { FleetUpgradePlan } from './plan-fleet-upgrade';

const STARTED = new Date('2026-06-01T11:00:00Z');
const NOW = new Date('2026-06-01T12:00:00Z');
const TALOS = { talosVersion: '1.13.6' };
const KUBERNETES = { kubernetesVersion: '1.36.3' };

const stopped = (reason: Condition['reason'], ...types: Condition['type'][]): Partial<GivenCluster> => ({
  conditions: ['TalosUpToDate' as const, ...types].map((type) => ({
    type,
    status: 'False',
    reason,
    message: reason,
    lastTransitionTime: STARTED.toISOString(),
  })),
});

const returned = (kind: AttemptEnd['kind'], isTenantFailure = false, at = NOW): Partial<GivenCluster> => ({
  talosVersion: '1.13.5',
  talosReturns: [
    { from: TALOS.talosVersion, at: at.toISOString(), end: { kind, message: kind, isTenantFailure } },
  ],
});

function plan(
  target: Partial<GivenRollout>,
  state: MemberState,
  more: Partial<GivenCluster>,
): FleetUpgradePlan {
  const healthy = { state: 'Ready', isDeleting: false, isObserved: true, takesBack: true, conditions: [] };
  const cluster = { ...TALOS, ...KUBERNETES, ...healthy, ...more };
  const members = [{ clusterId: 'a', name: 'acme/a', state, message: '', cluster }];
  const terms = { stages: ['1'], soakMs: 0, atOnce: 1, stopAfter: 1, forgiven: 0, startedAt: STARTED };
  return planRollout({ ...terms, state: 'Running', members, ...target }, NOW);
}

test.each<[string, Partial<GivenCluster>, object, string]>([
  ['was set back after a halt', returned('halted'), { state: 'Failed' }, 'Halted'],
  ['was set back after a halt on a worker', returned('halted', true), { isTenantFailure: true }, 'Succeeded'],
  ['was set back after an abort', returned('aborted'), { state: 'Skipped', cause: 'Aborted' }, 'Succeeded'],
  ['was set back after a withdrawal', returned('withdrawn'), { cause: 'Withdrawn' }, 'Succeeded'],
  ['wants a withdrawn release', stopped('Withdrawn'), { state: 'Skipped', cause: 'Withdrawn' }, 'Succeeded'],
  [
    'failed before the withdrawal',
    { ...stopped('Withdrawn'), failedOn: ['managed'] },
    { state: 'Failed' },
    'Halted',
  ],
])('an upgrading cluster that %s ends as such', (_, cluster, change, state) => {
  expect(plan(TALOS, 'Upgrading', cluster)).toMatchObject({ state, changes: [change] });
});

test('a new fleet upgrade tries a cluster that has failed in an earlier one', () => {
  expect(plan(TALOS, 'Waiting', returned('halted', false, new Date(0))).begin).toEqual(['a']);
});

test.each<[string, Partial<GivenCluster>, object]>([
  ['halted', stopped('RolledBack'), { state: 'Done' }],
  ['was aborted', stopped('Aborted'), { state: 'Done' }],
  [
    'halted, and is needed',
    stopped('RolledBack', 'KubernetesUpToDate'),
    { state: 'Skipped', cause: 'Unfinished' },
  ],
])('a Talos upgrade that %s fails no rollout of Kubernetes', (_, cluster, change) => {
  expect(plan(KUBERNETES, 'Upgrading', cluster).changes).toMatchObject([change]);
});

test.each<[string, Partial<GivenRollout>, Partial<GivenCluster>, boolean]>([
  ['a Kubernetes patch passes an abort', { kubernetesVersion: '1.36.4' }, stopped('Aborted'), true],
  [
    'a Kubernetes patch waits for a halt of 0.8.0',
    { kubernetesVersion: '1.36.4' },
    { ...stopped('RolledBack'), takesBack: false },
    false,
  ],
  [
    "a Talos patch passes the platform's halt",
    { talosVersion: '1.13.7' },
    { ...stopped('RolledBack'), isPlatformTalos: true },
    true,
  ],
  ["a Talos patch waits for the tenant's halt", { talosVersion: '1.13.7' }, stopped('RolledBack'), false],
  [
    'a Talos patch waits for an abort',
    { talosVersion: '1.13.7' },
    { ...stopped('Aborted'), isPlatformTalos: true },
    false,
  ],
  ['a platform config passes a halt', { platformConfigId: 'next' }, stopped('RolledBack'), true],
])('%s', (_, target, cluster, begins) => {
  expect(plan({ ...target, automatic: true }, 'Waiting', cluster).begin).toEqual(begins ? ['a'] : []);
});
