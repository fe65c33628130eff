/** Reads and deletes a cluster's discovery records. An unavailable service blocks nothing. */
import { reportedHostname } from '../../../domain/machines/reported-names';
import { findStaleAffiliates } from '../../../domain/planner/membership/find-stale-affiliates';
import type { StepOf } from '../../../domain/planner/model/cluster-step';
import { counted } from '../../../domain/shared/counted';
import { DomainError } from '../../../domain/shared/errors';
import type { Lease } from '../../runtime/lease';
import type { ClusterRows, MachineRow } from '../cluster-rows';
import type { StepTools } from '../step-tools';

const UNAVAILABLE = 'the discovery service is unreachable; stale records expire within 30 minutes';

export const discoveryOf = (
  { discovery, embeddedDiscovery = discovery, settings }: StepTools,
  { cluster }: ClusterRows,
): StepTools['discovery'] =>
  cluster.embeddedDiscovery && settings.embeddedDiscoveryUrl !== undefined ? embeddedDiscovery : discovery;

export async function checkAffiliates(tools: StepTools, rows: ClusterRows, lease: Lease): Promise<void> {
  const { secrets, store, now } = tools;
  const discovery = discoveryOf(tools, rows);
  const before = rows.cluster.discovery?.stale ?? [];
  const { cluster } = await secrets.load(rows.cluster.id);
  const affiliates = await unlessUnavailable(() => discovery.list(cluster.id, cluster.secret));
  const lookedAt = now();
  await store.recordDiscoveryCheck(
    lease,
    rows.cluster.id,
    affiliates === 'unavailable'
      ? { lookedAt, stale: before, failure: UNAVAILABLE }
      : { lookedAt, stale: findStaleAffiliates(rows.machines, affiliates, before, lookedAt) },
  );
}

export async function deleteAffiliates(
  tools: StepTools,
  { affiliateIds }: StepOf<'DeleteAffiliates'>,
  rows: ClusterRows,
  lease: Lease,
): Promise<void> {
  const { secrets, store, now } = tools;
  const discovery = discoveryOf(tools, rows);
  const { lookedAt = now(), stale = [] } = rows.cluster.discovery ?? {};
  const { cluster } = await secrets.load(rows.cluster.id);
  const done = await unlessUnavailable(() =>
    Promise.all(affiliateIds.map((id) => discovery.delete(cluster.id, id))),
  );
  if (done === 'unavailable') {
    return store.recordDiscoveryCheck(lease, rows.cluster.id, {
      lookedAt: now(),
      stale,
      failure: UNAVAILABLE,
    });
  }
  const left = stale.filter((s) => !affiliateIds.includes(s.affiliateId));
  const message = `removed ${counted(affiliateIds.length, 'discovery record')} of deleted machines`;
  await store
    .withEvent({ type: 'Normal', reason: 'DiscoveryCleaned', message })
    .recordDiscoveryCheck(lease, rows.cluster.id, { lookedAt, stale: left });
}

export async function cleanAffiliates(tools: StepTools, rows: ClusterRows, lease: Lease): Promise<void> {
  const { secrets, store } = tools;
  const discovery = discoveryOf(tools, rows);
  const { cluster } = await secrets.load(rows.cluster.id);
  const done = await unlessUnavailable(async () => {
    const affiliates = await discovery.list(cluster.id, cluster.secret);
    return Promise.all(affiliates.map((affiliate) => discovery.delete(cluster.id, affiliate.id)));
  });
  if (done === 'unavailable') {
    await store.recordEvent(lease, { type: 'Warning', reason: 'AffiliatesLeft', message: UNAVAILABLE });
  }
}

/**
 * Deletes the records that a wiped machine left, before it gets a new identity. Talos withdraws its record only during
 * a reset, and only if discovery answers then. KubeSpan would give the machine's addresses to either record.
 */
export async function deleteFormerRecords(
  tools: StepTools,
  rows: ClusterRows,
  wiped: MachineRow,
): Promise<void> {
  const discovery = discoveryOf(tools, rows);
  const { cluster } = await tools.secrets.load(rows.cluster.id);
  const names = [wiped.hostname, reportedHostname(wiped)];
  const others = rows.machines.filter(({ id }) => id !== wiped.id);
  await unlessUnavailable(async () => {
    const named = (await discovery.list(cluster.id, cluster.secret)).filter(({ hostname = '' }) =>
      names.includes(hostname),
    );
    const former = findStaleAffiliates(others, named, [], tools.now());
    await Promise.all(former.map(({ affiliateId }) => discovery.delete(cluster.id, affiliateId)));
  });
}

export async function deleteRecordsOf(
  tools: StepTools,
  rows: ClusterRows,
  nodeIds: readonly string[],
): Promise<void> {
  if (nodeIds.length > 0) {
    const { cluster } = await tools.secrets.load(rows.cluster.id);
    const discovery = discoveryOf(tools, rows);
    await unlessUnavailable(() => Promise.all(nodeIds.map((id) => discovery.delete(cluster.id, id))));
  }
}

async function unlessUnavailable<T>(work: () => Promise<T>): Promise<T | 'unavailable'> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof DomainError) || error.kind !== 'unavailable') {
      throw error;
    }
    return 'unavailable';
  }
}
