/** What `explain` and `stuck` say about a release whose components do not start. */
import { aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { withFailedRelease } from '../../../../test/support/a-failed-change';
import { ABORT, breakMember, GOOD, HALT, wanting } from '../../../../test/support/a-given-up-upgrade';
import { ago, LATE, word } from '../../../../test/support/a-running-control-plane';
import { MINUTE_MS } from '../../shared/units';
import { planCluster } from '../plan-cluster';

const CRASHING = {
  containers: { 'kube-apiserver': { id: '', restarts: 9, waiting: 'CrashLoopBackOff', backOffSeconds: 160 } },
};
const waitsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).explain.waiting.map(({ on, message }) => `${on}: ${message}`);

describe('before the time limit of an upgrade', () => {
  const upgrading = (from: string | undefined): SnapshotBuilder =>
    breakMember(wanting(3), 'b', { failure: undefined, sentAt: ago(5 * MINUTE_MS), from });
  const LIMIT = 'unless the machine is ready by 2026-01-01T01:10:00Z';

  test.each([undefined, ABORT])(
    'the component and the rollback are named, with the hold %j',
    (upgradeHold) => {
      expect(waitsOf(upgrading(GOOD).with({ upgradeHold }))).toContain(
        `b: upgrading to Talos 1.13.10; kube-apiserver is not ready; ${LIMIT}, Quorate rolls it back to Talos ${GOOD}`,
      );
    },
  );

  test('a crash loop is named, and no rollback is promised that cannot happen', () => {
    expect(waitsOf(upgrading(undefined).seen('b', CRASHING))).toContain(
      `b: upgrading to Talos 1.13.10; kube-apiserver keeps crashing; see quorate cluster logs; ${LIMIT}, the upgrade fails`,
    );
  });

  test('nothing is promised while the cluster is paused', () => {
    expect(waitsOf(upgrading(GOOD).with({ pause: word }))).toContain(
      'b: upgrading to Talos 1.13.10; kube-apiserver is not ready',
    );
  });

  test('another component is named beside a ready API server', () => {
    const facts = { kubernetesReady: true, staticPods: { 'kube-scheduler': false } };
    expect(waitsOf(upgrading(GOOD).seen('b', facts)).join()).toContain('kube-scheduler is not ready');
  });

  test('a Kubernetes upgrade says when it halts', () => {
    const sent = { component: 'apiServer', target: '1.37.0', sentAt: LATE } as const;
    const given = wanting(1, { talosVersion: GOOD, kubernetesVersion: '1.37.0' });
    expect(waitsOf(given.marked('a', { kubernetes: { versions: {}, sent } })).join()).toContain(
      `${LIMIT}, the upgrade halts`,
    );
  });
});

test.each<[string, SnapshotBuilder]>([
  ['that is being rolled back', breakMember(wanting(3), 'b')],
  ['that was rolled back', wanting(3).with(withFailedRelease(HALT))],
  ['that a retry cannot help', breakMember(wanting(3), 'b', { from: undefined })],
])("the platform's advice on a release %s does not begin with a step of the tenant", (_, given) => {
  const halt = planCluster(given.build()).stuck.find(({ waitsFor }) => /RolledBack|TimedOut/.test(waitsFor));
  expect(halt).toMatchObject({
    actor: 'platform',
    action: expect.stringMatching(/^(Quorate is|The platform|A retry cannot help, so the platform)/),
  });
});

describe('a cluster that was created with the release', () => {
  const created = (replicas: number, minutes: number): SnapshotBuilder => {
    const given = aCluster(replicas)
      .at(later(minutes * MINUTE_MS))
      .with({ bootstrappedAt: T0 });
    for (const name of 'abc'.slice(0, replicas)) {
      const history = { memberId: name, unhealthySince: T0, progressAt: later(3 * MINUTE_MS) };
      given
        .machine(name, 'ready', { history, configAppliedAt: T0 })
        .seen(name, { ready: false, kubernetesReady: false, ...CRASHING });
    }
    return given;
  };
  const stuckOf = (given: SnapshotBuilder): string[] =>
    planCluster(given.build()).stuck.map(({ message }) => message);

  test('names the crashing component while it has time to start', () => {
    expect(waitsOf(created(3, 22)).join()).toContain('kube-apiserver keeps crashing');
    expect(stuckOf(created(3, 22))).toEqual([]);
  });

  test('is stuck 20 minutes after its last progress', () => {
    expect(stuckOf(created(3, 23)).join()).toContain('kube-apiserver keeps crashing');
  });

  test('with one machine is stuck once its repairs have failed', () => {
    const repair = { action: 'Reboot', at: later(25 * MINUTE_MS) } as const;
    expect(stuckOf(created(1, 31).marked('a', { repair })).join()).toContain('kube-apiserver keeps crashing');
  });
});

describe('the component that has failed in an upgrade in place', () => {
  const recorded = (given: SnapshotBuilder): unknown =>
    planCluster(given.build()).steps.flatMap((one) =>
      one.type === 'RecordFailedChanges' ? [one.failedChanges.release?.component] : [],
    );
  const SCHEDULER = {
    kubernetesReady: true,
    staticPodSpecs: { 'kube-scheduler': 'spec' },
    staticPods: { 'kube-scheduler': false },
  };

  test.each<[string | undefined, object]>([
    ['kube-apiserver', {}],
    ['kube-scheduler', SCHEDULER],
    [undefined, { contact: 'unreachable' }],
    [undefined, { talosVersion: GOOD }],
    [undefined, { services: { etcd: { state: 'Running', healthy: false } } }],
    [undefined, { unmetConditions: ['time'] }],
  ])('is recorded as %s with the facts %j', (component, facts) => {
    expect(recorded(breakMember(wanting(3), 'b').seen('b', facts))).toEqual([component]);
  });

  test('is still named once every machine works again', () => {
    const given = wanting(3).with(withFailedRelease({ ...HALT, component: 'kube-scheduler' }));
    const { conditions } = planCluster(given.build());
    expect(conditions.find(({ type }) => type === 'TalosUpToDate')?.message).toContain(
      '(kube-scheduler had failed)',
    );
  });
});
