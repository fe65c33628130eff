import { z } from 'zod';
import { nameFilter } from '../../platform/http/filters';
import { Count, TenantParams, Time, timeOf } from '../../platform/http/names';
import { pageOf, PageQuery, type Cursor } from '../../platform/http/paging';
import { declareRoute, type ResponseOf } from '../../platform/http/route';
import type { NamedAuditRow } from './name-ids';
import { AUDIT_FAULTS, type AuditCheckpoint, type AuditVerdict } from './verify-audit.query';

const Hash = z.string().regex(/^[0-9a-f]{64}$/, 'must be 64 hexadecimal digits');

const fields = {
  seq: Count.describe('Per-tenant sequence number, starting at 1, with no gaps.'),
  at: Time,
  actor: z.string(),
  action: z.string(),
  object: z.string(),
  outcome: z.enum(['allowed', 'denied', 'failed']),
  requestId: z.string(),
  detail: z.record(z.string(), z.unknown()),
};
const AuditView = z
  .strictObject({
    ...fields,
    names: z
      .record(z.string(), z.string())
      .describe('Names for the IDs in this entry, where known. They are not part of the hash chain.'),
  })
  .meta({ id: 'AuditRow' });

export const presentAudit = (row: NamedAuditRow): z.output<typeof AuditView> => ({
  seq: Number(row.seq),
  at: timeOf(row.at),
  actor: row.actor,
  action: row.action,
  object: row.object,
  outcome: row.outcome as z.output<typeof AuditView>['outcome'],
  requestId: row.requestId,
  detail: row.detail as Record<string, unknown>,
  names: row.names,
});

export const AuditLine = z
  .union([
    z.strictObject({ tenantId: z.string(), ...fields, prevHash: Hash, hash: Hash }),
    z.strictObject({ end: z.strictObject({ tenantId: z.string(), seq: Count, hash: Hash }) }),
  ])
  .meta({ id: 'AuditLine' });

export const listAudit = declareRoute({
  id: 'listAudit',
  method: 'GET',
  path: 'tenants/{tenant}/audit',
  tag: 'Audit',
  summary: 'Lists audit log entries, newest first',
  access: { resource: 'audit', verb: 'list' },
  params: TenantParams,
  query: z
    .strictObject({
      ...PageQuery,
      from: Time.optional(),
      to: Time.optional().describe('Exclusive.'),
      actor: nameFilter(
        'audit-actor',
        'An actor such as `token:ci`, or the name of a user or token without that prefix.',
      ),
      action: nameFilter('audit-action'),
      object: nameFilter('audit-object'),
      outcome: fields.outcome.optional(),
      only: z
        .enum(['changes', 'reads'])
        .optional()
        .describe(
          '`reads` lists the reads that were allowed, and `changes` all other entries, denials included.',
        ),
      session: nameFilter(
        'support-session',
        'The ID of a support session. Lists its opening, its end and what was done in it.',
      ),
    })
    .refine(({ from = '', to = '' }) => !(Date.parse(from) >= Date.parse(to)), {
      path: ['from'],
      error: 'must be before the end of the period',
    }),
  response: pageOf(AuditView),
});

export const exportAudit = declareRoute({
  id: 'exportAudit',
  method: 'GET',
  path: 'tenants/{tenant}/audit:export',
  tag: 'Audit',
  summary: 'Exports the full audit log as JSON lines, oldest first',
  description:
    "hash is SHA-256 over prevHash and the row. The final line, end, identifies the last row: an export without it is truncated. Exports are audited. Platform staff get a tenant's log without its reasons and names: a redacted row has detail.storedHash, and the export has hashes of its own, which the verification also accepts.",
  access: { resource: 'audit', verb: 'export' },
  params: TenantParams,
  contentType: 'application/x-ndjson',
  response: AuditLine,
});

export const verifyAudit = declareRoute({
  id: 'verifyAudit',
  method: 'GET',
  path: 'tenants/{tenant}/audit:verify',
  tag: 'Audit',
  summary: "Verifies the audit log's hash chain and its last entry",
  description:
    'Pass seq and hash from an earlier export to check that its last entry is still in the chain. This also detects a fully rewritten log. For progress, or behind a proxy with a timeout, set maxRows and repeat the request with each nextPageToken.',
  access: { resource: 'audit', verb: 'verify' },
  params: TenantParams,
  query: z
    .strictObject({
      seq: z.coerce.number().int().min(1).optional(),
      hash: Hash.optional(),
      maxRows: z.coerce
        .number()
        .int()
        .min(1)
        .optional()
        .describe('Ends the request after about this many rows. By default it verifies all.'),
      pageToken: PageQuery.pageToken,
    })
    .refine(({ seq, hash }) => (seq === undefined) === (hash === undefined), 'give both seq and hash'),
  response: z
    .strictObject({
      intact: z.boolean().describe('True only once the whole chain has been verified.'),
      rows: Count.describe('Number of valid rows, counted from the first.'),
      seq: Count.describe('Sequence number of the separately stored chain head.'),
      hash: Hash,
      fault: z.strictObject({ seq: Count, reason: z.enum(AUDIT_FAULTS) }).nullable(),
      nextPageToken: z.string().describe('Continues the verification. Empty once there is a verdict.'),
    })
    .meta({ id: 'AuditVerdict' }),
});

export const cursorOf = ({ head, at, redactedHash }: AuditCheckpoint): Cursor => [
  String(head.seq),
  head.hash,
  String(at.seq),
  at.hash,
  redactedHash,
];

export const checkpointOf = ([
  headSeq = '',
  headHash = '',
  seq = '',
  hash = '',
  redacted = '',
]: Cursor): AuditCheckpoint => ({
  head: { seq: Number(headSeq), hash: headHash },
  at: { seq: Number(seq), hash: hash },
  redactedHash: redacted,
});

export function presentVerdict(
  { rows, head, fault, next }: AuditVerdict,
  nextPageToken: string,
): ResponseOf<typeof verifyAudit> {
  return {
    intact: fault === undefined && next === undefined,
    rows,
    seq: head.seq,
    hash: head.hash,
    fault: fault ?? null,
    nextPageToken,
  };
}
