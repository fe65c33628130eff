import { z } from 'zod';
import { isSafeUrl } from './safe-url';

const OidcIssuer = z.strictObject({
  /** The name appears in audit rows and in `member add NAME:GROUP`. */
  name: z.string().regex(/^[a-z0-9][-a-z0-9]{0,30}$/, 'must be lower-case letters, digits and hyphens'),
  url: z.string().refine(isSafeUrl, 'must be https://, or http:// on loopback, without credentials'),
  clientId: z.string().min(1),
  clientSecret: z.string().min(1).optional(),
  /** How the client secret is sent. Google needs `post`. */
  clientAuthentication: z.enum(['basic', 'post']).optional(),
  /** Accepts an address without `email_verified`, which Entra ID never sends. */
  trustEmail: z.boolean().optional(),
  /** Also reads claims from the userinfo endpoint. */
  userinfo: z.boolean().optional(),
  /** An issuer serves platform operators or tenant users, never both. */
  realm: z.enum(['platform', 'tenants']).default('tenants'),
  scopes: z.string().default('openid email profile'),
  /** The claim with the user's groups. With `email`, each user is their own group. */
  groupsClaim: z.string().default('groups'),
});
export type OidcIssuer = z.output<typeof OidcIssuer>;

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
      .refine(
        (all) => new Set(all.map(({ name }) => name)).size === all.length,
        'must name each issuer once',
      ),
  );
