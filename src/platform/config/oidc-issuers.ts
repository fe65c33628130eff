import { z } from 'zod';
import { isSafeUrl } from './safe-url';

const common = {
  /** The name appears in audit rows and in `member add NAME:GROUP`. */
  name: z.string().regex(/^[a-z0-9][-a-z0-9]{0,30}$/, 'must be lower-case letters, digits and hyphens'),
  url: z.string().refine(isSafeUrl, 'must be https://, or http:// on loopback, without credentials'),
  /** An issuer serves platform operators or tenant users, never both. */
  realm: z.enum(['platform', 'tenants']).default('tenants'),
};

const OidcPeopleIssuer = z.strictObject({
  ...common,
  kind: z.literal('people').optional(),
  clientId: z.string().min(1),
  clientSecret: z.string().min(1).optional(),
  /** How the client secret is sent. Google needs `post`. */
  clientAuthentication: z.enum(['basic', 'post']).optional(),
  /** Accepts an address without `email_verified`, which Entra ID never sends. */
  trustEmail: z.boolean().optional(),
  /** Also reads claims from the userinfo endpoint. */
  userinfo: z.boolean().optional(),
  scopes: z.string().default('openid email profile'),
  /** The claim with the user's groups. With `email`, each user is their own group. */
  groupsClaim: z.string().default('groups'),
});
export type OidcPeopleIssuer = z.output<typeof OidcPeopleIssuer>;

const OidcWorkloadIssuer = z.strictObject({
  ...common,
  kind: z.literal('workload'),
  /** The `aud` that a job's token must have. */
  audience: z.string('is required for a workload issuer; use the value of PUBLIC_URL').min(1),
});
export type OidcWorkloadIssuer = z.output<typeof OidcWorkloadIssuer>;

const OidcIssuer = z.discriminatedUnion('kind', [OidcPeopleIssuer, OidcWorkloadIssuer], {
  error: 'must be an issuer of the kind people or workload',
});
export type OidcIssuer = z.output<typeof OidcIssuer>;

export const isSameIssuer = (a: string, b: string): boolean =>
  URL.canParse(a) && URL.canParse(b) && new URL(a).href === new URL(b).href;

/** A job names no issuer, so its token's `iss` must lead to one. */
function hasDistinctWorkloads(all: readonly OidcIssuer[]): boolean {
  const workloads = all.filter(({ kind }) => kind === 'workload');
  return workloads.every(
    (one) => workloads.find(({ url, realm }) => realm === one.realm && isSameIssuer(url, one.url)) === one,
  );
}

export const OidcIssuers = z
  .string()
  .default('')
  .transform((text, context): unknown => {
    try {
      return text === '' ? [] : (JSON.parse(text) as unknown);
    } catch {
      context.addIssue({ code: 'custom', message: 'must be a JSON list' });
      return z.NEVER;
    }
  })
  .pipe(
    z
      .array(OidcIssuer)
      .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'must name each issuer once')
      .refine(hasDistinctWorkloads, 'must have each url of a workload issuer once in a realm'),
  );
