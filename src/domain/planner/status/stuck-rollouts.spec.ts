import { A_SPEC, type SnapshotBuilder } from '../../../../test/support/a-cluster';
import { ago, LATE, living, word } from '../../../../test/support/a-running-control-plane';
import { PLATFORM_OPERATOR } from '../../access/pause-owner';
import type { PatchSpec } from '../../clusters/cluster-spec';
import { planCluster } from '../plan-cluster';
import { isRetryable } from './operator-retry';

const spec = { ...A_SPEC, talosVersion: '1.13.10' };
const upgrade = {
  kind: 'upgrade',
  target: '1.13.10',
  sentAt: ago(1000),
  bootId: '',
  failure: 'RolledBack',
} as const;
const configRejection = { hash: 'new', message: 'no', at: LATE };
const patched = { ...spec, patches: [{} as PatchSpec] };
const hold = { ...word, talosVersion: spec.talosVersion, kubernetesVersion: spec.kubernetesVersion };
const OWN = { id: 'cps', name: 'control-planes', replicas: 3, sourceKind: 'class' } as const;

const PROVEN = { ...OWN, sourceKind: 'managed', hasProvenPatches: true } as const;
const dropped = { names: ['flowschemas/v1beta3'], since: LATE };

const rolledBack = (): SnapshotBuilder => living(3).with({ spec }).marked('a', { upgrade });
const rejected = (goodConfigHash: string): SnapshotBuilder =>
  living(3).marked('a', { desiredConfigHash: 'new', goodConfigHash, configRejection });

const RETRY = 'quorate cluster rollout retry demo --tenant TENANT';
const INSPECT = 'quorate cluster timeline demo --tenant TENANT';

test.each<[string, string, string | undefined, SnapshotBuilder]>([
  ['a rollback of a managed machine', 'platform', RETRY, rolledBack()],
  ["a rollback of the tenant's machine", 'tenant', undefined, rolledBack().set(OWN)],
  [
    "a rollback during an operator's pause",
    'platform',
    RETRY,
    rolledBack().with({ pause: { ...word, by: PLATFORM_OPERATOR } }),
  ],
  ["a rollback during the tenant's pause", 'platform', INSPECT, rolledBack().with({ pause: word })],
  [
    'a rollback in an aborted upgrade',
    'platform',
    INSPECT,
    rolledBack().with({ upgradeHold: { ...hold, kind: 'aborted' } }),
  ],
  [
    "a rollback beside a rejection of the tenant's patch",
    'platform',
    INSPECT,
    rolledBack().with({ spec: patched }).marked('b', { desiredConfigHash: 'new', configRejection }),
  ],
  ['a rejected config without patches of the tenant', 'platform', RETRY, rejected('old')],
  [
    'a rejected config with the patches that last worked',
    'platform',
    RETRY,
    rejected('new').with({ spec: patched }).set(PROVEN),
  ],
  [
    "a rejected revision of the platform's config, with the patches that last worked",
    'platform',
    RETRY,
    rejected('old').with({ spec: patched }).set(PROVEN),
  ],
  [
    'a rejected config with patches that have never worked',
    'tenant',
    undefined,
    rejected('new').with({ spec: patched }),
  ],
  [
    'a rejected config with a new patch of the tenant',
    'tenant',
    undefined,
    rejected('old').with({ spec: patched }),
  ],
])('%s is for the %s to resolve, and operators are advised: %s', (_title, actor, command, given) => {
  const halt = planCluster(given.build()).stuck.find(
    ({ name, waitsFor }) => name === 'a' && isRetryable(waitsFor),
  );
  expect([halt?.actor, halt?.operatorCommand, halt?.command]).toEqual([
    actor,
    command,
    'quorate cluster rollout retry demo',
  ]);
});

test("a set's revert is the platform's to resolve only if the tenant's patches are those that last worked", () => {
  const { hasProvenPatches: _, ...unproven } = PROVEN;
  const actors = [PROVEN, unproven].map((set) => {
    const given = living(3)
      .with({ spec: patched })
      .set({ ...set, revert: configRejection });
    return planCluster(given.build()).stuck.find(({ waitsFor }) => isRetryable(waitsFor))?.actor;
  });
  expect(actors).toEqual(['platform', 'tenant']);
});

test.each([
  ['is wanted', '1.37.0', 'tenant', undefined],
  ['is no longer wanted', spec.kubernetesVersion, 'platform', RETRY],
])(
  'a rollback while clients use APIs that a Kubernetes version removes which %s (%s) is for the %s to resolve',
  (_title, kubernetesVersion, actor, command) => {
    const images = { version: '1.37.0', at: LATE, dropped };
    const versions = { apiServer: spec.kubernetesVersion };
    const given = rolledBack()
      .with({ spec: { ...spec, kubernetesVersion } })
      .marked('b', { kubernetes: { versions, images } });
    const halt = planCluster(given.build()).stuck.find(({ waitsFor }) => isRetryable(waitsFor));
    expect([halt?.actor, halt?.operatorCommand, halt?.action.includes('flowschemas')]).toEqual([
      actor,
      command,
      actor === 'tenant',
    ]);
  },
);

test.each([
  ['1.14.7', 'later', true],
  ['1.14.8', 'later', false],
  ['1.14.7', 'same', false],
])(
  'after a failed upgrade on Talos %s in the %s boot, one retry is suggested: %s',
  (talosVersion, bootId, expected) => {
    const given = living(3)
      .with({ spec: { ...spec, talosVersion: '1.14.9' } })
      .marked('a', { upgrade: { ...upgrade, target: '1.14.9', bootId: 'same' } })
      .seen('a', { talosVersion, bootId });
    const halts = planCluster(given.build()).stuck.filter(({ cause }) => cause === 'TalosUpgradeFailed');
    expect(halts.map(({ message }) => message.includes('one retry may help'))).toEqual([expected]);
  },
);
