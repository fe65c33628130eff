import { z } from 'zod';
import { Count, PathName, Time, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { TIMELINE_KINDS, type TimelineRow } from './timeline.repository';

export const TimelineEntry = z
  .strictObject({
    at: Time,
    kind: z.enum(TIMELINE_KINDS),
    id: z.string().describe('Identifies the event or operation.'),
    type: z.string().describe('Normal or Warning.'),
    reason: z.string(),
    message: z.string(),
    count: Count,
    firstAt: Time.describe('Time of the first occurrence.'),
  })
  .meta({ id: 'TimelineEntry' });

export const presentTimelineEntry = (row: TimelineRow): z.output<typeof TimelineEntry> => ({
  at: timeOf(row.at),
  kind: row.kind,
  id: row.id,
  type: row.type,
  reason: row.reason,
  message: row.message,
  count: row.count,
  firstAt: timeOf(row.firstAt),
});

export const readTimeline = declareRoute({
  id: 'readTimeline',
  method: 'GET',
  path: 'tenants/{tenant}/clusters/{cluster}/timeline',
  tag: 'Clusters',
  summary: "Lists a cluster's events, condition changes and operations, newest first",
  description:
    'Also works for a deleted cluster, until its name is reused. For a managed control plane, a platform admin reads the entries about machines, upgrades and repairs, which is audited.',
  access: { resource: 'event', verb: 'list' },
  params: z.strictObject({ tenant: PathName, cluster: PathName }),
  query: z.strictObject(PageQuery),
  response: pageOf(TimelineEntry),
});
