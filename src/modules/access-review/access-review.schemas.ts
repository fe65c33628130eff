import { z } from 'zod';
import { REVOCATION_ACTIONS } from '../../domain/access/plan-revocation';
import { REMAINING_KINDS } from '../../domain/access/remaining-access';
import { TenantParams } from '../../platform/http/names';
import { pageOf, PageQuery } from '../../platform/http/paging';
import { declareRoute } from '../../platform/http/route';
import { DryRun } from '../clusters/dry-run.schemas';
import { AccessEntryView, presentAccessEntry } from '../tenancy/access-entry.schemas';
import type { Revocation } from './revoke-access.command';

const LIST = {
  method: 'GET',
  tag: 'Tenancy',
  description:
    "Groups, people, logins, tokens, open invitations, join tokens and support sessions. What has ended is left out. An operator's request is recorded in each tenant's audit log.",
  query: z.strictObject(PageQuery),
  status: 200,
  response: pageOf(AccessEntryView),
} as const;

export const listAccess = declareRoute({
  ...LIST,
  id: 'listAccess',
  path: 'tenants/{tenant}/access',
  summary: 'Lists everyone who can enter a tenant',
  access: { resource: 'access', verb: 'list' },
  params: TenantParams,
});

export const listAllAccess = declareRoute({
  ...LIST,
  id: 'listAllAccess',
  path: 'access',
  summary: "Lists everyone who can enter any tenant but the platform's",
  access: { resource: 'access', verb: 'list-all' },
});

const RevocationView = z
  .strictObject({
    person: z.string().describe('The unambiguous name of the person. Send it with `previewed`.'),
    address: z.string().nullable(),
    tenants: z.array(
      z.strictObject({
        tenant: z.string(),
        items: z.array(
          z.strictObject({
            action: z
              .enum(REVOCATION_ACTIONS)
              .describe('unseen: it is not among `previewed`, and still works. Repeat the revocation.'),
            isKeepable: z.boolean(),
            entry: AccessEntryView,
          }),
        ),
        remaining: z
          .array(z.strictObject({ kind: z.enum(REMAINING_KINDS), text: z.string() }))
          .describe('What the revocation does not end.'),
        endsLastAdmin: z.boolean().describe("In the platform's tenant, the revocation is then refused."),
        endsCaller: z.boolean().describe("The caller's own access is among what ends."),
        delaysRecovery: z
          .boolean()
          .describe(
            'The platform revokes an admin. From then on it can enter only with a new recovery token.',
          ),
      }),
    ),
  })
  .meta({ id: 'Revocation' });

const Text = z
  .string()
  .min(1)
  .max(1000)
  .refine((text) => !/\p{Cc}/u.test(text), 'must not contain control characters');

const REVOKE = {
  method: 'POST',
  tag: 'Tenancy',
  description:
    "Ends the person's logins, personal roles, own token and invitations, and the tokens and join tokens that they created or last rotated. It can be repeated.",
  query: DryRun,
  body: z.strictObject({
    person: Text.describe("A name or holder from the list, an address, or a token's name."),
    keep: z.array(Text).max(1000).default([]).describe('The `id` or `key` of each created entry that stays.'),
    previewed: z
      .array(Text)
      .max(10_000)
      .optional()
      .describe(
        "The `key` of each entry in the preview. Other created entries then stay. The person's own access always ends.",
      ),
  }),
  status: 200,
  response: RevocationView,
} as const;

export const revokeAccess = declareRoute({
  ...REVOKE,
  id: 'revokeAccess',
  path: 'tenants/{tenant}/access:revoke',
  summary: "Ends a person's access to a tenant",
  access: { resource: 'access', verb: 'revoke' },
  params: TenantParams,
});

export const revokeAllAccess = declareRoute({
  ...REVOKE,
  id: 'revokeAllAccess',
  path: 'access:revoke',
  summary: "Ends a person's access to every tenant but the platform's",
  access: { resource: 'access', verb: 'revoke-all' },
});

export const presentRevocation = ({ person, tenants }: Revocation): z.output<typeof RevocationView> => ({
  person: person.key,
  address: person.address,
  tenants: tenants.map((one) => ({
    tenant: one.tenant,
    endsLastAdmin: one.endsLastAdmin,
    endsCaller: one.endsCaller,
    delaysRecovery: one.delaysRecovery,
    items: one.items.map((item) => ({ ...item, entry: presentAccessEntry(item.entry) })),
    remaining: [...one.remaining],
  })),
});
