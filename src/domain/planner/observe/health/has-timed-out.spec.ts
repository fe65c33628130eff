import { aCluster, later, T0, type SnapshotBuilder } from '../../../../../test/support/a-cluster';
import type { MachineFacts } from '../../../machines/machine-facts';
import { remember, type Known } from '../../../machines/machine-history';
import { planCluster } from '../../plan-cluster';

const minute = (n: number): Date => later(n * 60_000);
const UNREACHABLE: MachineFacts = { contact: 'unreachable' };
const WITHOUT_LINK: MachineFacts = { contact: 'unreachable', link: 'Unknown' };
const everyMinute = (from: number, to: number, facts = UNREACHABLE): (readonly [number, MachineFacts])[] =>
  Array.from({ length: to - from + 1 }, (_, at) => [from + at, facts] as const);

/** A member that was told to upgrade at minute 0, and has not answered any of these probes. */
function probed(probes: readonly (readonly [number, MachineFacts])[]): SnapshotBuilder {
  const known = probes.reduce<Known>(
    (before, [at, facts]) => ({
      facts,
      factsAt: minute(at),
      history: remember(before, facts, 'control-plane', minute(at)),
    }),
    { history: { healthyAt: T0 }, factsAt: T0 },
  );
  return aCluster(3)
    .with({ bootstrappedAt: T0, wasReady: true })
    .machine('a', 'ready')
    .machine('b', 'ready')
    .machine('c', 'ready')
    .marked('c', { ...known, upgrade: { kind: 'upgrade', target: '1.13.9', sentAt: T0, bootId: 'before' } })
    .at(known.factsAt ?? T0);
}

test.each([
  ['35 minutes of probes', everyMinute(1, 35), true],
  ['35 minutes without Quorate', everyMinute(35, 35), false],
  ['4 more minutes', everyMinute(35, 39), false],
  ['5 more minutes', everyMinute(35, 40), true],
  ['35 minutes without the link', everyMinute(1, 35, WITHOUT_LINK), false],
  ['5 more minutes with the link', [...everyMinute(1, 35, WITHOUT_LINK), ...everyMinute(36, 40)], true],
])('judges the time limit of an upgrade after %s', (_, probes, isOver) => {
  const { steps } = planCluster(probed(probes).build());
  expect(steps.filter(({ type }) => type === 'EndUpgrade')).toMatchObject(
    isOver ? [{ failure: 'UpgradeTimedOut' }] : [],
  );
});
