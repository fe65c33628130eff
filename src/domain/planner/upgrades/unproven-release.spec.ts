/** A release with which no member works: how it is kept from other paths, and how its correction gets through. */
import { A_SPEC, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { withFailedRelease } from '../../../../test/support/a-failed-change';
import {
  ago,
  also,
  healthy,
  living,
  silent,
  stepsOf,
} from '../../../../test/support/a-running-control-plane';
import { probed } from '../../../../test/support/probe-history';
import { MINUTE_MS } from '../../shared/units';
import { planCluster } from '../plan-cluster';

const GOOD = A_SPEC.talosVersion;
const BAD = '1.13.10';
const FIXED = '1.13.11';
const backup = { failures: 0, newest: { id: 'b1', takenAt: ago(MINUTE_MS) } };

const wanting = (given: SnapshotBuilder, talosVersion: string, provenTalos = GOOD): SnapshotBuilder =>
  given.with({
    spec: { ...A_SPEC, talosVersion },
    maintenance: { requested: 0, settled: 0, provenTalos },
    backup,
    hiddenNodes: true,
  });

/** The API servers of these members do not start with the bad release, and their kubelets were restarted. */
const broken = (given: SnapshotBuilder, names: string): SnapshotBuilder =>
  names
    .split('')
    .reduce(
      (builder, name) =>
        builder
          .seen(name, { talosVersion: BAD, ready: false, kubernetesReady: false })
          .marked(name, { ...silent(30 * MINUTE_MS, name), kept: { by: 'ann', at: T0, reason: 'examined' } }),
      given,
    );

describe('the corrected release', () => {
  test('reaches one of two members that the bad release has broken', () => {
    expect(stepsOf(broken(wanting(living(3), FIXED), 'bc'))).toEqual(['UpgradeTalos b']);
  });

  test.each([
    ['the tenant', [], ['UpgradeTalos b']],
    ['the platform', ['talosVersion'], []],
  ] as const)(
    'on a release that has worked, and chosen by %s (%j), has the steps %j',
    (_, platformVersions, steps) => {
      const maintenance = { requested: 0, settled: 0, provenTalos: BAD, platformVersions };
      expect(stepsOf(broken(wanting(living(3), FIXED), 'bc').with({ maintenance }))).toEqual(steps);
    },
  );

  test('reaches the members without an API server before the one that has the last', () => {
    const given = broken(wanting(living(3), FIXED), 'abc').seen('b', { kubernetesReady: true });
    expect(stepsOf(given)).toEqual(['UpgradeTalos c']);
    const locked = { locked: true } as const;
    expect(stepsOf(given.marked('a', locked).marked('c', locked))).toEqual([]);
  });

  test('reaches a broken member for which a surplus one waits', () => {
    const given = broken(wanting(living(3, 'abcd'), FIXED), 'b').requested('d', { outdated: true });
    expect(stepsOf(given)).toEqual(['UpgradeTalos b']);
  });
});

test.each([
  ['a release that has never worked', GOOD, ['Remediate c']],
  ['a release that has worked', BAD, []],
])('beside a member that is broken on %s, a dead one is replaced or not', (_, reached, steps) => {
  const given = broken(wanting(living(3, 'ab'), BAD, reached), 'b')
    .members(also('c'))
    .machine('c', 'down', silent(30 * MINUTE_MS, 'c'));
  expect(stepsOf(given)).toEqual(steps);
});

test.each([
  ['a repair has just restarted', { action: 'RestartKubelet', at: ago(1_000) } as const, 3_600_000, []],
  ['has just restarted by itself', undefined, 1_000, []],
  ['has not reported its pods for five minutes', undefined, 300_000, ['UpgradeTalos b']],
])(
  'after a crashing scheduler, an upgrade beside a kubelet that %s waits or goes on',
  (_, repair, upMs, steps) => {
    const specs = { staticPodSpecs: { 'kube-scheduler': 'spec' } };
    const crashing = { ...specs, ready: false, staticPods: { 'kube-scheduler': false } };
    const healthy = wanting(living(3), FIXED);
    const kubelet = { state: 'Running', healthy: true, since: ago(upMs).toISOString() };
    const services = { ...healthy.build().machines[2]?.facts?.services, kubelet };
    const given = probed(healthy, 'c', [crashing, 600], [{ ...specs, services, staticPods: {} }, 0]);
    expect(stepsOf(given.marked('c', repair === undefined ? {} : { repair }))).toEqual(steps);
  },
);

test('an upgrade of three members waits for a resize whose machine was just requested', () => {
  const given = wanting(living(3), BAD)
    .requested('a', { outdated: true })
    .request('d', { createdAt: ago(MINUTE_MS) });
  expect(stepsOf(given)).toEqual([]);
  expect(stepsOf(given.requested('d', { createdAt: ago(11 * MINUTE_MS), neverClaimed: false }))).toEqual([
    'UpgradeTalos b',
  ]);
});

test('a retry by replacement skips no minor version', () => {
  const given = wanting(living(1), '1.15.0').with({
    ...withFailedRelease({ talosVersion: '1.15.0', onSuccessor: true }),
    spec: { ...A_SPEC, talosVersion: '1.15.0', features: { ...A_SPEC.features, backupIntervalSeconds: 300 } },
    upgradeRetriedAt: ago(1),
  });
  const { steps, explain } = planCluster(given.build());
  expect([steps, explain.refused.map(({ reason }) => reason)]).toEqual([[], ['MinorSkipped']]);
});

describe('a member that has joined with the working release', () => {
  const joined = (newPatches?: 'due'): SnapshotBuilder =>
    wanting(living(3), BAD).marked('c', { hasWorkingRelease: true, configHash: 'earlier', newPatches });

  test('gets a config for that release before its upgrade', () => {
    expect(stepsOf(joined())).toEqual(['ApplyConfig c']);
  });

  test('gets new patches only after the upgrade', () => {
    expect(stepsOf(joined('due'))).toEqual(['UpgradeTalos b']);
  });
});

test('a member whose upgrade has failed is not given up as the successor of a newer machine', () => {
  const given = broken(wanting(living(3), BAD), 'c')
    .marked('c', { kept: undefined })
    .machine('d', 'ready', { firstSeenAt: ago(MINUTE_MS), history: { ...healthy, memberId: 'd' } })
    .requested('d', { outdated: true });
  expect(stepsOf(given)).not.toContain('GiveUpSuccessor c');
});

test('an only member that has just been restored is not rebooted into a patch release', () => {
  const restore = {
    backupId: 'b1',
    clusterId: 'demo',
    takenAt: T0,
    by: 'ann',
    reason: 'asked',
    formerNodes: [],
    at: T0,
    begunAt: ago(MINUTE_MS),
  };
  const { steps, explain } = planCluster(wanting(living(1), BAD).with({ restore }).build());
  expect(steps.filter(({ disruptive }) => disruptive)).toEqual([]);
  expect(explain.waiting).toContainEqual({
    on: 'a',
    cause: 'UpgradeAwaitsRestore',
    message: 'the upgrade follows once etcd is restored',
  });
});
