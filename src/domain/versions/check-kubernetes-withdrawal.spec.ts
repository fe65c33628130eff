import { checkClusterVersionChange } from './check-version-change';
import { checkCreate } from './check-versions';
import { extendCatalogue } from './extend-catalogue';
import { SHIPPED_RELEASES } from './shipped-releases';
import { DEFAULT_VERSION_POLICY } from './version-policy';
import type { VersionContext } from './version-verdict';

const context: VersionContext = {
  catalogue: {
    ...SHIPPED_RELEASES,
    kubernetes: {
      releases: [{ version: '1.36.3', source: 'operator', withdrawn: 'the kubelet leaks' }],
      preferred: ['1.36.4'],
    },
  },
  policy: DEFAULT_VERSION_POLICY,
  managed: true,
  now: new Date('2026-10-01T00:00:00Z'),
};

test('a new cluster with a withdrawn Kubernetes release is refused, with the reason and an offer', () => {
  expect(checkCreate({ talosVersion: '1.13.9', kubernetesVersion: 'v1.36.3' }, context).violations).toEqual([
    {
      path: 'Cluster.kubernetes.version',
      code: 'KUBERNETES_WITHDRAWN',
      reason: 'Kubernetes 1.36.3 was withdrawn: the kubelet leaks.',
      remedy: 'Use v1.36.4.',
    },
  ]);
});

test.each([
  ['an upgrade to it', '1.36.2', '1.36.2', '1.36.3', ['KUBERNETES_WITHDRAWN']],
  ['an upgrade from it', '1.36.3', '1.36.3', '1.36.4', []],
  ['a Talos upgrade of a cluster that runs it', '1.36.3', '1.36.3', '1.36.3', []],
  ['a Talos upgrade of a cluster that is on its way to it', '1.36.3', '1.36.2', '1.36.3', []],
  ['a return to it, from an upgrade that no machine got', '1.36.4', '1.36.3', '1.36.3', []],
])(
  'with a withdrawn Kubernetes release, %s (template %s, machines %s, to %s) has the errors %j',
  (_, from, running, to, codes) => {
    const change = {
      from: { talosVersion: '1.13.8', kubernetesVersion: from },
      to: { talosVersion: '1.13.9', kubernetesVersion: to },
      observedTalos: ['1.13.8'],
      kubernetesSpan: { lowest: running, highest: running },
    };
    expect(checkClusterVersionChange(change, context).violations.map(({ code }) => code)).toEqual(codes);
  },
);

test.each([
  [{ kubernetesVersion: '1.36.2' }, 'Use a release newer than 1.36.3, which is withdrawn.'],
  [{ talosVersion: '1.13.8' }, 'Use a release newer than v1.13.9, which is withdrawn.'],
])('the refusal of a downgrade to %j does not advise the withdrawn release', (to, remedy) => {
  const withdrawals = [{ version: '1.13.9', reason: 'it crashes', use: '1.13.8' }];
  const catalogue = extendCatalogue(SHIPPED_RELEASES, {
    discovered: [],
    withdrawals,
    kubernetes: context.catalogue.kubernetes,
  });
  const from = { talosVersion: '1.13.9', kubernetesVersion: '1.36.3' };
  const change = {
    from,
    to: { ...from, ...to },
    observedTalos: ['1.13.9'],
    kubernetesSpan: { lowest: '1.36.3', highest: '1.36.3' },
  };
  expect(checkClusterVersionChange(change, { ...context, catalogue }).violations).toMatchObject([{ remedy }]);
});
