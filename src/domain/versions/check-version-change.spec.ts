import { spanOf } from '../kubernetes/components';
import { SHIPPED_RELEASES } from './shipped-releases';
import { checkClusterVersionChange } from './check-version-change';
import { DEFAULT_VERSION_POLICY } from './version-policy';
import type { ReleaseInForce } from './version-verdict';

const context = {
  catalogue: SHIPPED_RELEASES,
  policy: DEFAULT_VERSION_POLICY,
  managed: true,
  now: new Date('2026-10-01T00:00:00Z'),
};
const at = (kubernetesVersion: string) => ({ talosVersion: '1.13.9', kubernetesVersion });

test.each([
  // Columns: the spec's version, one worker's kubelet version, the requested version, and the expected error.
  ['1.35.4', '1.35.4', '1.36.3', undefined],
  ['1.36.0', '1.35.4', '1.36.3', undefined],
  ['1.35.4', '1.33.2', '1.35.5', 'The kubelet of w1 still runs Kubernetes 1.33.2.'],
  ['1.35.4', '1.34.1', '1.36.3', 'The kubelet of w1 still runs Kubernetes 1.34.1.'],
  // No kubelet is behind here; the requested upgrade itself is not allowed.
  ['1.34.1', '1.34.1', '1.36.3', 'Upgrading Kubernetes 1.34.1 to 1.36.3 skips a minor version.'],
])(
  'a cluster on %s with a kubelet on %s, changed to %s, gets the refusal %s',
  (spec, kubelet, to, reason) => {
    const kubernetesSpan = spanOf([
      { hostname: 'cp', versions: { apiServer: spec, kubelet: spec } },
      { hostname: 'w1', versions: { kubelet } },
    ]);
    const change = { from: at(spec), to: at(to), observedTalos: [], kubernetesSpan };
    const [refusal] = checkClusterVersionChange(change, context).violations;
    expect(refusal?.reason.slice(0, reason?.length)).toBe(reason);
  },
);

test.each([
  // Kubernetes 1.36 was requested earlier. Going back depends on whether an API server already runs it.
  ['1.35.4', undefined],
  ['1.36.3', 'DOWNGRADE_REFUSED'],
])('going back to 1.35 with an API server on %s gets the refusal %s', (apiServer, code) => {
  const kubernetesSpan = spanOf([
    { hostname: 'a', versions: { apiServer } },
    { hostname: 'b', versions: { apiServer: '1.35.4' } },
  ]);
  const change = { from: at('1.36.3'), to: at('1.35.4'), observedTalos: [], kubernetesSpan };
  expect(checkClusterVersionChange(change, context).violations[0]?.code).toBe(code);
});

describe.each([true, false])('lowering Talos from 1.13.10 (managed: %s)', (managed) => {
  const refusalOf = (talosVersion: string, inForce?: ReleaseInForce) =>
    checkClusterVersionChange(
      {
        from: { ...at('1.35.4'), talosVersion: '1.13.10' },
        to: { ...at('1.35.4'), talosVersion },
        observedTalos: [inForce?.version ?? '1.13.10'],
        inForce,
      },
      { ...context, managed },
    ).violations[0];

  test('is allowed to the release that every machine runs', () => {
    expect(refusalOf('1.13.9', { version: '1.13.9' })).toBeUndefined();
  });

  test('is refused to any other release, and if the machines run the newer one', () => {
    const code = 'DOWNGRADE_REFUSED';
    expect(refusalOf('1.13.9')).toMatchObject({ code, remedy: 'Use v1.13.10 or newer.' });
    expect(refusalOf('1.13.8', { version: '1.13.9' })).toMatchObject({
      code,
      remedy: 'Use v1.13.10 or newer, or return to v1.13.9.',
    });
    const obstacle = { reason: 'b has not reported its release', remedy: 'Wait.' };
    expect(refusalOf('1.13.9', { version: '1.13.9', obstacle })).toMatchObject({
      code,
      reason: 'Talos 1.13.10 to 1.13.9 is a downgrade, because b has not reported its release.',
      remedy: 'Wait.',
    });
  });
});
