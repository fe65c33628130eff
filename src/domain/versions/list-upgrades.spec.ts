import { extendCatalogue } from './extend-catalogue';
import { SHIPPED_RELEASES } from './shipped-releases';
import { listUpgrades, type UpgradeTarget } from './list-upgrades';
import { DEFAULT_VERSION_POLICY, type PolicyPart } from './version-policy';
import type { VersionContext } from './version-verdict';

const context = (managed: boolean, policy: PolicyPart = {}): VersionContext => ({
  catalogue: SHIPPED_RELEASES,
  policy: { ...DEFAULT_VERSION_POLICY, ...policy },
  managed,
  now: new Date('2026-10-01T00:00:00Z'),
});
const said = (targets: readonly UpgradeTarget[]): string[] =>
  targets.map(({ version, refusal, next }) =>
    [version, refusal?.code ?? 'allowed', ...(next === undefined ? [] : [next])].join(' '),
  );

test('lists newer patches and the next minor as allowed, and later minors with the version to take first', () => {
  const { talos, kubernetes } = listUpgrades(
    { talosVersion: '1.11.4', kubernetesVersion: '1.33.2' },
    context(true),
  );
  expect(said(talos)).toEqual([
    '1.14.9 MINOR_SKIPPED 1.12.11',
    '1.13.14 MINOR_SKIPPED 1.12.11',
    ...Array.from({ length: 12 }, (_, patch) => `1.12.${11 - patch} allowed`),
    '1.11.6 allowed',
    '1.11.5 allowed',
  ]);
  expect(said(kubernetes)).toEqual([
    '1.37.4 MINOR_SKIPPED 1.34.13',
    '1.36.8 MINOR_SKIPPED 1.34.13',
    '1.35.12 MINOR_SKIPPED 1.34.13',
    '1.34.13 allowed',
    '1.34.1 allowed',
    '1.34.0 allowed',
    '1.33.13 allowed',
    '1.33.6 allowed',
    '1.33.4 allowed',
    '1.33.3 allowed',
  ]);
});

test.each([
  // Each row has the cluster's versions, its newest Talos and Kubernetes targets, and the fix for the first refusal.
  {
    at: ['1.12.11', '1.30.1'],
    talos: '1.14.9 MINOR_SKIPPED 1.13.14',
    kubernetes: '1.37.4 MINOR_SKIPPED 1.31.14',
    code: 'KUBERNETES_UNSUPPORTED',
    remedy: 'Upgrade Kubernetes first (1.31 or newer), then Talos.',
  },
  {
    at: ['1.13.8', '1.36.2'],
    talos: '1.14.9 allowed',
    kubernetes: '1.37.4 KUBERNETES_UNSUPPORTED',
    code: 'KUBERNETES_UNSUPPORTED',
    remedy: 'Choose a version from 1.31 to 1.36, or Talos v1.14.9.',
  },
  {
    at: ['1.13.0', '1.36.0'],
    talos: '1.14.9 allowed',
    kubernetes: '1.37.4 KUBERNETES_UNSUPPORTED',
    code: 'TALOS_WITHDRAWN',
    remedy: 'Use v1.13.2.',
  },
])(
  'Talos $at.0 with Kubernetes $at.1 lists its newest targets, and refusals with remedies',
  ({ at, talos, kubernetes, code, remedy }) => {
    const [talosVersion = '', kubernetesVersion = ''] = at;
    const found = listUpgrades({ talosVersion, kubernetesVersion }, context(true));
    expect([said(found.talos)[0], said(found.kubernetes)[0]]).toEqual([talos, kubernetes]);
    expect([...found.talos, ...found.kubernetes].flatMap(({ refusal }) => refusal ?? [])).toContainEqual(
      expect.objectContaining({ code, remedy }),
    );
  },
);

test("a Kubernetes minor that is no Talos release's default is offered as its latest release", () => {
  const { kubernetes } = listUpgrades(
    { talosVersion: '1.11.6', kubernetesVersion: '1.29.3' },
    context(false),
  );
  expect(said(kubernetes)).toContain('1.30.14 allowed');
});

test('the newest versions have no targets, and pre-releases are listed only if allowed', () => {
  const newest = { talosVersion: '1.14.9', kubernetesVersion: '1.37.4' };
  expect(listUpgrades(newest, context(true))).toEqual({ talos: [], kubernetes: [] });
  const before = { talosVersion: '1.13.14', kubernetesVersion: '1.36.3' };
  const named = (allowPrereleases: boolean): string[] =>
    said(listUpgrades(before, context(true, { allowPrereleases })).talos).slice(-2);
  expect([named(false), named(true)]).toEqual([
    ['1.14.1 allowed', '1.14.0 allowed'],
    ['1.14.0 allowed', '1.14.0-rc.1 allowed'],
  ]);
});

test('the suggested intermediate version is one that the policy offers', () => {
  const talosVersions = ['1.12.7', '1.13.9', '1.14.0'];
  const at = { talosVersion: '1.11.6', kubernetesVersion: '1.33.2' };
  const { talos } = listUpgrades(at, context(true, { talosVersions }));
  expect(talos.filter(({ allowed }) => allowed).map(({ version }) => version)).toEqual(['1.12.7']);
  expect(said(talos).slice(0, 3)).toEqual([
    '1.14.9 MINOR_SKIPPED 1.12.7',
    '1.13.14 MINOR_SKIPPED 1.12.7',
    '1.12.11 TALOS_NOT_OFFERED',
  ]);
});

test('a minor that is too new is listed as refused, and allowed targets carry their warnings', () => {
  const catalogue = extendCatalogue(SHIPPED_RELEASES, {
    discovered: [{ version: '1.15.0', at: new Date('2027-01-03') }],
    withdrawals: [],
  });
  const at = { talosVersion: '1.14.9', kubernetesVersion: '1.36.3' };
  const found = listUpgrades(at, { ...context(true), catalogue });
  expect(said(found.talos)).toEqual(['1.15.0 TALOS_TOO_NEW']);
  const old = { talosVersion: '1.10.8', kubernetesVersion: '1.33.2' };
  const etcd = listUpgrades(old, context(true)).talos.find(({ version }) => version === '1.11.6');
  expect(etcd).toMatchObject({ allowed: true, warnings: [{ code: 'ETCD_ZOMBIE_MEMBERS' }, {}, {}] });
});

test('a target is refused if it would skip a minor for a machine that is still behind', () => {
  const at = {
    talosVersion: '1.13.14',
    kubernetesVersion: '1.35.4',
    observedTalos: ['1.12.11', '1.13.14', ''],
  };
  const { talos } = listUpgrades(at, context(true));
  expect(said(talos)).toEqual([9, 8, 7, 6, 5, 4, 3, 2, 1, 0].map((patch) => `1.14.${patch} MINOR_SKIPPED`));
  expect(talos[0]?.refusal?.remedy).toBe('Upgrade to v1.13.14 first.');
});

test.each([
  ['halted', ['1.13.9']],
  ['aborted', []],
  ['withdrawn', []],
] as const)(
  'after the return from a release whose upgrade was %s, %j stay allowed with a warning',
  (kind, warned) => {
    const end = { kind, message: 'a did not work', isTenantFailure: false };
    const talosReturns = [{ from: '1.13.9', at: '2026-09-30T00:00:00Z', end }];
    const { talos } = listUpgrades(
      { talosVersion: '1.13.8', kubernetesVersion: '1.36.3', talosReturns },
      context(true),
    );
    const found = talos.filter(
      ({ allowed, warnings }) =>
        allowed &&
        warnings.some(({ code, reason }) => code === 'TALOS_CAUTION' && reason.includes(end.message)),
    );
    expect(found.map(({ version }) => version)).toEqual(warned);
  },
);
