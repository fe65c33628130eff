import { z } from 'zod';
import { withFiles } from './config';

const secret = z.string().min(16);

const Environment = z.object({
  DATABASE_SYSTEM_URL: z.string(),
  SEED_JSON: z
    .string()
    .transform((text, context) => {
      try {
        return JSON.parse(text) as unknown;
      } catch {
        context.addIssue({ code: 'custom', message: 'is not JSON' });
        return z.NEVER;
      }
    })
    .pipe(
      z
        .strictObject({
          operatorToken: secret,
          demoToken: secret.optional(),
          hiddenProviderJoinToken: secret,
          demoProviderJoinToken: secret.optional(),
        })
        .refine(
          (seed) => (seed.demoToken === undefined) === (seed.demoProviderJoinToken === undefined),
          'set both demoToken and demoProviderJoinToken, or neither',
        ),
    ),
});

export interface SeedInput {
  readonly url: string;
  readonly secretsKey: string | undefined;
  readonly seed: z.output<typeof Environment>['SEED_JSON'];
}

export function loadSeed(env: NodeJS.ProcessEnv): SeedInput {
  const { DATABASE_SYSTEM_URL: url, SEED_JSON: seed } = Environment.parse(env);
  return { url, seed, secretsKey: withFiles(env)['SECRETS_KEY'] };
}
