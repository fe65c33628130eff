import type { Scenario } from '../scenario';
import { SeededRandom } from '../universe/seeded-random';

const MINUTE = 60_000;

/** Gives a cluster a lifetime in some scenarios. */
export function withExpiry(scenario: Scenario, isForced: boolean): Scenario {
  const random = new SeededRandom(scenario.seed + 43_000_003);
  if (!random.chance(0.05) && !isForced) {
    return scenario;
  }
  const expiry = { at: random.between(1_000, 10 * MINUTE), kind: 'expire', luck: random.roll() } as const;
  return { ...scenario, incidents: [...scenario.incidents, expiry].sort((a, b) => a.at - b.at) };
}
