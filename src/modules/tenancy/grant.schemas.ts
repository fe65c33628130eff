/** The terms that tokens, role bindings and invitations share. */
import { z } from 'zod';
import { isPrefix, PREFIX_RULE } from '../../domain/access/cluster-patterns';
import { TOKEN_ROLES } from '../../domain/access/roles';
import { DAY_SECONDS } from '../../domain/shared/units';
import { PathName } from '../../platform/http/names';

const LIMITS =
  'Limits a guest, viewer or operator to these clusters. An entry such as `pr-*` covers every name with that prefix, and lets an operator create such clusters.';

const ClusterList = z
  .array(PathName.refine((text) => !text.includes('*') || isPrefix(text), PREFIX_RULE))
  .min(1)
  .max(50);

export const ClusterLimit = ClusterList.optional().describe(`${LIMITS} Omit for the whole tenant.`);

export const GrantedClusters = z
  .array(z.string())
  .nullable()
  .describe(
    'Clusters and prefixes in scope; null means the whole tenant. A name excludes later clusters that reuse it.',
  );

export const GrantSeconds = z
  .int()
  .min(60)
  .max(365 * DAY_SECONDS);

export const Preview = z
  .boolean()
  .describe(
    "The right to preview every cluster's template. Where the role would not allow that, the preview is reduced.",
  );

export const GrantTerms = {
  role: z.enum(TOKEN_ROLES),
  clusters: ClusterLimit,
  ttlSeconds: GrantSeconds.optional().describe('Omit for no expiry.'),
  preview: Preview.optional(),
};

export const RoleChangeBody = z.strictObject({
  role: z.enum(TOKEN_ROLES).optional(),
  clusters: ClusterList.nullable().optional().describe(`${LIMITS} Null means the whole tenant.`),
  ttlSeconds: GrantSeconds.nullable()
    .optional()
    .describe('Sets the expiry, counted from now. Null means no expiry.'),
  preview: Preview.optional(),
});
