import { z } from 'zod';
import { SUPPORT_SECONDS } from '../../domain/access/check-support';
import { Name, PathName, TenantParams, Time, optionalTimeOf, timeOf } from '../../platform/http/names';
import { PageQuery, pageOf } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import type { ConsentRow, SupportSessionRow } from './support-session.repository';
import { Reason } from '../../platform/http/reason.schemas';

/** Access to a tenant needs more than a one-word reason. */
const SupportReason = Reason.min(10);
const Clusters = z.array(Name).min(1).max(20);

const fields = {
  id: z.string(),
  staff: z.string().describe('Name of the token that opened the session.'),
  reason: z.string(),
  clusters: z.array(z.string()).describe('The only clusters the session can view.'),
  elevation: z
    .strictObject({ clusters: z.array(z.string()), by: z.string(), at: Time, reason: z.string() })
    .nullable()
    .describe('Write access of the session; null if read-only.'),
  openedAt: Time,
  expiresAt: Time,
  endedAt: Time.nullable().describe('Set if the session was ended before it expired.'),
  endedBy: z.string().nullable(),
};
export const SupportSessionView = z.strictObject(fields).meta({ id: 'SupportSession' });

export function presentSupportSession(row: SupportSessionRow): z.output<typeof SupportSessionView> {
  const { id, staff, reason, clusters, elevation, endedBy } = row;
  const elevated = clusters.filter((one) => elevation?.clusters.includes(one.id) === true);
  return {
    id,
    staff,
    reason,
    clusters: clusters.map(({ name }) => name),
    elevation:
      elevation === null
        ? null
        : {
            clusters: elevated.map(({ name }) => name),
            by: elevation.by,
            at: elevation.at,
            reason: elevation.reason,
          },
    openedAt: timeOf(row.openedAt),
    expiresAt: timeOf(row.expiresAt),
    endedAt: optionalTimeOf(row.endedAt),
    endedBy,
  };
}

const ConsentView = z
  .strictObject({
    given: z.boolean(),
    until: Time.nullable().describe('Null means until revoked.'),
    by: z.string().nullable(),
    at: Time.nullable(),
  })
  .meta({ id: 'SupportConsent' });

export const presentConsent = (consent: ConsentRow | undefined): z.output<typeof ConsentView> => ({
  given: consent !== undefined && (consent.until === null || consent.until.getTime() > Date.now()),
  until: optionalTimeOf(consent?.until ?? null),
  by: consent?.by ?? null,
  at: optionalTimeOf(consent?.at ?? null),
});

const SessionParams = z.strictObject({ tenant: PathName, session: PathName });

export const listSupportSessions = declareRoute({
  id: 'listSupportSessions',
  method: 'GET',
  path: 'tenants/{tenant}/support-sessions',
  tag: 'Support',
  summary: "Lists the tenant's current and past support sessions, newest first",
  access: { resource: 'support-session', verb: 'list' },
  params: TenantParams,
  query: z.strictObject(PageQuery),
  response: pageOf(SupportSessionView),
});

export const openSupportSession = declareRoute({
  id: 'openSupportSession',
  method: 'POST',
  path: 'tenants/{tenant}/support-sessions',
  tag: 'Support',
  summary: 'Opens a read-only support session for specific clusters of a tenant',
  description:
    "The tenant is notified and can end the session. Requires managed control planes or the tenant's consent. The token is shown once, expires with the session and cannot read secrets.",
  access: { resource: 'support-session', verb: 'open' },
  params: TenantParams,
  body: z.strictObject({
    reason: SupportReason,
    clusters: Clusters,
    ttlSeconds: z.int().min(60).max(SUPPORT_SECONDS.longest).default(SUPPORT_SECONDS.default),
  }),
  status: 201,
  secret: true,
  response: z.strictObject({ ...fields, token: z.string() }).meta({ id: 'OpenedSupportSession' }),
});

export const elevateSupportSession = declareRoute({
  id: 'elevateSupportSession',
  method: 'POST',
  path: 'tenants/{tenant}/support-sessions/{session}:elevate',
  tag: 'Support',
  summary: 'Gives a session write access to some of its clusters; requires a separate reason',
  description: 'Each request replaces the cluster list. An empty list revokes write access.',
  access: { resource: 'support-session', verb: 'elevate' },
  params: SessionParams,
  body: z.strictObject({ reason: SupportReason, clusters: z.array(Name).max(20) }),
  response: SupportSessionView,
});

export const endSupportSession = declareRoute({
  id: 'endSupportSession',
  method: 'DELETE',
  path: 'tenants/{tenant}/support-sessions/{session}',
  tag: 'Support',
  summary: 'Ends a session immediately and closes its watches',
  access: { resource: 'support-session', verb: 'end' },
  params: SessionParams,
});

export const getSupportConsent = declareRoute({
  id: 'getSupportConsent',
  method: 'GET',
  path: 'tenants/{tenant}/support-consent',
  tag: 'Support',
  summary: 'Shows whether support may view clusters that the platform does not manage',
  access: { resource: 'support-consent', verb: 'get' },
  params: TenantParams,
  response: ConsentView,
});

export const giveSupportConsent = declareRoute({
  id: 'giveSupportConsent',
  method: 'PUT',
  path: 'tenants/{tenant}/support-consent',
  tag: 'Support',
  summary: "Allows support to view all of the tenant's clusters; each session requires a reason",
  access: { resource: 'support-consent', verb: 'give' },
  params: TenantParams,
  body: z.strictObject({ until: Time.optional().describe('Omit to allow access until revoked.') }),
  response: ConsentView,
});

export const withdrawSupportConsent = declareRoute({
  id: 'withdrawSupportConsent',
  method: 'DELETE',
  path: 'tenants/{tenant}/support-consent',
  tag: 'Support',
  summary: 'Revokes support consent and ends all open sessions',
  access: { resource: 'support-consent', verb: 'withdraw' },
  params: TenantParams,
});
