import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubernetesRelease } from './kubernetes-releases';
import { SHIPPED_RELEASES } from './shipped-releases';
import { chooseStarterVersions } from './choose-starter-versions';
import { DEFAULT_VERSION_POLICY } from './version-policy';
import { minorOf } from './parse-version';

const context = {
  catalogue: SHIPPED_RELEASES,
  policy: DEFAULT_VERSION_POLICY,
  managed: true,
  now: new Date('2026-12-01'),
};

test('without versions, a cluster gets those of the starter template', () => {
  const { talosVersion, kubernetesVersion } = chooseStarterVersions({}, context);
  expect(readFileSync(join(__dirname, '../../../templates/managed-xs.yaml'), 'utf8')).toContain(
    `kubernetes:\n  version: v${minorOf(kubernetesVersion)}\ntalos:\n  version: v${minorOf(talosVersion)}\n`,
  );
});

test("a policy that excludes the starter's Talos gives the newest one that it allows", () => {
  const policy = { ...DEFAULT_VERSION_POLICY, talosVersions: ['1.13.8', '1.13.9'] };
  expect(chooseStarterVersions({}, { ...context, policy }).talosVersion).toBe('1.13.9');
});

test.each([
  [undefined, [], '1.34.3'],
  ['1.10.9', [], '1.33.4'],
  [undefined, ['1.34.3'], '1.33.4'],
])(
  'with Talos %s and the withdrawn releases %j, the newest usable preferred Kubernetes is %s',
  (talosVersion, withdrawn, expected) => {
    const releases = withdrawn.map((version) => ({ version, source: 'operator' as const, withdrawn: 'bad' }));
    const catalogue = { ...SHIPPED_RELEASES, kubernetes: { releases, preferred: ['1.34.3', '1.33.4'] } };
    expect(chooseStarterVersions({ talosVersion }, { ...context, catalogue }).kubernetesVersion).toBe(
      expected,
    );
  },
);

test("a Talos that cannot run the starter's Kubernetes gets the newest patch of its own default", () => {
  expect(chooseStarterVersions({ talosVersion: 'v1.8.1' }, context)).toEqual({
    talosVersion: '1.8.1',
    kubernetesVersion: '1.31.14',
  });
});

test("a minor version of Talos that cannot run the starter's Kubernetes is kept, and gets its own default", () => {
  expect(chooseStarterVersions({ talosVersion: 'v1.8' }, context)).toEqual({
    talosVersion: '1.8',
    kubernetesVersion: expect.stringMatching(/^1\.31\./),
  });
});

test('a newer patch release that was discovered becomes the default, unless the policy excludes it', () => {
  const found = { version: '1.14.30', releasedOn: '2026-11-01', defaultKubernetes: '1.37.0', etcd: '3.7.1' };
  const catalogue = { ...SHIPPED_RELEASES, releases: [...SHIPPED_RELEASES.releases, found] };
  const policy = { ...DEFAULT_VERSION_POLICY, talosVersions: ['1.13.9', '1.14.1'] };
  expect(chooseStarterVersions({}, { ...context, catalogue }).talosVersion).toBe('1.14.30');
  expect(chooseStarterVersions({}, { ...context, catalogue, policy }).talosVersion).toBe('1.14.1');
});

test.each<[readonly KubernetesRelease[], string]>([
  [[{ version: '1.36.9', source: 'feed' }], '1.36.9'],
  [[{ version: '1.36.8', source: 'built-in', withdrawn: 'it leaks' }], '1.36.7'],
  [[{ version: '1.37.9', source: 'operator' }], '1.36.8'],
])('with the Kubernetes releases %j, the default is %s', (releases, expected) => {
  const catalogue = { ...SHIPPED_RELEASES, kubernetes: { releases, preferred: [] } };
  expect(chooseStarterVersions({}, { ...context, catalogue }).kubernetesVersion).toBe(expected);
});
