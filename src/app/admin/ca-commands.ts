/** `quorate-admin ca`: creates a local CA for HTTPS, and replaces a CA of the installation that expires or has leaked. */
import { X509Certificate } from 'node:crypto';
import { Argument, type Command } from 'commander';
import { createLocalCa } from '../../infrastructure/pki/local-ca';
import { newId } from '../../platform/ids';
import { INSTALLATION_CAS } from './installation-cas';
import { openPlatform, type OpenPlatform } from './open-platform';

type CaName = keyof typeof INSTALLATION_CAS;

export function declareCa(program: Command, env: NodeJS.ProcessEnv, say: (line: string) => void): void {
  const group = program.command('ca').description("Manage the installation's CAs");
  group
    .command('create-local')
    .description('print a new root CA for HTTPS as lines of .env; it needs no settings and stores nothing')
    .argument('<address>', 'the only DNS name or IPv4 address that the CA can sign for')
    .action(async (address: string) => {
      const { crt, key } = await createLocalCa(address, new Date());
      say(`TLS_ROOT_CERT=${JSON.stringify(crt)}`);
      say(`TLS_ROOT_KEY=${JSON.stringify(key)}`);
    });
  group
    .command('replace')
    .description('replace a CA; its certificates stop working when Quorate is restarted')
    .addArgument(new Argument('<ca>', 'the CA').choices(Object.keys(INSTALLATION_CAS)))
    .requiredOption('--reason <text>', 'reason, recorded in the audit log')
    .action(async (ca: CaName, { reason }: { reason: string }) => {
      if (reason.trim() === '') {
        throw new Error('--reason must not be empty');
      }
      const open = openPlatform(env);
      const fingerprint = await replace(open, ca, reason).finally(() => open.close());
      say(`${INSTALLATION_CAS[ca].name} was replaced. Its SHA-256 fingerprint is now ${fingerprint}.`);
      say('Restart every Quorate process; the old CA is trusted until then.');
      say(INSTALLATION_CAS[ca].next);
    });
}

/** The audit entry comes first, so that no CA is replaced without one. */
async function replace(
  { secrets, audit, inPlatformTenant }: OpenPlatform,
  ca: CaName,
  reason: string,
): Promise<string> {
  const authority = INSTALLATION_CAS[ca].authority(secrets(), () => new Date());
  // This fails under a wrong SECRETS_KEY, with which no server could read the new CA.
  const former = fingerprintOf(await authority.pem());
  const invocation = { actor: 'quorate-admin', requestId: newId() };
  await inPlatformTenant((tx) => audit.allowed(tx, invocation, 'ca.replace', `ca/${ca}`, { reason, former }));
  return fingerprintOf(await authority.replace());
}

const fingerprintOf = (pem: string): string => new X509Certificate(pem).fingerprint256;
