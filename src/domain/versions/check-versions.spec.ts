import { latestOfMinor, supportEndedOn } from './release';
import { SHIPPED_RELEASES } from './shipped-releases';
import { checkChange, checkCreate, upgradeSteps } from './check-versions';
import { DEFAULT_VERSION_POLICY, narrowPolicy, type VersionPolicy } from './version-policy';
import type { VersionChange, VersionContext } from './version-verdict';
import type { CheckVerdict } from '../shared/errors';

const context = (managed: boolean, policy: Partial<VersionPolicy> = {}): VersionContext => ({
  catalogue: SHIPPED_RELEASES,
  policy: { ...DEFAULT_VERSION_POLICY, ...policy },
  managed,
  now: new Date('2026-10-01T00:00:00Z'),
});
const said = ({ violations }: CheckVerdict): string =>
  violations.map(({ code }) => code).join(' ') || 'allowed';
const warned = ({ warnings }: CheckVerdict): string =>
  warnings.map(({ code }) => code).join(' ') || 'nothing';

describe('create', () => {
  test.each([
    // Columns: Talos version, Kubernetes version, result when managed, result on a tenant's own machines.
    ['1.13.9', '1.36.3', 'allowed', 'allowed'],
    ['v1.14.2', 'v1.37.0', 'allowed', 'allowed'],
    ['1.8.2', '1.31.1', 'allowed', 'allowed'],
    ['1.8.1', '1.31.1', 'allowed', 'allowed'],
    ['1.8.0', '1.31.1', 'TALOS_TOO_OLD', 'allowed'],
    ['1.7.6', '1.30.0', 'TALOS_TOO_OLD', 'TALOS_TOO_OLD'],
    ['1.13.1', '1.36.0', 'TALOS_WITHDRAWN', 'TALOS_WITHDRAWN'],
    ['1.13.99', '1.36.0', 'TALOS_UNKNOWN', 'TALOS_UNKNOWN'],
    ['1.15.0', '1.37.0', 'TALOS_UNKNOWN', 'TALOS_UNKNOWN'],
    ['1.13', '1.36.0', 'TALOS_UNKNOWN', 'TALOS_UNKNOWN'],
    ['1.14.0-rc.1', '1.36.0', 'TALOS_PRERELEASE', 'TALOS_PRERELEASE'],
    ['latest', '1.36.0', 'VERSION_SYNTAX', 'VERSION_SYNTAX'],
    ['1.13.9', '1.37.0', 'KUBERNETES_UNSUPPORTED', 'KUBERNETES_UNSUPPORTED'],
    ['1.13.9', '1.30.14', 'KUBERNETES_UNSUPPORTED', 'KUBERNETES_UNSUPPORTED'],
    ['1.11.6', '1.35.0', 'KUBERNETES_UNSUPPORTED', 'KUBERNETES_UNSUPPORTED'],
    ['1.14.0', '1.32.0', 'KUBERNETES_UNSUPPORTED', 'allowed'],
    ['1.14.0', '1.31.0', 'KUBERNETES_UNSUPPORTED', 'KUBERNETES_UNSUPPORTED'],
    ['1.13.9', '1.36', 'KUBERNETES_UNKNOWN', 'KUBERNETES_UNKNOWN'],
    ['1.13.9', '1.36.99', 'KUBERNETES_UNKNOWN', 'KUBERNETES_UNKNOWN'],
    ['1.13.9', '1.36.0-rc.0', 'KUBERNETES_PRERELEASE', 'allowed'],
    ['1.13.9', 'stable', 'VERSION_SYNTAX', 'VERSION_SYNTAX'],
    [
      '1.8.0-beta.0',
      '1.99.0',
      'TALOS_TOO_OLD KUBERNETES_UNSUPPORTED',
      'TALOS_TOO_OLD KUBERNETES_UNSUPPORTED',
    ],
  ])(
    'Talos %s with Kubernetes %s: managed %s, own machines %s',
    (talosVersion, kubernetesVersion, managed, own) => {
      expect(said(checkCreate({ talosVersion, kubernetesVersion }, context(true)))).toBe(managed);
      expect(said(checkCreate({ talosVersion, kubernetesVersion }, context(false)))).toBe(own);
    },
  );

  test('allowPrereleases admits pre-releases of both Talos and Kubernetes', () => {
    const pair = { talosVersion: '1.14.0-rc.1', kubernetesVersion: '1.37.0-rc.0' };
    expect(said(checkCreate(pair, context(true, { allowPrereleases: true })))).toBe('allowed');
  });

  test.each([
    ['1.8.4', 'warn', 'allowed', 'TALOS_CAUTION TALOS_END_OF_SUPPORT KUBERNETES_END_OF_SUPPORT'],
    ['1.8.4', 'refuse', 'TALOS_END_OF_SUPPORT', 'nothing'],
    ['1.12.11', 'warn', 'allowed', 'TALOS_CAUTION TALOS_END_OF_SUPPORT'],
    // The next Talos minor was released on 2026-09-03, less than 120 days earlier.
    ['1.13.9', 'refuse', 'allowed', 'TALOS_CAUTION'],
    ['1.14.8', 'refuse', 'allowed', 'nothing'],
  ] as const)(
    'Talos %s with endOfSupport=%s gives %s and the warning %s',
    (talosVersion, endOfSupport, verdict, warning) => {
      const kubernetesVersion = talosVersion === '1.8.4' ? '1.31.4' : '1.35.0';
      const found = checkCreate({ talosVersion, kubernetesVersion }, context(true, { endOfSupport }));
      expect([said(found), warned(found)]).toEqual([verdict, warning]);
    },
  );

  test('a refusal gives an alternative version and the position in the template', () => {
    const locate = (path: string) => ({
      file: 'demo.yaml',
      line: path.includes('talos') ? 6 : 4,
      column: 12,
    });
    const { violations } = checkCreate(
      { talosVersion: '1.13.1', kubernetesVersion: '1.36.99' },
      { ...context(true), locate },
    );
    expect(violations).toMatchObject([
      { code: 'TALOS_WITHDRAWN', file: 'demo.yaml', line: 6, remedy: 'Use v1.13.2.' },
      { code: 'KUBERNETES_UNKNOWN', line: 4, column: 12 },
    ]);
  });

  test.each([
    // The suggestion is the newest patch of the requested minor, or else the newest Talos that runs this Kubernetes.
    ['1.8.0', '1.30.1', true, {}, 'Use v1.12.11.'],
    ['1.8.0', '1.33.2', true, {}, 'Use v1.14.9.'],
    ['1.8.0', '1.32.0', true, {}, 'Use v1.13.14.'],
    ['1.7.0', '1.32.0', false, {}, 'Use v1.14.9.'],
    ['1.13.99', '1.33.2', true, {}, 'Use v1.13.14 or v1.14.9.'],
    ['latest', '1.36.0', true, {}, 'Use v1.14.9.'],
    ['1.8.0', '1.36.0', true, { talosVersions: ['1.11.6', '1.13.8'] }, 'Use v1.13.8.'],
    [
      '1.8.0',
      '1.25.0',
      true,
      {},
      'No available Talos release runs Kubernetes 1.25.0: use v1.8.4 with Kubernetes 1.26 to 1.31.',
    ],
    [
      '1.8.0',
      '1.37.0',
      true,
      { talosVersions: ['1.11.6', '1.13.8'] },
      'No available Talos release runs Kubernetes 1.37.0: use v1.13.8 with Kubernetes 1.31 to 1.36.',
    ],
    [
      '1.12.11',
      '1.30.1',
      true,
      { endOfSupport: 'refuse' },
      'No supported and available Talos release runs Kubernetes 1.30.1: use v1.13.14 with Kubernetes 1.31 to 1.36.',
    ],
    [
      '1.13.9',
      '1.36.0',
      true,
      { talosVersions: [] },
      'No Talos release is available: contact the platform operator.',
    ],
  ] as const)(
    'refusing Talos %s with Kubernetes %s (managed %s, policy %j) suggests: %s',
    (talosVersion, kubernetesVersion, managed, policy, remedy) => {
      const { violations } = checkCreate({ talosVersion, kubernetesVersion }, context(managed, policy));
      expect(violations[0]?.remedy).toBe(remedy);
    },
  );

  test.each([
    ['1.12.11', '1.35.0', 'Use v1.14.9.'],
    [
      '1.12.11',
      '1.30.1',
      'No supported and available Talos release runs Kubernetes 1.30.1: use v1.13.14 with Kubernetes 1.31 to 1.36.',
    ],
  ])(
    'Talos %s with Kubernetes %s gets an end-of-support warning that suggests: %s',
    (talosVersion, kubernetesVersion, remedy) => {
      const { warnings } = checkCreate({ talosVersion, kubernetesVersion }, context(true));
      expect(warnings.find(({ code }) => code === 'TALOS_END_OF_SUPPORT')).toMatchObject({ remedy });
    },
  );

  test.each([
    ['1.13.12', '1.36.8', /become its admin.*can hang at boot/, 'Use v1.14.9.'],
    ['1.13.14', '1.36.8', /become its admin; fixed in 1.14.8.$/, 'Use v1.14.9.'],
    [
      '1.13.14',
      '1.31.14',
      /become its admin/,
      'No available Talos release runs Kubernetes 1.31.14: use v1.14.9 with Kubernetes 1.33 to 1.37.',
    ],
    ['1.14.4', '1.36.8', /become its admin.*can hang at boot/, 'Use v1.14.9.'],
    ['1.14.7', '1.36.8', /become its admin; fixed in 1.14.8.$/, 'Use v1.14.9.'],
  ])('Talos %s with Kubernetes %s gets the caution %s', (talosVersion, kubernetesVersion, reason, remedy) => {
    const { warnings } = checkCreate({ talosVersion, kubernetesVersion }, context(true));
    expect(warnings[0]).toMatchObject({
      code: 'TALOS_CAUTION',
      reason: expect.stringMatching(reason),
      remedy,
    });
  });

  test('a tier or tenant policy can only restrict the allowed versions', () => {
    const narrow = narrowPolicy(DEFAULT_VERSION_POLICY, {
      managedMinimum: '1.2.0',
      talosVersions: ['1.13.9'],
      allowPrereleases: true,
    });
    expect(narrow).toMatchObject({ managedMinimum: '1.8.1', allowPrereleases: false });
    const pair = { talosVersion: '1.13.8', kubernetesVersion: '1.36.0' };
    expect(said(checkCreate(pair, context(true, narrow)))).toBe('TALOS_NOT_OFFERED');
  });
});

describe('change of Talos', () => {
  const talos = (
    from: string,
    to: string,
    managed: boolean,
    more: Partial<VersionChange> = {},
  ): CheckVerdict => {
    const kubernetesVersion = more.from?.kubernetesVersion ?? '1.33.2';
    const pair = (talosVersion: string) => ({ talosVersion, kubernetesVersion });
    return checkChange({ ...more, from: pair(from), to: pair(to) }, context(managed));
  };

  test.each([
    // Columns: current version, target version, result when managed, result on a tenant's own machines.
    ['1.13.8', '1.13.9', 'allowed', 'allowed'],
    ['v1.13.8', '1.13.8', 'allowed', 'allowed'],
    ['1.12.11', '1.13.9', 'allowed', 'allowed'],
    ['1.13.0-rc.1', '1.13.9', 'allowed', 'allowed'],
    ['1.12.11', '1.13.1', 'TALOS_WITHDRAWN', 'TALOS_WITHDRAWN'],
    ['1.13.1', '1.13.2', 'allowed', 'allowed'],
    ['1.12.11', '1.13.99', 'TALOS_UNKNOWN', 'TALOS_UNKNOWN'],
    ['1.13.9', '1.14.0-rc.1', 'TALOS_PRERELEASE', 'TALOS_PRERELEASE'],
    ['1.11.6', '1.13.9', 'MINOR_SKIPPED', 'MINOR_SKIPPED'],
    ['1.13.9', '2.0.0', 'MINOR_SKIPPED', 'MINOR_SKIPPED'],
    ['1.13.9', '1.13.8', 'DOWNGRADE_REFUSED', 'DOWNGRADE_REFUSED'],
    ['1.13.9', '1.12.11', 'DOWNGRADE_REFUSED', 'DOWNGRADE_REFUSED'],
    ['1.13.9', 'latest', 'VERSION_SYNTAX', 'VERSION_SYNTAX'],
    ['', '1.13.9', 'VERSION_OBSERVED_UNKNOWN', 'VERSION_OBSERVED_UNKNOWN'],
  ])('%s to %s: managed %s, own machines %s', (from, to, managed, own) => {
    expect(said(talos(from, to, true))).toBe(managed);
    expect(said(talos(from, to, false))).toBe(own);
  });

  test.each<[string, string, Partial<VersionPolicy>, string]>([
    // A cluster below the minimum for new clusters may upgrade, also through versions that are not offered.
    ['1.10.0', '1.10.9', { managedMinimum: '1.13.0' }, 'allowed'],
    ['1.10.9', '1.11.6', { managedMinimum: '1.13.0' }, 'allowed'],
    ['1.10.9', '1.11.6', { endOfSupport: 'refuse' }, 'allowed'],
    ['1.10.9', '1.11.6', { talosVersions: ['1.13.9'] }, 'TALOS_NOT_OFFERED'],
    ['1.10.9', '1.12.11', { endOfSupport: 'refuse' }, 'MINOR_SKIPPED'],
  ])('an upgrade from %s to %s with the policy %j gives %s', (from, to, policy, verdict) => {
    const pair = (talosVersion: string) => ({ talosVersion, kubernetesVersion: '1.33.2' });
    expect(said(checkChange({ from: pair(from), to: pair(to) }, context(true, policy)))).toBe(verdict);
  });

  test.each([
    ['1.13.9', '1.13.8'],
    ['1.13.9', '1.12.11'],
    ['1.13.2', '1.13.1'],
  ])('a downgrade from %s to %s is refused, also on own machines', (from, to) => {
    expect([true, false].map((managed) => said(talos(from, to, managed)))).toEqual([
      'DOWNGRADE_REFUSED',
      'DOWNGRADE_REFUSED',
    ]);
  });

  test('a refusal names the skipped minors and the version to upgrade to first', () => {
    expect(talos('1.10.9', '1.13.9', true).violations).toMatchObject([
      { reason: expect.stringContaining('skips 1.11, 1.12'), remedy: 'Upgrade to v1.11.6 first.' },
    ]);
  });

  test('is refused if the new Talos does not support the running Kubernetes', () => {
    const from = { talosVersion: '1.12.11', kubernetesVersion: '1.30.14' };
    const change = { from, to: { ...from, talosVersion: '1.13.9' } };
    expect(checkChange(change, context(true)).violations).toMatchObject([
      {
        code: 'KUBERNETES_UNSUPPORTED',
        path: 'Cluster.talos.version',
        remedy: expect.stringContaining('Upgrade Kubernetes first'),
      },
    ]);
  });

  test.each([
    ['1.11.6', '1.12.99', '1.33.2', 'Use v1.12.11.'],
    ['1.11.6', '1.12.11', '1.33.2', 'Upgrade to the next minor version soon.'],
    ['1.12.10', '1.12.11', '1.33.2', 'Use v1.13.14.'],
  ])('from %s to %s with Kubernetes %s suggests: %s', (from, to, kubernetesVersion, remedy) => {
    const found = checkChange(
      { from: { talosVersion: from, kubernetesVersion }, to: { talosVersion: to, kubernetesVersion } },
      context(true),
    );
    const others = found.warnings.filter(({ code }) => code !== 'TALOS_CAUTION');
    expect([...found.violations, ...others]).toMatchObject([{ remedy }]);
  });

  test.each([
    ['1.8.4', ''],
    ['1.9.0', 'TALOS_STAGED'],
    ['1.9.2', 'TALOS_STAGED'],
    ['1.9.3', ''],
  ])('an upgrade from %s gives the staging warning "%s"', (from, warning) => {
    const { warnings } = talos(from, '1.9.6', true, {
      from: { talosVersion: from, kubernetesVersion: '1.31.1' },
    });
    expect(warnings.map(({ code }) => code).filter((code) => code === 'TALOS_STAGED')).toEqual(
      warning === '' ? [] : [warning],
    );
  });

  test('an upgrade to etcd 3.6 from an old etcd patch warns of zombie members', () => {
    expect(warned(talos('1.10.8', '1.11.6', true))).toContain('ETCD_ZOMBIE_MEMBERS');
    expect(warned(talos('1.10.9', '1.11.6', true))).not.toContain('ETCD_ZOMBIE_MEMBERS');
  });
});

describe('change of Kubernetes', () => {
  test.each([
    // Columns: current version, target version, result when managed, result on a tenant's own machines. Talos is 1.13.9.
    ['1.35.2', '1.36.0', 'allowed', 'allowed'],
    ['1.36.0', '1.36.3', 'allowed', 'allowed'],
    ['1.36.0', 'v1.36.0', 'allowed', 'allowed'],
    ['1.34.0', '1.36.0', 'MINOR_SKIPPED', 'MINOR_SKIPPED'],
    ['1.36.0', '1.37.0', 'KUBERNETES_UNSUPPORTED', 'KUBERNETES_UNSUPPORTED'],
    ['1.36.1', '1.36.0', 'DOWNGRADE_REFUSED', 'allowed'],
    ['1.36.0', '1.35.9', 'DOWNGRADE_REFUSED', 'DOWNGRADE_REFUSED'],
    ['1.36.0', '1.36.99', 'KUBERNETES_UNKNOWN', 'KUBERNETES_UNKNOWN'],
    ['1.36.3', '1.36', 'KUBERNETES_UNKNOWN', 'KUBERNETES_UNKNOWN'],
    ['1.36.0', '1.36', 'KUBERNETES_UNKNOWN', 'KUBERNETES_UNKNOWN'],
  ])('%s to %s: managed %s, own machines %s', (from, to, managed, own) => {
    const pair = (kubernetesVersion: string) => ({ talosVersion: '1.13.9', kubernetesVersion });
    const change = { from: pair(from), to: pair(to) };
    expect(said(checkChange(change, context(true)))).toBe(managed);
    expect(said(checkChange(change, context(false)))).toBe(own);
  });
});

describe('both at once', () => {
  test.each([
    ['1.12.11', '1.35.4', '1.13.9', '1.36.3', 'allowed'],
    ['1.12.11', '1.30.0', '1.13.9', '1.31.0', 'KUBERNETES_UNSUPPORTED'],
    ['1.12.11', '1.34.0', '1.13.9', '1.36.3', 'MINOR_SKIPPED'],
    ['1.11.6', '1.34.0', '1.13.9', '1.35.0', 'MINOR_SKIPPED'],
  ])(
    'from Talos %s and Kubernetes %s to %s and %s gives %s',
    (fromTalos, fromKubernetes, toTalos, toKubernetes, verdict) => {
      const from = { talosVersion: fromTalos, kubernetesVersion: fromKubernetes };
      const to = { talosVersion: toTalos, kubernetesVersion: toKubernetes };
      expect(said(checkChange({ from, to }, context(true)))).toBe(verdict);
      expect(upgradeSteps(from, to)).toEqual(['talos', 'kubernetes']);
    },
  );

  test('unchanged versions are not checked', () => {
    const pair = { talosVersion: '1.7.0', kubernetesVersion: '1.99.99' };
    expect(said(checkChange({ from: pair, to: pair }, context(true)))).toBe('allowed');
  });
});

test.each(['1.13.9', '1.13.0'])(
  'a change from Talos %s to 1.13 without a patch version is refused as unknown',
  (talosVersion) => {
    const from = { talosVersion, kubernetesVersion: '1.36.0' };
    const to = { ...from, talosVersion: '1.13' };
    expect(said(checkChange({ from, to }, context(false)))).toBe('TALOS_UNKNOWN');
  },
);

test('every shipped release has no invalid date and supports its default Kubernetes', () => {
  for (const { version, defaultKubernetes, releasedOn } of SHIPPED_RELEASES.releases) {
    expect(releasedOn !== undefined && Number.isNaN(Date.parse(releasedOn))).toBe(false);
    const pair = { talosVersion: version, kubernetesVersion: defaultKubernetes ?? '' };
    const lenient = context(false, { allowPrereleases: true });
    expect(said(checkCreate(pair, lenient))).toBe(version === '1.13.1' ? 'TALOS_WITHDRAWN' : 'allowed');
  }
  expect(latestOfMinor(SHIPPED_RELEASES, '1.13')?.version).toBe('1.13.14');
  expect(latestOfMinor(SHIPPED_RELEASES, '1.14')?.version).toBe('1.14.9');
  expect(supportEndedOn(SHIPPED_RELEASES, '1.13.9')).toBe('2026-09-03');
  expect(supportEndedOn(SHIPPED_RELEASES, '1.14.0')).toBeUndefined();
});

describe('a caution about upgrades', () => {
  const cautioned = (from: string, to: string, given: VersionContext): string[] => {
    const pair = (talosVersion: string): VersionChange['from'] => ({
      talosVersion,
      kubernetesVersion: '1.34.3',
    });
    return checkChange({ from: pair(from), to: pair(to) }, given)
      .warnings.filter(({ code }) => code === 'TALOS_CAUTION')
      .map(({ reason }) => reason);
  };

  test.each([
    ['1.13.7', '1.13.8', 'siderolabs/iscsi-tools', 1],
    ['1.12.11', '1.13.8', 'siderolabs/iscsi-tools', 1],
    ['1.13.7', '1.13.8', 'siderolabs/zfs', 0],
    ['1.13.7', '1.13.9', 'siderolabs/iscsi-tools', 0],
  ])('from %s to %s with %s, Longhorn is named %i times', (from, to, extension, times) => {
    const reasons = cautioned(from, to, { ...context(true), extensions: [extension] });
    expect(reasons.filter((reason) => reason.includes('Longhorn'))).toHaveLength(times);
  });

  test.each([
    ['1.13.4', '1.13.5', 0],
    ['1.13.4', '1.13.6', 1],
    ['1.13.4', '1.14.2', 1],
    ['1.13.6', '1.13.7', 0],
  ])('of 1.13.6 that has no fix, the upgrade from %s to %s gets %i', (from, to, count) => {
    const upgradeCaution = { reason: 'it breaks', remedy: 'Prepare.' };
    const releases = SHIPPED_RELEASES.releases.map((one) =>
      one.version === '1.13.6' ? { ...one, upgradeCaution } : one,
    );
    const reasons = cautioned(from, to, { ...context(true), catalogue: { ...SHIPPED_RELEASES, releases } });
    expect(reasons.filter((reason) => reason.includes('it breaks'))).toHaveLength(count);
  });
});
