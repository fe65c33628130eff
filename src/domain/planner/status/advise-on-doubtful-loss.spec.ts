import { aCluster, later, T0 } from '../../../../test/support/a-cluster';
import { probed, UNREACHABLE, type Phase } from '../../../../test/support/probe-history';
import { planCluster } from '../plan-cluster';
import { findWaysOut } from './ways-out';

const NOW = later(7_200_000);
const EXPIRED = { is: 'expired', at: '2026-01-01T00:30:00.000Z' } as const;

/** What is said about a managed one-machine control plane whose probes have shown this for an hour. */
function advice(facts: Phase[0], held = {}) {
  const backup = { failures: 0, newest: { id: 'b1', takenAt: T0 } };
  const given = aCluster(1)
    .at(NOW)
    .with({ managed: true, bootstrappedAt: T0, wasReady: true, backup, ...held })
    .machine('a', 'ready', { history: { healthyAt: T0, memberId: 'a' } });
  probed(given, 'a', [facts, 3600]);
  const snapshot = given.build();
  const { explain, conditions, verdict, stuck, steps } = planCluster(snapshot);
  return { text: JSON.stringify([explain, conditions, verdict, stuck, findWaysOut(snapshot)]), steps };
}

const DESTRUCTIVE = /wipe it|backup restore|platform restore \w|restore from a backup|Restore the backup/;

test('a member that has not answered for an hour gets the advice to restore', () => {
  expect(advice(UNREACHABLE).text).toMatch(DESTRUCTIVE);
});

test.each<[string, Phase[0], object, RegExp]>([
  [
    'an expired certificate',
    { ...UNREACHABLE, certificateFault: EXPIRED },
    {},
    /expired at 2026-01-01T00:30:00Z; compare the machine's clock/,
  ],
  [
    'a certificate from the future',
    { ...UNREACHABLE, certificateFault: { ...EXPIRED, is: 'early' } },
    {},
    /not valid before 2026-01-01T00:30:00Z/,
  ],
  [
    "a clock that refuses Quorate's certificate",
    { ...UNREACHABLE, certificateFault: { is: 'refused' } },
    {},
    /refuses Quorate's certificate/,
  ],
  ['a certificate of an unknown CA', { ...UNREACHABLE, contact: 'foreign' }, {}, /its CAs may be newer/],
  ['outdated records', UNREACHABLE, { recovery: { at: T0, backupAt: T0 } }, /records may be older/],
])('a member with %s gets its cause, and no advice to wipe or restore', (_, facts, held, cause) => {
  const { text, steps } = advice(facts, held);
  expect(text).toMatch(cause);
  expect(text).not.toMatch(DESTRUCTIVE);
  expect(steps.filter(({ disruptive }) => disruptive)).toEqual([]);
});
