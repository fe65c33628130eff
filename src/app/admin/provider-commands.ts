/** `quorate-admin provider`: keeps an agent from joining a provider whose machines it would report as missing. */
import type { Command } from 'commander';
import { checkProviderType } from '../../infrastructure/prisma/providers/check-provider-type';
import { loadConfig } from '../../platform/config/config';

export function declareProvider(program: Command, env: NodeJS.ProcessEnv): void {
  program
    .command('provider')
    .description("Check the platform's providers")
    .command('check-type <type> <names...>')
    .description(
      'fail if a provider has a machine reference or an agent name that does not start with the type',
    )
    .action(async (type: string, names: string[]) => {
      for (const name of names) {
        await checkProviderType(loadConfig(env).values.DATABASE_SYSTEM_URL, name, type);
      }
    });
}
