import { z } from 'zod';
import { nameFilter } from '../../platform/http/filters';
import { Count, TenantParams, Time, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import type { EventRow } from './event.repository';

export const EventView = z
  .strictObject({
    id: z.string(),
    cluster: z.string().nullable(),
    type: z.string(),
    reason: z.string(),
    message: z.string(),
    count: Count,
    firstAt: Time,
    lastAt: Time,
  })
  .meta({ id: 'Event' });

export function presentEvent(row: EventRow): z.output<typeof EventView> {
  const { id, type, reason, message, count } = row;
  return {
    id,
    cluster: row.clusterName,
    type,
    reason,
    message,
    count,
    firstAt: timeOf(row.firstAt),
    lastAt: timeOf(row.lastAt),
  };
}

export const listEvents = declareRoute({
  id: 'listEvents',
  method: 'GET',
  path: 'tenants/{tenant}/events',
  tag: 'Operations',
  summary: 'Lists events, newest first; repeated events are aggregated',
  access: { resource: 'event', verb: 'list' },
  params: TenantParams,
  query: z.strictObject({ ...PageQuery, cluster: nameFilter('cluster') }),
  response: pageOf(EventView),
});
