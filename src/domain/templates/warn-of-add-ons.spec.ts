import { A_SPEC } from '../../../test/support/a-cluster';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { warnOfAddOns } from './warn-of-add-ons';

const ROLE = 'node-role.kubernetes.io/control-plane';
const HIDDEN = { hiddenNodes: true, konnectivityDefault: true };
const affinity = (...terms: object[]) => ({
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: terms.map((one) => ({ matchExpressions: [one] })),
      },
    },
  },
});

function withPods(pod: object) {
  const object = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'ccm' },
    spec: { template: { spec: pod } },
  };
  return {
    ...A_SPEC,
    manifests: [{ name: 'cloud', mode: 'full' as const, content: JSON.stringify(object) }],
  };
}

test.each([
  ['a node selector', { nodeSelector: { [ROLE]: '' } }],
  [
    'a required affinity',
    affinity(
      { key: ROLE, operator: 'Exists' },
      { key: 'node-role.kubernetes.io/master', operator: 'Exists' },
    ),
  ],
])('%s for control-plane Nodes gets a warning only if they are hidden', (_, pod) => {
  const spec = withPods(pod);
  expect(warnOfAddOns({ spec, ...HIDDEN })).toMatchObject([
    {
      path: 'Cluster.kubernetes.manifests[0]',
      code: 'SELECTS_HIDDEN_NODES',
      reason: expect.stringContaining('Deployment ccm'),
    },
  ]);
  expect(warnOfAddOns({ spec, ...HIDDEN, hiddenNodes: false })).toEqual([]);
});

test.each([
  ['a toleration', { tolerations: [{ key: ROLE, operator: 'Exists' }] }],
  ['an affinity against the role', affinity({ key: ROLE, operator: 'DoesNotExist' })],
  [
    'an affinity that a worker can meet too',
    affinity({ key: ROLE, operator: 'Exists' }, { key: 'infra', operator: 'Exists' }),
  ],
])('%s gets no warning', (_, pod) => {
  expect(warnOfAddOns({ spec: withPods(pod), ...HIDDEN })).toEqual([]);
});

test.each([
  [true, false, ['METRICS_SERVER_UNREACHABLE']],
  [true, true, []],
  [false, false, []],
])(
  'metrics-server with hidden nodes: %s and konnectivity: %s gives the warnings %j',
  (hiddenNodes, konnectivityDefault, codes) => {
    const spec = { ...A_SPEC, features: { ...A_SPEC.features, metricsServer: true as const } };
    expect(warnOfAddOns({ spec, hiddenNodes, konnectivityDefault }).map(({ code }) => code)).toEqual(codes);
  },
);

test('externalCloudProvider gets a warning when it is turned on, and not in later syncs', () => {
  const specWith = (enabled: boolean): ClusterSpec => ({
    ...A_SPEC,
    patches: [{ name: 'cloud', content: `cluster: {externalCloudProvider: {enabled: ${enabled}}}` }],
  });
  const on = specWith(true);
  const off = specWith(false);
  const codes = (spec: ClusterSpec, stored?: ClusterSpec) =>
    warnOfAddOns({ spec, ...HIDDEN }, stored).map(({ code }) => code);
  expect([codes(on), codes(on, off), codes(on, on), codes(off)]).toEqual([
    ['NEEDS_CLOUD_CONTROLLER'],
    ['NEEDS_CLOUD_CONTROLLER'],
    [],
    [],
  ]);
});
