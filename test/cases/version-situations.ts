/**
 * Version cases that tell of a situation instead of two numbers, by the id of their row: the situation in our own words,
 * what its verdict comes down to, and what the rules say to it.
 */
import { allAt, spanOf } from '../../src/domain/kubernetes/components';
import { talosVersionState } from '../../src/domain/planner/observe/changes/observe-talos-versions';
import { UNHEALTHY_LIMIT_MS } from '../../src/domain/planner/observe/health/unhealthy-machines';
import { A_SPEC, aCluster, later, T0, type SnapshotBuilder } from '../support/a-cluster';
import { change, create, planned, written, type Answer } from './ask-rules';

interface Situation {
  readonly is: string;
  readonly expected: string;
  readonly ask: () => Answer;
}

const UPGRADE = /^UpgradeTalos/;
const PART = /^(UpgradeComponent|UpgradeKubeProxy)/;
const talos = (from: string, to: string, kubernetesVersion: string) => ({
  from: { talosVersion: from, kubernetesVersion },
  to: { talosVersion: to, kubernetesVersion },
});
const kubernetes = (talosVersion: string, from: string, to: string) => ({
  from: { talosVersion, kubernetesVersion: from },
  to: { talosVersion, kubernetesVersion: to },
});

/** What the planner does, as a word: `allow` when it takes exactly these steps, `refuse` when it takes none of the kind. */
function steps(given: SnapshotBuilder, kind: RegExp, ...wanted: readonly string[]): Answer {
  const { steps: taken, note } = planned(given, kind);
  const isWanted = wanted.length > 0 && taken.join() === wanted.join();
  return { got: isWanted ? 'allow' : taken.length === 0 ? 'refuse' : taken.join(), note };
}

const both = (first: Answer, expected: string, second: Answer): Answer =>
  first.got === expected ? second : { got: `first ${first.got}`, note: first.note };

const old = { talosVersion: '1.12.11' };
const living = (...names: readonly string[]): SnapshotBuilder =>
  names.reduce(
    (given, name) => given.machine(name, 'ready').seen(name, old),
    aCluster(names.length).with({ bootstrappedAt: T0, wasReady: true, availableSince: T0 }),
  );
const workers = (given: SnapshotBuilder, ...names: readonly string[]): SnapshotBuilder =>
  names.reduce(
    (all, name) => all.machine(name, 'ready', { setId: 'w' }).seen(name, old),
    given.set({ id: 'w', name: 'w', role: 'worker', replicas: names.length, upgradeParallelism: 1 }),
  );
const hold = { by: 'somebody', at: T0, reason: 'freeze' };

/** Of the control plane and its kubelets the API servers alone have the version of the spec. */
const half = { ...allAt('control-plane', '1.35.4'), apiServer: A_SPEC.kubernetesVersion };
const pulled = { version: A_SPEC.kubernetesVersion, at: T0 };

export const SITUATIONS: Readonly<Record<string, Situation>> = {
  V03: {
    is: 'skipping a minor version that Talos itself would allow',
    expected: 'refuse',
    ask: () => change(talos('1.8.4', '1.10.9', '1.30.0')),
  },
  V14: {
    is: 'a Talos version newer than this build',
    expected: 'refuse',
    ask: () => change(talos('1.14.0', '1.16.0', '1.36.0')),
  },
  V15: {
    is: 'a known Talos version that the policy does not allow',
    expected: 'refuse',
    ask: () =>
      change({ ...talos('1.13.8', '1.14.1', '1.36.0'), policy: { talosVersions: ['1.13.8', '1.13.9'] } }),
  },
  V21: {
    is: 'the running Talos version has a known upgrade bug',
    expected: 'allow+warn',
    ask: () => change(talos('1.9.1', '1.9.6', '1.31.1')),
  },
  V22: {
    is: 'a tenant machine is unhealthy because of a bug that the new Talos version fixes',
    expected: 'allow',
    ask: () =>
      steps(
        living('a', 'b', 'c')
          .seen('b', { ready: false })
          .marked('b', { requestId: undefined, history: { healthyAt: T0, unhealthySince: T0 } })
          .at(later(UNHEALTHY_LIMIT_MS))
          .marked('a', { factsAt: later(UNHEALTHY_LIMIT_MS) })
          .marked('b', { factsAt: later(UNHEALTHY_LIMIT_MS) })
          .marked('c', { factsAt: later(UNHEALTHY_LIMIT_MS) }),
        UPGRADE,
        'UpgradeTalos b',
      ),
  },
  V23: {
    is: 'a release that was withdrawn',
    expected: 'refuse',
    ask: () => change(talos('1.13.0', '1.13.1', '1.35.0')),
  },
  V25: {
    is: 'a newer patch of a minor version that is now below the installation minimum',
    expected: 'allow',
    ask: () => change({ ...talos('1.9.3', '1.9.6', '1.31.1'), policy: { generalMinimum: '1.12.0' } }),
  },
  V26: {
    is: 'a downgrade to a minor version below the installation minimum',
    expected: 'refuse',
    ask: () => change({ ...talos('1.10.9', '1.9.6', '1.31.1'), policy: { generalMinimum: '1.10.0' } }),
  },
  V27: { is: 'a new cluster on an old minor', expected: 'refuse', ask: () => create('1.8.4', '1.31.1') },
  V28: {
    is: 'a cluster below a raised minimum is unaffected and can upgrade',
    expected: 'allow+warn',
    ask: () => {
      const policy = { generalMinimum: '1.12.0' };
      const untouched = change({ ...talos('1.8.4', '1.8.4', '1.31.1'), policy });
      return both(untouched, 'allow', change({ ...talos('1.8.4', '1.9.6', '1.31.1'), policy }));
    },
  },
  V29: {
    is: 'a version without its v',
    expected: 'refuse',
    ask: () => written({ talos: '1.11.3', kubernetes: 'v1.34.1' }),
  },
  V31: {
    is: 'a version without its patch',
    expected: 'refuse',
    ask: () => written({ talos: 'v1.7', kubernetes: 'v1.30.0' }),
  },
  V32: {
    is: 'a custom build is recognized, but is never an upgrade target',
    expected: 'refuse',
    ask: () => {
      const build = '1.12.0-alpha.2-6-g64a46a7-dirty';
      const [machine] = living('a').seen('a', { talosVersion: build }).build().machines;
      const standing = machine && talosVersionState(machine, '1.12.0');
      const up = change(talos(build, '1.12.11', '1.33.0'));
      return standing === 'behind' && up.got.startsWith('allow')
        ? change(talos('1.12.0', build, '1.33.0'))
        : { got: `${standing}, up: ${up.got}`, note: up.note };
    },
  },
  V33: {
    is: 'a machine with a newer Talos version installed joins',
    expected: 'refuse',
    ask: () => joining({ talosVersion: '1.14.0', isInstalled: true }),
  },
  V34: {
    is: 'a machine with an empty disk boots from media of an older minor version',
    expected: 'refuse',
    ask: () => joining({ talosVersion: '1.12.4', isInstalled: false }),
  },
  V35: {
    is: 'the same, from a minor that can install others',
    expected: 'allow',
    ask: () => joining({ talosVersion: '1.13.5', isInstalled: false }, '1.14.0'),
  },
  V37: {
    is: 'the same Talos with other extensions in its image',
    expected: 'allow',
    ask: () =>
      steps(
        ['a', 'b', 'c'].reduce(
          (given, name) =>
            given
              .seen(name, { talosVersion: A_SPEC.talosVersion, schematicId: 'old' })
              .marked(name, { wantedSchematic: 'new' }),
          living('a', 'b', 'c'),
        ),
        UPGRADE,
        'UpgradeTalos b',
      ),
  },
  V38: {
    is: 'an upgrade is abandoned midway: it stops, and upgraded machines are reverted',
    expected: 'allow',
    ask: () => {
      const { talosVersion, kubernetesVersion } = A_SPEC;
      const aborted = { ...hold, kind: 'aborted', talosVersion, kubernetesVersion } as const;
      const stopped = steps(living('a', 'b', 'c').with({ upgradeHold: aborted }), UPGRADE);
      return both(stopped, 'refuse', change(talos('1.11.6', '1.10.9', '1.31.1')));
    },
  },
  V39: {
    is: 'one of three machines is down when the next is to be upgraded',
    expected: 'refuse',
    ask: () =>
      steps(
        living('a', 'b', 'c').seen('c', { contact: 'unreachable', ready: false, etcd: undefined }),
        UPGRADE,
      ),
  },
  V40: {
    is: 'a locked worker is reported while the others are upgraded',
    expected: 'allow',
    ask: () => {
      const given = workers(living('a', 'b', 'c'), 'w1', 'w2').marked('w1', { locked: true });
      ['a', 'b', 'c'].forEach((name) => given.seen(name, { talosVersion: A_SPEC.talosVersion }));
      const answer = steps(given, UPGRADE, 'UpgradeTalos w2');
      return answer.note.includes('w1: Talos upgrade skipped: the machine is locked')
        ? answer
        : { ...answer, got: 'silent' };
    },
  },
  V41: {
    is: 'a single control-plane machine is upgraded with consent; a pair is not',
    expected: 'allow',
    ask: () =>
      both(
        steps(living('a', 'b').with({ unprotectedUpgrade: true }), UPGRADE),
        'refuse',
        steps(living('a').with({ unprotectedUpgrade: true }), UPGRADE, 'UpgradeTalos a'),
      ),
  },
  V43: {
    is: 'a patch uses a document that the older Talos does not know',
    expected: 'refuse',
    ask: () => {
      const patch = '{apiVersion: v1alpha1, kind: EtcFileConfig, name: hosts, contents: a}';
      const more = `patches: [{name: p, inline: ${patch}}]`;
      const newer = written({ talos: 'v1.14.0', kubernetes: 'v1.36.0', more });
      return both(newer, 'allow', written({ talos: 'v1.13.9', kubernetes: 'v1.36.0', more }));
    },
  },
  V44: {
    is: 'a JSON6902 patch in a config that keeps its one document',
    expected: 'allow',
    ask: () =>
      written({
        talos: 'v1.12.0',
        kubernetes: 'v1.34.1',
        more: 'patches: [{name: p, inline: [{op: add, path: /machine/env, value: {a: b}}]}]',
      }),
  },
  V45: {
    is: 'enabling disk encryption on an existing cluster',
    expected: 'refuse',
    ask: () => {
      const features = { ...A_SPEC.features, diskEncryption: true };
      return change({ ...talos('1.13.9', '1.13.9', '1.36.0'), is: { features } });
    },
  },
  V46: {
    is: 'disk encryption on a Talos version that does not support it',
    expected: 'refuse',
    ask: () => written({ talos: 'v1.4.0', kubernetes: 'v1.27.0', more: 'features: {diskEncryption: true}' }),
  },
  V49: {
    is: 'a direct request that skips a Kubernetes minor version',
    expected: 'refuse',
    ask: () => change(kubernetes('1.13.9', '1.33.5', '1.35.4')),
  },
  V61: {
    is: 'a compatibility range bound used as a version',
    expected: 'refuse',
    ask: () => create('1.13.9', '1.36.99'),
  },
  V62: {
    is: 'the next Talos does not run the Kubernetes that runs now',
    expected: 'refuse',
    ask: () => change(talos('1.12.11', '1.13.9', '1.30.14')),
  },
  V63: {
    is: 'kubelets are too old for the running Talos: only Kubernetes can be upgraded',
    expected: 'allow',
    ask: () =>
      both(
        change(talos('1.11.5', '1.12.11', '1.28.9')),
        'refuse',
        change(kubernetes('1.11.5', '1.28.9', '1.29.14')),
      ),
  },
  V65: {
    is: 'a component is two minor versions behind: the error names it',
    expected: 'refuse',
    ask: () => {
      const kubernetesSpan = spanOf([
        { hostname: 'a', versions: allAt('control-plane', '1.34.3') },
        { hostname: 'b', versions: { ...allAt('control-plane', '1.34.3'), scheduler: '1.32.12' } },
      ]);
      const answer = change({ ...kubernetes('1.13.9', '1.34.3', '1.34.4'), kubernetesSpan });
      return answer.note.includes('kube-scheduler of b') ? answer : { ...answer, got: 'unnamed' };
    },
  },
  V68: {
    is: 'an unsupported Kubernetes version is rejected before any change',
    expected: 'allow',
    ask: () =>
      both(
        change(kubernetes('1.10.9', '1.33.6', '1.34.1')),
        'refuse',
        change(kubernetes('1.10.9', '1.33.6', '1.33.6')),
      ),
  },
  V69: {
    is: 'workers would be newer than a locked API server',
    expected: 'refuse',
    ask: () => steps(kubelets('1.35.4', { locked: true }), PART),
  },
  V70: {
    is: 'the control plane would exceed the version skew of its oldest kubelet',
    expected: 'refuse',
    ask: () => {
      const kubernetesSpan = { lowest: '1.31.14', highest: '1.35.4', lagging: 'kubelet of w1' };
      return change({ ...kubernetes('1.13.9', '1.35.4', '1.36.3'), kubernetesSpan });
    },
  },
  V71: {
    is: 'workers wait while the control plane is upgraded',
    expected: 'refuse',
    ask: () => {
      const upgrade = { kind: 'upgrade', target: A_SPEC.talosVersion, sentAt: T0, bootId: 'boot' } as const;
      return steps(workers(living('a', 'b', 'c'), 'w1').marked('b', { upgrade }), UPGRADE);
    },
  },
  V73: {
    is: 'a patch names an etcd that is older than what runs',
    expected: 'refuse',
    ask: () => {
      const patches = [{ name: 'etcd', content: 'cluster: {etcd: {image: "registry.test/etcd:v3.5.16"}}' }];
      return change({ ...talos('1.13.9', '1.13.9', '1.36.0'), is: { patches } });
    },
  },
  V74: {
    is: 'a version with and without its v',
    expected: 'allow',
    ask: () => change(kubernetes('1.11.6', '1.34.1', 'v1.34.1')),
  },
  V75: {
    is: 'a version that YAML could take for a number',
    expected: 'refuse',
    ask: () => written({ talos: 'v1.11.6', kubernetes: '1.30' }),
  },
  V76: {
    is: 'the mirror lacks the images: nothing changes, and the reason is reported',
    expected: 'refuse',
    ask: () => {
      const images = { ...pulled, failure: 'the mirror has no such tag' };
      const answer = steps(kubelets('1.35.4', { kubernetes: { versions: half, images } }), PART);
      return answer.note.includes('ImagesMissing') ? answer : { ...answer, got: 'silent' };
    },
  },
  V77: {
    is: 'a paused cluster',
    expected: 'refuse',
    ask: () => steps(living('a', 'b', 'c').with({ pause: hold }), UPGRADE),
  },
  V79: { is: 'a pair of versions from a sample', expected: 'refuse', ask: () => create('1.11.6', '1.35.0') },
  V80: {
    is: 'a cluster on versions that are no longer offered loses a worker',
    expected: 'allow',
    ask: () => change({ ...talos('1.7.0', '1.7.0', '1.26.0'), is: { workers: [] } }),
  },
};

/** One machine waits for its config beside a control plane that serves. */
function joining(facts: { talosVersion: string; isInstalled: boolean }, talosVersion = '1.13.9'): Answer {
  const given = ['a', 'b'].reduce(
    (all, name) => all.machine(name, 'ready').seen(name, { talosVersion }),
    aCluster(3).with({ bootstrappedAt: T0, wasReady: true, spec: { ...A_SPEC, talosVersion } }),
  );
  return steps(given.machine('c', 'maintenance').seen('c', facts), /^ApplyConfig/, 'ApplyConfig c');
}

/** The API server of a is at the old version; those of b and c, and no kubelet, have the new one. */
function kubelets(apiServer: string, more: object): SnapshotBuilder {
  const now = (versions: object) => ({ kubernetes: { versions: { ...versions }, images: pulled } });
  const done = allAt('control-plane', A_SPEC.kubernetesVersion);
  return aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true, availableSince: T0 })
    .machine('a', 'ready', { ...now({ ...done, apiServer }), ...more })
    .machine('b', 'ready', now(done))
    .machine('c', 'ready', now(done))
    .set({ id: 'w', name: 'w', role: 'worker', replicas: 1 })
    .machine('w1', 'ready', { setId: 'w', ...now({ kubelet: '1.35.4' }) });
}
