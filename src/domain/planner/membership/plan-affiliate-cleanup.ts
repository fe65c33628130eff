/**
 * Removes discovery records that belong to no machine, after two checks ten minutes apart. An unavailable discovery
 * service sets a condition and is not an error.
 */
import type { ConditionDraft } from '../../shared/condition';
import { counted } from '../../shared/counted';
import { NOTHING, type Contribution } from '../model/cluster-plan';
import { isInService, type ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { reportsIdentity } from './find-stale-affiliates';
import type { ConditionReason } from '../../shared/condition-names';

/**
 * The interval between discovery checks, and the minimum age of a record to delete. Machines republish within 15
 * minutes.
 */
export const DISCOVERY_CHECK_MS = 10 * 60_000;

export function planAffiliateCleanup(snapshot: ClusterSnapshot): Contribution {
  const { cluster, now, machines } = snapshot;
  const { discovery } = cluster;
  if (!isInService(snapshot) || !machines.some((m) => !m.gone && reportsIdentity(m))) {
    return NOTHING;
  }
  if (discovery === undefined || now.getTime() - discovery.lookedAt.getTime() >= DISCOVERY_CHECK_MS) {
    const because = 'a discovery record check is due';
    return { steps: [step('LookAtAffiliates', cluster.name, because, {})], waiting: [] };
  }
  const overdue = discovery.stale.filter(
    ({ since }) => discovery.lookedAt.getTime() - since.getTime() >= DISCOVERY_CHECK_MS,
  );
  if (overdue.length === 0) {
    return NOTHING;
  }
  const because = `${counted(overdue.length, 'discovery record belongs', 'discovery records belong')} to no machine in the cluster`;
  const affiliateIds = overdue.map((s) => s.affiliateId);
  return { steps: [step('DeleteAffiliates', cluster.name, because, { affiliateIds })], waiting: [] };
}

/** The discovery condition blocks nothing, because stale discovery records expire within 30 minutes. */
export function discoveryCondition({ cluster: { discovery } }: ClusterSnapshot): ConditionDraft {
  const draft = (
    status: ConditionDraft['status'],
    reason: ConditionReason,
    message: string,
  ): ConditionDraft => ({
    type: 'DiscoveryClean',
    status,
    reason,
    message,
  });
  if (discovery === undefined) {
    return draft('Unknown', 'NotSeenYet', 'discovery records will be checked within a minute');
  }
  const { failure, stale } = discovery;
  if (failure !== undefined) {
    return draft('Unknown', 'DiscoveryUnavailable', failure);
  }
  return stale.length === 0
    ? draft('True', 'NoneStale', 'no stale discovery records')
    : draft(
        'False',
        'StaleRecords',
        `${counted(stale.length, 'discovery record belongs', 'discovery records belong')} to no machine in the cluster`,
      );
}
