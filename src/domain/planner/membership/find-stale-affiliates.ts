/**
 * Finds discovery records that belong to no machine. A record that might belong to one is kept, because joining
 * machines need it to find their peers.
 */
import type { MachineView, StaleAffiliate } from '../model/cluster-snapshot';
import { reportedHostname } from '../../machine/reported-names';

type Seen = Pick<MachineView, 'gone' | 'hostname' | 'facts' | 'history'>;

/** The machine that a discovery record describes. Falls back to the affiliate ID for an unreadable record. */
export interface AffiliateView {
  readonly id: string;
  readonly nodeId: string;
  readonly hostname?: string;
}

/** @param before the previous check's result, so that a record keeps the time it was first seen stale. */
export function findStaleAffiliates(
  machines: readonly Seen[],
  affiliates: readonly AffiliateView[],
  before: readonly StaleAffiliate[],
  at: Date,
): readonly StaleAffiliate[] {
  const expected = machines.filter((m) => !m.gone);
  const identities = new Set(expected.flatMap((m) => m.facts?.nodeId ?? []));
  // A machine that reports no identity is matched by hostname.
  const names = new Set(expected.filter((m) => !reportsIdentity(m)).map(reportedHostname));
  const firstSeen = new Map(before.map((s) => [s.affiliateId, s.since]));
  return affiliates
    .filter(
      ({ id, nodeId, hostname = '' }) =>
        !identities.has(nodeId) && !identities.has(id) && !names.has(hostname),
    )
    .map(({ id }) => ({ affiliateId: id, since: firstSeen.get(id) ?? at }));
}

/** True if the machine answers now, so its identity cannot be from before a disk wipe. */
export const reportsIdentity = ({ facts }: Seen): boolean =>
  facts?.contact === 'configured' && facts.nodeId !== undefined;
