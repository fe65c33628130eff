import { SystemPrisma } from '../database/prisma/prisma-clients';
import {
  BootstrapInstallation,
  BootstrapInstallationHandler,
} from '../modules/tenancy/bootstrap-installation.command';
import { InstallationRepository } from '../modules/tenancy/installation.repository';
import { loadSeed } from '../platform/config/seed-input';
import { exampleError, examplePasswords, exampleSettings, exampleWarning } from './example-credentials';

/** Seeds the installation and returns warnings. Safe to run at every start. */
export async function seedInstallation(env: NodeJS.ProcessEnv): Promise<string[]> {
  const { url, seed, secretsKey } = loadSeed(env);
  const examples = exampleSettings({
    SECRETS_KEY: secretsKey,
    OPERATOR_TOKEN: seed.operatorToken,
    DEMO_TOKEN: seed.demoToken,
    HIDDEN_PROVIDER_JOIN_TOKEN: seed.hiddenProviderJoinToken,
    DEMO_PROVIDER_JOIN_TOKEN: seed.demoProviderJoinToken,
  });
  const prisma = new SystemPrisma({ url, poolSize: 1 });
  try {
    const store = new InstallationRepository(prisma);
    if (examples.length > 0 && !(await store.isSeeded())) {
      throw exampleError(examples);
    }
    const inactive = await new BootstrapInstallationHandler(store).execute(new BootstrapInstallation(seed));
    const ignored = inactive.map(
      (setting) =>
        `${setting} is ignored: the stored token is revoked or has another secret. See docs/how-to/operator-tokens.md.`,
    );
    const passwords = examplePasswords(env);
    return passwords.length === 0 ? ignored : [...ignored, exampleWarning(passwords)];
  } finally {
    await prisma.$disconnect();
  }
}
