/**
 * Which records of the discovery service no machine of a cluster owns (behavior table 7), and since when. A record that a
 * machine may own is kept: a living machine without its record is not found by those that join.
 */
import type { MachineView, StaleAffiliate } from './cluster-snapshot';
import { reportedHostname } from '../machine/reported-names';

/** A machine as far as it matters here. */
type Seen = Pick<MachineView, 'gone' | 'hostname' | 'facts' | 'history'>;

/** What a record says of its machine; the affiliate's id when the record cannot be read. */
export interface AffiliateView {
  readonly id: string;
  readonly nodeId: string;
  readonly hostname?: string;
}

/** @param before what the look before this one found: a record keeps the time at which it was first seen stale. */
export function findStaleAffiliates(
  machines: readonly Seen[],
  affiliates: readonly AffiliateView[],
  before: readonly StaleAffiliate[],
  at: Date,
): readonly StaleAffiliate[] {
  const expected = machines.filter((m) => !m.gone);
  const identities = new Set(expected.flatMap((m) => m.facts?.nodeId ?? []));
  // One that tells no identity is known by its name alone.
  const names = new Set(expected.filter((m) => !tellsIdentity(m)).map(reportedHostname));
  const firstSeen = new Map(before.map((s) => [s.affiliateId, s.since]));
  return affiliates
    .filter(
      ({ id, nodeId, hostname = '' }) =>
        !identities.has(nodeId) && !identities.has(id) && !names.has(hostname),
    )
    .map(({ id }) => ({ affiliateId: id, since: firstSeen.get(id) ?? at }));
}

/** It answers now: the identity is the one of this boot, and not of an earlier life on a disk that was wiped since. */
export const tellsIdentity = ({ facts }: Seen): boolean =>
  facts?.contact === 'configured' && facts.nodeId !== undefined;
