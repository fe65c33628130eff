import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { allAt, COMPONENTS, type ComponentVersions } from '../../kubernetes/components';
import type { MachineFacts } from '../../machines/machine-facts';
import type { MachineView } from '../model/cluster-snapshot';
import { planCluster } from '../plan-cluster';
import { COMPONENT_LIMIT_MS } from './plan-kubernetes-upgrade';
import { RECHECK_MS, PULL_RETRY_MS } from './prepare-component';
import type { MachineKubernetes } from '../model/stored/machine-upgrade';

const NEW = A_SPEC.kubernetesVersion;
const OLD = '1.35.4';
const pulled = { images: { version: NEW, at: T0 } };

const stepsOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).steps.map((one) => {
    const component = 'component' in one ? ` ${one.component}` : '';
    return `${one.type}${component} ${one.target}${one.disruptive ? ' !' : ''}`;
  });
const conditionOf = (given: SnapshotBuilder): string => {
  const found = planCluster(given.build()).conditions.find((c) => c.type === 'KubernetesUpToDate');
  return `${found?.status} ${found?.reason}`;
};
const waitingOf = (given: SnapshotBuilder): string[] =>
  planCluster(given.build()).explain.waiting.map(({ on, message }) => `${on}: ${message}`);

/** Component versions in which the first `count` components in upgrade order are already upgraded. */
const done = (count: number): ComponentVersions =>
  Object.fromEntries(COMPONENTS.map((component, index) => [component, index < count ? NEW : OLD]));

const runs = (versions: ComponentVersions, more: Partial<MachineKubernetes> = {}): Partial<MachineView> => ({
  kubernetes: { versions, ...pulled, ...more },
});
const base = (): SnapshotBuilder => aCluster(3).with({ bootstrappedAt: T0, wasReady: true });
const three = (a: number, b: number, c: number): SnapshotBuilder =>
  base()
    .machine('a', 'ready', runs(done(a)))
    .machine('b', 'ready', runs(done(b)))
    .machine('c', 'ready', runs(done(c)));

describe('component by component, machine by machine', () => {
  test.each<[string, SnapshotBuilder, string[]]>([
    ['nothing is upgraded when all components are current', three(5, 5, 5), []],
    ['an API server is upgraded first', three(0, 0, 0), ['UpgradeComponent apiServer a !']],
    [
      'the remaining API server is upgraded before other components',
      three(1, 1, 0),
      ['UpgradeComponent apiServer c !'],
    ],
    [
      'controller managers are upgraded after the API servers',
      three(1, 1, 1),
      ['UpgradeComponent controllerManager a !'],
    ],
    [
      'schedulers are upgraded after the controller managers',
      three(2, 3, 2),
      ['UpgradeComponent scheduler a !'],
    ],
    ['kube-proxy is upgraded after the schedulers', three(3, 3, 3), ['UpgradeKubeProxy a']],
    ['kubelets are upgraded last', three(4, 5, 4), ['UpgradeComponent kubelet a !']],
  ])('%s', (_, given, steps) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  test('machines without a Node are upgraded the same way', () => {
    const hidden = three(4, 5, 5).seen('a', { nodeReady: undefined }).seen('b', { nodeReady: undefined });
    expect(stepsOf(hidden.seen('c', { nodeReady: undefined }))).toEqual(['UpgradeComponent kubelet a !']);
  });

  test('all control-plane images are pulled before the first restart', () => {
    const without = { kubernetes: { versions: done(0) } };
    const given = base()
      .machine('a', 'ready', without)
      .machine('b', 'ready', runs(done(0)))
      .machine('c', 'ready', without);
    expect(stepsOf(given)).toEqual(['PullImages a', 'PullImages c']);
  });

  test('missing images block the upgrade, are reported, and are pulled again', () => {
    const failure = { images: { version: NEW, at: T0, failure: 'not found' } };
    const given = (): SnapshotBuilder =>
      base()
        .machine('a', 'ready', runs(done(0), failure))
        .machine('b', 'ready', runs(done(0)))
        .machine('c', 'ready', runs(done(0)));
    expect(stepsOf(given())).toEqual([]);
    expect(conditionOf(given())).toBe('False ImagesMissing');
    const plan = given().at(later(PULL_RETRY_MS));
    expect(stepsOf(plan)).toEqual(['PullImages a']);
  });
});

describe('the components that share a config', () => {
  const PATCH = '1.36.2';
  const one = (versions: ComponentVersions, hiddenNodes: boolean): SnapshotBuilder =>
    aCluster(1)
      .with({ bootstrappedAt: T0, wasReady: true, hiddenNodes })
      .machine('a', 'ready', runs(versions));
  const patched = ['a', 'b', 'c'].reduce(
    (given, name) => given.machine(name, 'ready', runs(allAt('control-plane', PATCH))),
    base(),
  );
  const ALL = 'apiServer controllerManager scheduler kubelet';

  test.each<[string, SnapshotBuilder, string]>([
    ['an only machine without a Node gets a minor version at once', one(done(0), true), ALL],
    [
      'an only machine with a Node gets its kubelet later',
      one(done(0), false),
      'apiServer controllerManager scheduler',
    ],
    ['a patch version goes to each machine at once', patched, ALL],
    ['an API server goes alone while another one is older', three(1, 0, 0), 'apiServer'],
    ['the last API server takes the rest along', three(1, 1, 0).with({ hiddenNodes: true }), ALL],
    ['the rest goes together after all API servers', three(1, 1, 5), 'controllerManager scheduler kubelet'],
    [
      'a component that would skip a minor version stays behind',
      one({ ...done(0), kubelet: '1.34.3' }, true),
      'apiServer controllerManager scheduler',
    ],
    [
      'nothing passes the older API server of a locked machine',
      three(0, 1, 1).marked('a', { locked: true }),
      '',
    ],
  ])('%s', (_, given, expected) => {
    const sent = planCluster(given.build()).steps.flatMap((next) =>
      next.type === 'UpgradeComponent' ? [next.component, ...(next.others ?? [])] : [],
    );
    expect(sent.join(' ')).toBe(expected);
  });

  test('a kubelet whose service state is unknown is not upgraded, because its restart could not be seen', () => {
    expect(stepsOf(one(done(4), true).seen('a', { kubernetesVersions: { kubelet: OLD } }))).toEqual([]);
  });
});

describe('clients still use an API that the new version removes', () => {
  const dropped = { names: ['flowschemas.flowcontrol.apiserver.k8s.io/v1beta3'], since: T0 };
  const given = (apiServer = 0): SnapshotBuilder =>
    base()
      .machine('a', 'ready', runs(done(apiServer)))
      .machine('b', 'ready', runs(done(0), { images: { version: NEW, at: T0, dropped } }))
      .machine('c', 'ready', runs(done(0)));

  test('restarts nothing, names the cause, and checks again', () => {
    expect(stepsOf(given())).toEqual([]);
    expect(conditionOf(given())).toBe('False DroppedApisInUse');
    expect(waitingOf(given())).toEqual([
      `b: the upgrade to Kubernetes ${NEW} is blocked: clients still use ${dropped.names[0]}, removed in Kubernetes ${NEW}`,
      expect.stringContaining('quorate cluster rollout retry demo'),
    ]);
    expect(stepsOf(given().at(later(RECHECK_MS)))).toEqual(['PullImages b']);
  });

  test('the upgrade proceeds after a retry, or if it has already begun', () => {
    expect(stepsOf(given().with({ upgradeRetriedAt: later(1) }))).toEqual(['UpgradeComponent apiServer a !']);
    expect(stepsOf(given().with({ upgradeRetriedAt: later(-1) }))).toEqual([]);
    expect(stepsOf(given(1))).toEqual(['UpgradeComponent apiServer b !']);
  });
});

describe('preconditions', () => {
  const spec = (values: object): { spec: typeof A_SPEC } => ({ spec: { ...A_SPEC, ...values } });
  test.each<[string, SnapshotBuilder, string]>([
    [
      'an unreachable voter blocks the upgrade',
      base()
        .machine('a', 'ready', runs(done(0)))
        .machine('b', 'ready', runs(done(0)))
        .machine('c', 'down', runs(done(0))),
      'a: kube-apiserver 1.36.3 is blocked: 2 of 2 etcd members are healthy, 3 desired',
    ],
    [
      'an unavailable API server blocks the upgrade',
      three(0, 0, 0).seen('c', { kubernetesReady: false }),
      'a: kube-apiserver 1.36.3 is blocked: c is not ready',
    ],
    [
      'a pending Talos upgrade blocks the upgrade',
      three(0, 0, 0).with(spec({ talosVersion: '1.14.0' })),
      'demo: the upgrade to Kubernetes 1.36.3 is blocked: needs Talos 1.14.0 first',
    ],
    [
      'a locked machine with a pending reboot is skipped',
      base()
        .machine('a', 'ready', {
          ...runs(done(0)),
          desiredConfigHash: 'next',
          configRejection: { hash: 'next', message: '', at: T0, needsReboot: true },
          locked: true,
        })
        .machine('b', 'ready', runs(done(1)))
        .machine('c', 'ready', runs(done(1))),
      'a: Kubernetes upgrade skipped: the machine is locked',
    ],
  ])('%s', (_, given, words) => {
    expect(stepsOf(given).filter((one) => one.startsWith('UpgradeComponent apiServer'))).toEqual([]);
    expect(waitingOf(given)).toContain(words);
  });

  test('no machine skips a minor version, whatever the spec asks for', () => {
    const given = three(0, 0, 0).with(spec({ kubernetesVersion: '1.37.0' }));
    expect(stepsOf(given).filter((one) => one.startsWith('Upgrade'))).toEqual([]);
  });

  test('a managed control plane is never downgraded, and a tenant’s own only within its minor version', () => {
    const lower = { ...spec({ kubernetesVersion: '1.36.1' }) };
    const at = { images: { version: '1.36.1', at: T0 } };
    const given = (managed: boolean): SnapshotBuilder =>
      aCluster(1)
        .with({ bootstrappedAt: T0, wasReady: true, managed, ...lower })
        .machine('a', 'ready', runs(done(5), at));
    expect([stepsOf(given(true)), conditionOf(given(true))]).toEqual([[], 'False VersionAhead']);
    expect(stepsOf(given(false))).toEqual(['UpgradeComponent apiServer a !']);
  });
});

describe('a component whose upgrade was sent', () => {
  const sent = { component: 'apiServer', target: NEW, sentAt: T0 } as const;
  const flight = (more: Partial<MachineKubernetes['sent']> = {}): SnapshotBuilder =>
    base()
      .machine('a', 'ready', runs(done(1), { sent: { ...sent, ...more } }))
      .machine('b', 'ready', runs(done(0)))
      .machine('c', 'ready', runs(done(0)));
  const byPod = <T>(value: T): Record<string, T> => ({ 'kube-apiserver': value, 'kube-scheduler': value });
  const kubelet = (more = {}) => ({ kubelet: { state: 'Running', healthy: true, since: 'now', ...more } });
  const seen = (version: string): Partial<MachineFacts> => ({
    kubernetesVersions: { apiServer: version, scheduler: version, kubelet: version },
    services: kubelet(),
    staticPodSpecs: byPod('spec'),
    staticPods: byPod(true),
    containers: byPod({ id: 'new', restarts: 0 }),
    runningContainers: byPod(['new']),
  });

  test.each<[string, SnapshotBuilder, string[]]>([
    ['blocks other upgrades while it restarts', flight().seen('a', seen(OLD)), []],
    ['completes when it is ready on the new version', flight().seen('a', seen(NEW)), ['EndComponent a']],
    [
      'is waited for while its pod is not ready',
      flight().seen('a', { ...seen(NEW), staticPods: { 'kube-apiserver': false } }),
      [],
    ],
    [
      'ends at the timeout if it is not ready',
      flight({ sentAt: later(-COMPONENT_LIMIT_MS) }).seen('a', seen(OLD)),
      ['EndComponent a'],
    ],
    ['halts the upgrade if it failed', flight({ failure: 'ComponentTimedOut' }).seen('a', seen(OLD)), []],
    [
      'is upgraded first after a failure and a retry',
      flight({ failure: 'ComponentTimedOut' })
        .seen('a', { ...seen(OLD), kubernetesReady: false, ready: false })
        .with({ upgradeRetriedAt: later(1) }),
      ['UpgradeComponent apiServer a !'],
    ],
    [
      'lets the upgrade continue if it recovers late',
      flight({ failure: 'ComponentTimedOut' }).seen('a', seen(NEW)),
      ['EndComponent a', 'UpgradeComponent apiServer b !'],
    ],
  ])('%s', (_, given, steps) => {
    expect(stepsOf(given)).toEqual(steps);
  });

  // The machine's controller manager is disabled.
  const together = {
    others: ['controllerManager', 'scheduler', 'kubelet'],
    replaces: 'then',
    baseline: byPod({ spec: 'earlier', instance: 'old', ready: true }),
  } as const;

  test('completes when all its components and static pods are back', () => {
    expect(stepsOf(flight(together).seen('a', seen(NEW)))).toEqual(['EndComponent a']);
  });

  test.each<[Partial<MachineFacts>, string]>([
    [{ services: kubelet({ since: 'then' }) }, 'kubelet has not restarted'],
    [{ services: kubelet({ healthy: 'unknown' }) }, 'kubelet is not healthy'],
    [{ services: kubelet({ state: 'Stopping' }) }, 'kubelet is not healthy'],
    [
      { kubernetesVersions: { apiServer: NEW, scheduler: OLD } },
      'kube-scheduler does not run the new version',
    ],
    [{ staticPods: {} }, 'kube-apiserver is not ready'],
    [{ runningContainers: byPod(['old', 'new']) }, 'kube-apiserver is restarting'],
    [{ runningContainers: undefined }, 'kube-apiserver is restarting'],
    [
      { containers: byPod({ id: 'old', restarts: 0 }), runningContainers: byPod(['old']) },
      'kube-apiserver is restarting',
    ],
    [{ kubernetesReady: false }, 'kube-apiserver does not pass /readyz'],
  ])('is waited for with %j, because %s', (facts, why) => {
    const given = flight(together).seen('a', { ...seen(NEW), ...facts });
    expect(stepsOf(given)).toEqual([]);
    expect(waitingOf(given)).toContainEqual(expect.stringContaining(`to ${NEW}: ${why}`));
  });

  test('ends its halt once the components work, whichever processes run them', () => {
    const same = { containers: byPod({ id: 'old', restarts: 0 }), runningContainers: byPod(['old']) };
    const given = flight({ ...together, failure: 'ComponentTimedOut' }).seen('a', { ...seen(NEW), ...same });
    expect(stepsOf(given)).toContain('EndComponent a');
    expect(conditionOf(given)).toBe('False Upgrading');
  });

  test('a machine whose new API server does not come up is not replaced for it', () => {
    const ill = flight({ failure: 'ComponentTimedOut', sentAt: later(-60 * 60_000) })
      .seen('a', { ...seen(OLD), kubernetesReady: false, ready: false })
      .build();
    const machines = ill.machines.map((m) =>
      m.id === 'a' ? { ...m, history: { healthyAt: T0, unhealthySince: later(-60 * 60_000) } } : m,
    );
    const plan = planCluster({ ...ill, machines });
    expect(plan.steps).toEqual([]);
    expect(plan.stuck).toMatchObject([
      {
        name: 'a',
        waitsFor: 'ComponentTimedOut',
        action: expect.stringContaining('rollout retry') as string,
      },
    ]);
  });

  test.each([
    [flight().seen('a', seen(OLD)), 'False Upgrading', 'Upgrading'],
    [flight({ failure: 'ComponentTimedOut' }).seen('a', seen(OLD)), 'False ComponentTimedOut', 'Ready'],
    [three(5, 5, 5), 'True AllAtVersion', 'Ready'],
  ])('KubernetesUpToDate and the cluster state reflect the upgrade (case %#)', (given, condition, state) => {
    expect(conditionOf(given)).toBe(condition);
    expect(planCluster(given.build()).state).toBe(state);
  });
});

describe('the kubelets of workers', () => {
  const kubelet = (version: string, setId: string): Partial<MachineView> => ({
    setId,
    ...runs(allAt('worker', version)),
  });
  const workers = (given: SnapshotBuilder): SnapshotBuilder =>
    given
      .set({ id: 'gpu', name: 'gpu', role: 'worker', replicas: 2 })
      .set({ id: 'batch', name: 'batch', role: 'worker', replicas: 1 })
      .machine('g1', 'ready', kubelet(OLD, 'gpu'))
      .machine('g2', 'ready', kubelet(OLD, 'gpu'));

  test('are upgraded last, set by set, within the parallelism of the set', () => {
    const given = workers(three(5, 5, 5)).machine('b1', 'ready', kubelet(OLD, 'batch'));
    expect(stepsOf(given)).toEqual(['UpgradeComponent kubelet b1']);
    const next = workers(three(5, 5, 5)).machine('b1', 'ready', kubelet(NEW, 'batch'));
    expect(stepsOf(next)).toEqual(['UpgradeComponent kubelet g1']);
  });

  test('a set with a machine down blocks only itself', () => {
    const given = workers(three(5, 5, 5)).machine('b1', 'down', kubelet(OLD, 'batch'));
    expect(stepsOf(given)).toEqual(['UpgradeComponent kubelet g1']);
  });

  test('wait for an older API server, even that of a locked machine', () => {
    const control = base()
      .machine('a', 'ready', { ...runs(done(0)), locked: true })
      .machine('b', 'ready', runs(done(5)))
      .machine('c', 'ready', runs(done(5)));
    expect(stepsOf(workers(control))).toEqual(['CreateRequests batch']);
    expect(waitingOf(workers(control))).toContain(
      'gpu: kubelet upgrades are blocked: the API server of a is older than 1.36.3',
    );
  });
});
