import type { NamedScenario, Scenario } from '../scenario';
import { EXPIRY_TWISTS } from './expire';

export function expiryAfter(twist: (typeof EXPIRY_TWISTS)[number]): Scenario {
  // The incident picks its twist by calling `again` twice.
  const luck = (EXPIRY_TWISTS.indexOf(twist) + 0.5) / EXPIRY_TWISTS.length / 997 / 997;
  return {
    seed: 1,
    lagMs: 5_000,
    clusters: [{ size: 'xs', workers: 0 }],
    incidents: [{ at: 360_000, kind: 'expire', luck }],
  };
}

export const EXPIRY_SCENARIOS: readonly NamedScenario[] = EXPIRY_TWISTS.map((twist) => ({
  name: `A cluster expires, with the twist ${twist} in its notice`,
  scenario: expiryAfter(twist),
}));
