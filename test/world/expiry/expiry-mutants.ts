/** Broken rules of expiry, each of which ignores one of its signals. */
import * as lifetime from '../../../src/domain/clusters/lifetime';
import * as expiry from '../../../src/domain/clusters/plan-expiry';

const { planExpiry } = expiry;

const ignoring = (
  facts: Partial<expiry.ExpiryFacts>,
): readonly { module: object; by: Record<string, unknown> }[] => [
  { module: expiry, by: { planExpiry: (given: expiry.ExpiryFacts) => planExpiry({ ...given, ...facts }) } },
];

export const EXPIRY_MUTANTS = {
  expiryIgnoresHolds: ignoring({ hold: undefined }),
  expiryWithoutBackup: ignoring({ backups: undefined }),
  expiryTrustsClock: [{ module: lifetime, by: { hasTimeJumped: () => false } }],
};
