/** `quorate-admin token`: restores access when no operator token works. */
import type { Command } from 'commander';
import { hashToken, newApiToken } from '../../platform/api-token';
import { TokenRepository } from '../../modules/tenancy/token.repository';
import { newId } from '../../platform/ids';
import { openPlatform, type OpenPlatform } from './open-platform';

const LIFETIME_MS = 24 * 3_600_000;

export function declareToken(program: Command, env: NodeJS.ProcessEnv, say: (line: string) => void): void {
  program
    .command('token')
    .description('Recover operator access')
    .command('recover')
    .description('create and print a platform-admin token that expires in 24 hours')
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .action(async ({ reason }: { reason: string }) => {
      if (reason.trim() === '') {
        throw new Error('--reason must not be empty');
      }
      const open = openPlatform(env);
      say(await recover(open, reason).finally(() => open.close()));
    });
}

/** Creates a new token, because reactivating a revoked one would also revive its browser and support sessions. */
function recover({ audit, inPlatformTenant }: OpenPlatform, reason: string): Promise<string> {
  const token = newApiToken();
  const requestId = newId();
  const name = `recovery-${requestId.slice(-8)}`;
  const expiresAt = new Date(Date.now() + LIFETIME_MS);
  return inPlatformTenant(async (tx) => {
    await new TokenRepository().create(tx, {
      name,
      role: 'platform-admin',
      hash: hashToken(token),
      expiresAt,
    });
    const by = { actor: 'quorate-admin', requestId };
    const detail = { reason, expiresAt: expiresAt.toISOString() };
    await audit.allowed(tx, by, 'token.recover', `token/${name}`, detail);
    return token;
  });
}
