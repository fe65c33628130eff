/** The census of the circuit breaker (prisma-breaker.repository.ts) for tables in memory, with one group for each machine. */
import type { Row } from './match-row';
import type { Table } from './table';

export function countMachines(session: { table(name: string): Table }): readonly Row[] {
  const byId = (table: string) => new Map(session.table(table).rows.map((row) => [row['id'], row]));
  const [requests, providers] = [byId('machineRequest'), byId('provider')];
  return session.table('machine').rows.flatMap((machine) => {
    const { providerId, failureDomain, clusterId, missingSince, goneAt } = machine;
    const { healthyAt, unhealthySince } = machine['history'] as Row;
    const isWanted =
      requests.get(machine['requestId'])?.['deprovisionRequestedAt'] === null &&
      machine['resetSentAt'] === null;
    const since = machine['upgrade'] === null ? (unhealthySince ?? missingSince ?? goneAt) : null;
    const isReachable =
      (missingSince ?? goneAt) === null && (machine['facts'] as Row)['contact'] === 'configured';
    const { name: providerName, hidden: ofPlatform } = providers.get(providerId) ?? {};
    const failures = since === null ? null : [{ clusterId, since, isReachable }];
    return healthyAt !== undefined && isWanted
      ? [{ providerId, failureDomain, providerName, ofPlatform, machines: 1, failures }]
      : [];
  });
}
