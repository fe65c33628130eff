/** Properties of every sequence of allowed upgrades, in any order. */
import * as fc from 'fast-check';
import { SHIPPED_RELEASES } from './shipped-releases';
import { checkChange } from './check-versions';
import { refuseIllegalUpgrade } from './check-upgrade-call';
import { listUpgrades } from './list-upgrades';
import { compareVersions, minorsUp } from './parse-version';
import { DEFAULT_VERSION_POLICY } from './version-policy';
import type { VersionContext, VersionPair } from './version-verdict';
import { FUZZ } from '../../../test/support/fuzz';

const context = (managed: boolean, allowPrereleases = false): VersionContext => ({
  catalogue: SHIPPED_RELEASES,
  policy: { ...DEFAULT_VERSION_POLICY, allowPrereleases },
  managed,
  now: new Date('2026-10-01T00:00:00Z'),
});
const pair = fc.record({
  talosVersion: fc.constantFrom(...SHIPPED_RELEASES.releases.map(({ version }) => version)),
  kubernetesVersion: fc
    .tuple(fc.integer({ min: 28, max: 37 }), fc.integer({ min: 0, max: 6 }))
    .map(([minor, patch]) => `1.${minor}.${patch}`),
});
const isAllowed = (from: VersionPair, to: VersionPair, managed: boolean): boolean =>
  checkChange({ from, to }, context(managed, true)).violations.length === 0;

test('any sequence of allowed changes to a managed cluster only upgrades, by at most one minor each', () => {
  fc.assert(
    fc.property(pair, fc.array(pair, { minLength: 1, maxLength: 10 }), (start, wishes) => {
      let at = start;
      for (const to of wishes) {
        if (!isAllowed(at, to, true)) {
          continue;
        }
        for (const key of ['talosVersion', 'kubernetesVersion'] as const) {
          expect(compareVersions(to[key], at[key])).toBeGreaterThanOrEqual(0);
          expect([0, 1]).toContain(minorsUp(at[key], to[key]));
        }
        at = to;
      }
      expect(compareVersions(at.talosVersion, start.talosVersion)).toBeGreaterThanOrEqual(0);
    }),
    { seed: FUZZ.seed },
  );
});

test('two requests in either order never cause a downgrade', () => {
  fc.assert(
    fc.property(pair, pair, pair, fc.boolean(), (start, first, second, swapped) => {
      const [one, other] = swapped ? [second, first] : [first, second];
      const between = isAllowed(start, one, true) ? one : start;
      const end = isAllowed(between, other, true) ? other : between;
      expect(compareVersions(end.talosVersion, between.talosVersion)).toBeGreaterThanOrEqual(0);
      expect(compareVersions(end.talosVersion, start.talosVersion)).toBeGreaterThanOrEqual(0);
    }),
    { seed: FUZZ.seed },
  );
});

test('the upgrade call refuses every downgrade of a managed machine', () => {
  fc.assert(
    fc.property(pair, pair, ({ talosVersion: observed }, { talosVersion: target }) => {
      const call = () => refuseIllegalUpgrade({ observed, target, managed: true });
      if (compareVersions(target, observed) < 0) {
        expect(call).toThrow('downgrade');
      } else {
        expect(call).not.toThrow();
      }
    }),
    { seed: FUZZ.seed },
  );
});

test('listUpgrades agrees with checkChange, and every intermediate version is listed', () => {
  fc.assert(
    fc.property(pair, fc.boolean(), (from, managed) => {
      const { talos, kubernetes } = listUpgrades(from, context(managed));
      for (const [key, targets] of [
        ['talosVersion', talos],
        ['kubernetesVersion', kubernetes],
      ] as const) {
        for (const { version, allowed, refusal, next } of targets) {
          const { violations } = checkChange({ from, to: { ...from, [key]: version } }, context(managed));
          expect(violations.length === 0).toBe(allowed);
          expect(refusal?.code).toBe(violations[0]?.code);
          expect(next === undefined || targets.some((target) => target.version === next)).toBe(true);
        }
      }
    }),
    { seed: FUZZ.seed, numRuns: 50 },
  );
});
