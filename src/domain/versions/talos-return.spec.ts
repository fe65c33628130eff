/** Which version a tenant's file stands for after a return, and which patches are due. */
import { A_SPEC } from '../../../test/support/a-cluster';
import type { ClusterSpec } from '../clusters/cluster-spec';
import {
  changesMachines,
  platformVersionsOf,
  recordChange,
  type MaintenanceRecord,
  type PlatformUpgrade,
} from '../maintenance/maintenance-record';
import { duePatch, resolveVersions, type VersionRequest } from './resolve-versions';
import { SHIPPED_RELEASES } from './shipped-releases';
import { declinedReleases, failureOf, type AttemptEnd } from './talos-return';
import { DEFAULT_VERSION_POLICY } from './version-policy';
import type { VersionContext } from './version-verdict';

const NOW = new Date('2026-06-01T12:00:00Z');
const CONTEXT: VersionContext = {
  catalogue: SHIPPED_RELEASES,
  policy: DEFAULT_VERSION_POLICY,
  managed: true,
  now: NOW,
};
const FLEET: PlatformUpgrade = { isPatch: false, isImmediate: false };
const RESET: PlatformUpgrade = { ...FLEET, isReset: true };

const on = (talosVersion: string): ClusterSpec => ({ ...A_SPEC, talosVersion });
const ended = (kind: AttemptEnd['kind']): AttemptEnd => ({ kind, message: '', isTenantFailure: false });

type Step = readonly [from: string, to: string, by?: PlatformUpgrade];

const recordOf = (...steps: readonly Step[]): MaintenanceRecord =>
  steps.reduce((record, [from, to, by]) => recordChange(record, [on(from), on(to)], by, NOW), {});

const resolve = (named: string, current: string, more: Partial<VersionRequest>): string =>
  resolveVersions({ ...more, written: on(named), current: on(current) }, CONTEXT).versions.talosVersion;

const SET_BACK: Step[] = [
  ['1.13.7', '1.13.8', FLEET],
  ['1.13.8', '1.13.9', FLEET],
  ['1.13.9', '1.13.8', RESET],
];

test.each([
  ['1.13.7', '1.13.8'],
  ['1.13.8', '1.13.8'],
  ['1.13.9', '1.13.8'],
  ['1.13.10', '1.13.10'],
])('after the platform has set 1.13.9 back to 1.13.8, a file with %s stands for %s', (named, version) => {
  expect(resolve(named, '1.13.8', recordOf(...SET_BACK))).toBe(version);
});

test('a command asks for the release that was set back, and the file may then name it again', () => {
  expect(resolve('1.13.9', '1.13.8', { ...recordOf(...SET_BACK), exact: on('1.13.9') })).toBe('1.13.9');
  const record = recordOf(...SET_BACK, ['1.13.8', '1.13.9'], ['1.13.9', '1.13.8']);
  expect(resolve('1.13.9', '1.13.8', record)).toBe('1.13.9');
});

test("a reset to the tenant's own version makes it the tenant's again, and keeps the terms of other work", () => {
  const record = recordOf(...SET_BACK.slice(1));
  expect([platformVersionsOf(record), record.upgradedAt]).toEqual([[], NOW.toISOString()]);
});

test('a file that goes back to the earlier minor version stands for the release that the machines run', () => {
  expect(resolve('1.13', '1.14.2', { runningTalos: ['1.13.8'] })).toBe('1.13.8');
});

test('a return changes no machine', () => {
  expect([changesMachines(on('1.13.9'), on('1.13.8')), changesMachines(on('1.13.8'), on('1.13.9'))]).toEqual([
    false,
    true,
  ]);
});

test.each([
  ['halted', false],
  ['aborted', false],
  ['withdrawn', true],
] as const)(
  "after a tenant's return from an offered release that was %s, its patch is due: %s",
  (kind, isDue) => {
    const follower = { ...on('1.13.8'), follows: ['talosVersion'] as const, talosReturns: undefined };
    const latest = duePatch(follower, 'talosVersion', CONTEXT) ?? '';
    const { talosReturns } = recordChange({}, [on(latest), on('1.13.8')], undefined, NOW, {
      end: ended(kind),
    });
    expect(duePatch({ ...follower, talosReturns }, 'talosVersion', CONTEXT)).toBe(isDue ? latest : undefined);
  },
);

test.each([ended('aborted'), ended('withdrawn'), undefined])(
  'the failure of a release outlasts later attempts that end as %j',
  (end) => {
    const halt = { ...ended('halted'), message: 'a did not work' };
    const { talosReturns = [] } = [halt, end, end].reduce<MaintenanceRecord>(
      (record, one) =>
        recordChange(record, [on('1.13.9'), on('1.13.8')], undefined, NOW, {
          ...(one && { end: one }),
          ...(one !== halt && { earlierFailure: 'the upgrade of a failed' }),
        }),
      {},
    );
    expect(talosReturns.map(failureOf)).toEqual(['a did not work']);
    expect(declinedReleases(talosReturns)).toEqual(['1.13.9']);
  },
);

test('a release whose retry was withdrawn has still failed', () => {
  const attempts = { end: ended('withdrawn'), earlierFailure: 'a did not work' };
  const { talosReturns } = recordChange({}, [on('1.13.9'), on('1.13.8')], undefined, NOW, attempts);
  expect(declinedReleases(talosReturns)).toEqual(['1.13.9']);
});
