/** `node dist/app/rotate-secrets.js`: re-encrypts secrets from SECRETS_KEY_SECOND to SECRETS_KEY. */
import 'reflect-metadata';
import { counted } from '../domain/shared/counted';
import { SystemPrisma } from '../database/prisma/prisma-clients';
import { PrismaSecretRepository } from '../infrastructure/prisma/secrets/prisma-secret.repository';
import { loadConfig } from '../platform/config/config';
import { secretKeys } from './secret-keys';

async function main(): Promise<void> {
  const { values } = loadConfig(process.env);
  const prisma = new SystemPrisma({ url: values.DATABASE_SYSTEM_URL, poolSize: 1 });
  try {
    const { current, second } = secretKeys(values);
    const count = await new PrismaSecretRepository(prisma, current, second).rotate();
    process.stdout.write(
      `${counted(count, 'secret is', 'secrets are')} re-encrypted with key ${current.id}\n`,
    );
  } finally {
    await prisma.$disconnect();
  }
}

main().catch((error: unknown) => {
  process.stderr.write(`rotate-secrets: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
