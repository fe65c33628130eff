import { checkCreate } from './check-versions';
import { DEFAULT_VERSION_POLICY } from './version-policy';
import { extendCatalogue, selectNews } from './extend-catalogue';
import { findRelease, supportEndedOn } from './release';
import { SHIPPED_RELEASES } from './shipped-releases';

test.each([
  ['v1.13.30', ['1.13.30']],
  ['1.14.30', ['1.14.30']],
  ['v1.15.0-alpha.0', ['1.15.0-alpha.0']],
  ['v1.13.9', []],
  // Releases older than the newest known patch of their minor, or than the whole catalog, are left out on purpose.
  ['v1.13.0-rc.0', []],
  ['v1.7.6', []],
  ['v1.14', []],
  ['v1.14.30+vendor', []],
  ['latest', []],
])('the discovered tag %s adds the releases %j', (named, news) => {
  expect(selectNews(SHIPPED_RELEASES, [named, named])).toEqual(news);
});

test('a discovered patch inherits the Kubernetes range of its minor, and a new minor is refused', () => {
  const catalogue = extendCatalogue(SHIPPED_RELEASES, {
    discovered: ['v1.15.0', 'v1.13.30'].map((version) => ({ version, at: new Date('2026-09-30') })),
    withdrawals: [],
  });
  const said = (talosVersion: string, kubernetesVersion: string): string[] =>
    checkCreate(
      { talosVersion, kubernetesVersion },
      { catalogue, policy: DEFAULT_VERSION_POLICY, managed: true, now: new Date('2026-10-01') },
    ).violations.map(({ code }) => code);
  expect(said('1.13.30', '1.36.3')).toEqual([]);
  expect(said('1.13.30', '1.37.0')).toEqual(['KUBERNETES_UNSUPPORTED']);
  expect(said('1.15.0', '1.37.0')).toEqual(['TALOS_TOO_NEW']);
  expect(catalogue.releases.map(({ version }) => version).join()).toMatch(
    /,1\.13\.30,1\.14\.0-rc\.1,.*,1\.15\.0$/,
  );
});

test("an operator's withdrawal applies, but does not override a shipped one", () => {
  const withdrawals = [
    { version: '1.14.0', reason: 'it eats disks', use: '1.13.9' },
    { version: '1.13.1', reason: 'of ours', use: '1.13.9' },
  ];
  const catalogue = extendCatalogue(SHIPPED_RELEASES, { discovered: [], withdrawals });
  expect(findRelease(catalogue, '1.14.0')?.withdrawn).toEqual({ reason: 'it eats disks', use: '1.13.9' });
  expect(findRelease(catalogue, '1.13.1')?.withdrawn).toMatchObject({ use: '1.13.2' });
});

test.each([
  ['1.13.7', '1.13.7'],
  ['1.13.9', SHIPPED_RELEASES.releases.at(-1)?.version],
])('if the replacement of a withdrawn release is withdrawn for %s, the advice is %s', (use, advised) => {
  const withdrawals = [
    { version: '1.13.9', reason: 'it eats disks', use: '1.13.8' },
    { version: '1.13.8', reason: 'so does this', use },
  ];
  const catalogue = extendCatalogue(SHIPPED_RELEASES, { discovered: [], withdrawals });
  expect(findRelease(catalogue, '1.13.9')?.withdrawn).toEqual({ reason: 'it eats disks', use: advised });
});

test('the first final release of a newer minor version ends the support of the newest one, which is warned of and never refused', () => {
  const seen = { '1.15.0-rc.1': '2026-12-01', '1.15.1': '2027-01-20', '1.15.0': '2027-01-03' };
  const discovered = Object.entries(seen).map(([version, day]) => ({ version, at: new Date(day) }));
  const endWith = (some: typeof discovered): string | undefined =>
    supportEndedOn(extendCatalogue(SHIPPED_RELEASES, { discovered: some, withdrawals: [] }), '1.14.0');
  expect([endWith(discovered.slice(0, 1)), endWith(discovered)]).toEqual([undefined, '2027-01-03']);

  const catalogue = extendCatalogue(SHIPPED_RELEASES, { discovered, withdrawals: [] });
  const policy = { ...DEFAULT_VERSION_POLICY, endOfSupport: 'refuse' } as const;
  const context = { catalogue, policy, managed: true, now: new Date('2028-01-01') };
  const check = (talosVersion: string) => checkCreate({ talosVersion, kubernetesVersion: '1.36.3' }, context);
  expect(check('1.14.2').violations).toEqual([]);
  expect(check('1.14.2').warnings).toContainEqual(
    expect.objectContaining({
      code: 'TALOS_END_OF_SUPPORT',
      remedy: expect.stringContaining('upgrade Quorate'),
    }),
  );
  expect(check('1.13.9').violations).toMatchObject([
    { code: 'TALOS_END_OF_SUPPORT', remedy: expect.stringContaining('v1.14.') },
  ]);
});
