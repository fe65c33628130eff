import { SHIPPED_RELEASES } from '../releases/shipped-releases';
import type { Violation } from '../shared/errors';
import { checkCreate } from './check-versions';
import { DEFAULT_VERSION_POLICY } from './version-policy';

function warningsOf(
  talosVersion: string,
  kubernetesVersion: string,
  date: string,
  preferred: string[] = [],
): Violation[] {
  const { violations, warnings } = checkCreate(
    { talosVersion, kubernetesVersion },
    {
      catalogue: { ...SHIPPED_RELEASES, kubernetes: { releases: [], preferred } },
      policy: DEFAULT_VERSION_POLICY,
      managed: true,
      now: new Date(date),
    },
  );
  expect(violations).toEqual([]);
  return warnings.filter(({ code }) => code === 'KUBERNETES_END_OF_SUPPORT');
}

const ENDED = 'Community support of Kubernetes 1.34 ended on 2026-10-27.';

test('Kubernetes 1.34 gets no warning on the day before its support ends', () => {
  expect(warningsOf('1.13.9', '1.34.3', '2026-10-26')).toEqual([]);
});

test.each([
  ['1.14.0', 'Use v1.37.4.'],
  ['1.13.9', 'Use v1.36.8.'],
  ['1.11.6', 'Use a newer Talos, which runs a supported Kubernetes.'],
])('with Talos %s, an unsupported Kubernetes is allowed with the advice: %s', (talos, remedy) => {
  expect(warningsOf(talos, 'v1.34.3', '2026-10-27')).toEqual([
    { path: 'Cluster.kubernetes.version', code: 'KUBERNETES_END_OF_SUPPORT', reason: ENDED, remedy },
  ]);
});

test('with the preferred releases of npm start, only the warning for the default says why it is the default', () => {
  const reasonFor = (version: string): string | undefined =>
    warningsOf('1.13.9', version, '2026-12-01', ['1.33.4', '1.34.3'])[0]?.reason;
  expect(reasonFor('1.34.3')).toContain(`${ENDED} It is the default here because`);
  expect(reasonFor('1.34.2')).toBe(ENDED);
  expect(reasonFor('1.33.4')).toBe('Community support of Kubernetes 1.33 ended on 2026-06-28.');
});
