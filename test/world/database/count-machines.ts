/** The census of the circuit breaker (prisma-breaker.repository.ts) for tables in memory, with one group for each machine. */
import type { MachineHistory } from '../../../src/domain/machines/machine-history';
import type { Row } from './match-row';
import type { Table } from './table';

export function countMachines(session: { table(name: string): Table }): readonly Row[] {
  const byId = (table: string) => new Map(session.table(table).rows.map((row) => [row['id'], row]));
  const requests = byId('machineRequest');
  const providers = byId('provider');
  const clusters = byId('cluster');
  return session.table('machine').rows.flatMap((machine) => {
    const { providerId, failureDomain, clusterId, missingSince, goneAt } = machine;
    const { healthyAt, outages } = machine['history'] as MachineHistory;
    const isWanted =
      requests.get(machine['requestId'])?.['deprovisionRequestedAt'] === null &&
      machine['resetSentAt'] === null;
    const since = (outages?.talos ?? outages?.machine)?.since ?? missingSince ?? goneAt;
    const upgrade = machine['upgrade'] as Row | null;
    const isPlanned =
      (upgrade !== null && upgrade['failure'] !== 'RolledBack') ||
      (clusters.get(clusterId)?.['restore'] ?? null) !== null;
    const disturbedAt = [machine['configAppliedAt'], (machine['repair'] as Row | null)?.['at'] ?? null];
    const isReachable =
      (missingSince ?? goneAt) === null && (machine['facts'] as Row)['contact'] === 'configured';
    const { name: providerName, hidden: ofPlatform } = providers.get(providerId) ?? {};
    const tenantId = (clusters.get(clusterId) ?? machine)['tenantId'];
    const failures =
      since === null ? null : [{ clusterId, tenantId, since, isReachable, isPlanned, disturbedAt }];
    return healthyAt !== undefined && isWanted
      ? [{ providerId, failureDomain, providerName, ofPlatform, sharedBy: null, machines: 1, failures }]
      : [];
  });
}
