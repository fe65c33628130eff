/** Every incident that a cluster opened has ended once it has recovered. */
import { NOTIFICATION_TABLE } from '../../src/domain/notifications/notification-table';
import { openIncidents } from '../../src/domain/notifications/open-incidents';
import type { Row } from './database/match-row';
import type { World } from './universe/world';

const isEnd = (event: Row): boolean =>
  NOTIFICATION_TABLE.some(({ reason, ends }) => reason === event['reason'] && ends !== undefined);

/** Work takes no time on the virtual clock, so an incident can open and end at the same instant. */
const byTime = (a: Row, b: Row): number =>
  Number(a['lastAt']) - Number(b['lastAt']) || Number(isEnd(a)) - Number(isEnd(b));

/** Describes the first incident that is still open. */
export function findOpenIncident({ database }: World): string | undefined {
  for (const cluster of database.table('cluster').find({ where: { deleteRequestedAt: null } })) {
    const reasons = database
      .table('event')
      .find({ where: { clusterId: cluster['id'] } })
      .toSorted(byTime)
      .map((event) => event['reason'] as string);
    const [incident] = openIncidents(reasons);
    if (incident !== undefined) {
      const state = JSON.stringify([cluster['verdict'], cluster['stuck']]);
      return `incidentsEnd: ${cluster['name'] as string} has recovered, and its incident ${incident} is open: ${state}`;
    }
  }
  return undefined;
}
