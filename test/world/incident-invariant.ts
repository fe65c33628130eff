/** Every incident that a cluster opened has ended once it has recovered. */
import { openIncidents } from '../../src/domain/notifications/open-incidents';
import type { Explain } from '../../src/domain/planner/model/plan';
import type { StoredVerdict } from '../../src/domain/planner/model/verdict';
import type { Row } from './database/match-row';
import type { World } from './universe/world';

export function incidentsOf({ database }: World, cluster: Row): string[] {
  const events = database.table('event').find({ where: { clusterId: cluster['id'] } });
  return openIncidents(events.map((event) => event['reason'] as string));
}

/** A Ready cluster can still wait for a person, as when its template asks for a downgrade. `explain` then says so. */
function awaitedActions({ verdict, explain }: Row): string[] {
  const causes = (explain as Explain).waiting.map(({ cause }) => cause);
  return ((verdict as StoredVerdict).openActions ?? [])
    .filter(({ cause }) => causes.includes(cause))
    .map(({ actor }) => (actor === 'tenant' ? 'tenant-action' : 'operator-action'));
}

/** Describes the first incident that is still open. */
export function findOpenIncident(world: World): string | undefined {
  for (const cluster of world.database.table('cluster').find({ where: { deleteRequestedAt: null } })) {
    const awaited = awaitedActions(cluster);
    const incident = incidentsOf(world, cluster).find((one) => !awaited.includes(one));
    if (incident !== undefined) {
      const state = JSON.stringify([cluster['verdict'], cluster['stuck']]);
      return `incidentsEnd: ${cluster['name'] as string} has recovered, and its incident ${incident} is open: ${state}`;
    }
  }
  return undefined;
}
