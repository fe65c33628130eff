import { z } from 'zod';
import { TenantParams } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { WATCHED_KINDS } from './watched-kinds';

const kinds = z
  .string()
  .max(200)
  .transform((text) => text.split(',').map((kind) => kind.trim()))
  .pipe(z.array(z.enum(WATCHED_KINDS)).min(1));

/** The replay limit is well within the hour for which changes are kept. */
const MAX_SINCE_SECONDS = 600;

export const Frame = z
  .strictObject({
    type: z.enum(['ADDED', 'MODIFIED', 'DELETED', 'BOOKMARK', 'ERROR']),
    kind: z.enum(WATCHED_KINDS).optional(),
    id: z.string().optional().describe('Object ID. For a deleted object, only the ID is sent.'),
    object: z.unknown().optional().describe('The object as returned by GET, or a problem for ERROR.'),
  })
  .meta({ id: 'WatchFrame' });
export type Frame = z.output<typeof Frame>;

export const watchChanges = declareRoute({
  id: 'watchChanges',
  method: 'GET',
  path: 'tenants/{tenant}/watch',
  tag: 'Operations',
  summary: 'Streams changes as server-sent events',
  description:
    "Without Last-Event-ID, sends all clusters and the newest operations as ADDED, then a BOOKMARK, then changes. Use a frame's id to resume after it. The Tenant is sent after a change of any of its settings, such as its quota, members or webhooks. A keepalive comment is sent every 15 s. The server closes the stream after a few minutes; reconnect to resume.",
  access: { resource: 'change', verb: 'watch' },
  params: TenantParams,
  query: z.strictObject({
    kinds: kinds
      .optional()
      .describe(`Comma-separated: ${WATCHED_KINDS.join(', ')}. Default: all kinds the role can list.`),
    begin: z
      .enum(['all', 'now'])
      .default('all')
      .describe('now: start at the BOOKMARK, for clients that already have the current state.'),
    sinceSeconds: z.coerce
      .number()
      .int()
      .min(0)
      .max(MAX_SINCE_SECONDS)
      .default(0)
      .describe('Also replays this many seconds of changes, for clients that list concurrently.'),
  }),
  headers: { 'Last-Event-ID': 'ID of the last frame received; the stream resumes after it.' },
  contentType: 'text/event-stream',
  response: Frame,
});
