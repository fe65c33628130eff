import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import { ACCESS_KINDS, keyOf } from '../../domain/access/access-entry';
import { ROLES } from '../../domain/access/roles';
import { optionalTimeOf, Time, timeOf } from '../../platform/http/names';
import type { MarkedEntry, Removal } from './access-changes';
import { Preview } from './grant.schemas';

export const AccessEntryView = z
  .strictObject({
    key: z.string().describe('Identifies the entry among those of all tenants.'),
    tenant: z.string(),
    kind: z.enum(ACCESS_KINDS).describe('group and person are role bindings.'),
    id: z
      .string()
      .describe('What its own route takes: the name of a token or a login, and otherwise its ID.'),
    name: z.string().describe("For a provider's join token, the provider's name."),
    holder: z
      .string()
      .nullable()
      .describe('An unambiguous `person` for a revocation; null if no one person holds it.'),
    address: z.string().nullable().describe("A person's verified address, as a label."),
    isUnbound: z.boolean().describe('A role for one person, who has not logged in with it yet.'),
    role: z.enum(ROLES).nullable().describe('Null for a join token.'),
    clusters: z.array(z.string()).nullable().describe('Null means the whole tenant.'),
    preview: Preview,
    deletedClusters: z.array(z.string()).describe('Those of its clusters that no longer exist.'),
    createdBy: z.string().nullable().describe('Null for a login, and if no creator is on record.'),
    rotatedBy: z.string().nullable().describe('Who last rotated or reissued the token, apart from itself.'),
    createdAt: Time,
    lastUsedAt: Time.nullable().describe('Recorded only for role bindings, logins and tokens.'),
    validFrom: Time.nullable().describe('When a recovery token becomes valid.'),
    expiresAt: Time.nullable(),
  })
  .meta({ id: 'AccessEntry' });

export function presentAccessEntry(entry: MarkedEntry): z.output<typeof AccessEntryView> {
  const { tenant, kind, id, name, holder, address, role, createdBy } = entry;
  return {
    key: keyOf(entry),
    tenant,
    kind,
    id,
    name,
    holder,
    address,
    isUnbound: holder?.startsWith('member:') ?? false,
    role,
    clusters: entry.clusters?.map((cluster) => cluster.name) ?? null,
    preview: entry.preview,
    deletedClusters: [...entry.deletedClusters],
    createdBy,
    rotatedBy: entry.rotatedBy.at(-1) ?? null,
    createdAt: timeOf(entry.createdAt),
    lastUsedAt: optionalTimeOf(entry.lastUsedAt),
    validFrom: optionalTimeOf(entry.validFrom),
    expiresAt: optionalTimeOf(entry.expiresAt),
  };
}

const RemovalView = z
  .strictObject({
    endedInvitations: z.array(z.strictObject({ id: z.string(), name: z.string(), createdBy: z.string() })),
    created: z
      .array(
        z.strictObject({
          owner: z.string(),
          items: z.array(AccessEntryView),
          command: z.string().describe('Ends these too.'),
        }),
      )
      .describe('What the removed people created, and what still works.'),
  })
  .meta({ id: 'Removal' });
export type RemovalAnswer = z.output<typeof RemovalView> | undefined;

export const RemovalQuery = z.strictObject({
  keepAdmin: z
    .enum(['true', 'false'])
    .default('true')
    .describe("Unless it is false, ending the tenant's last admin is refused with LAST_ADMIN."),
});

/** The responses of a route that removes access. The body is optional, because programs rely on the status 204. */
export const REMOVAL_RESPONSES = {
  status: 204,
  alternatives: { 200: RemovalView },
  headers: { Prefer: 'With return=representation, the response is 200 and lists what the owner created.' },
} as const;

export function answerRemoval(reply: FastifyReply, { endedInvitations, created }: Removal): RemovalAnswer {
  if (!/\breturn="?representation\b/i.test(String(reply.request.headers['prefer']))) {
    return undefined;
  }
  void reply.status(200);
  return {
    endedInvitations: [...endedInvitations],
    created: created.map((one) => ({ ...one, items: one.items.map(presentAccessEntry) })),
  };
}
