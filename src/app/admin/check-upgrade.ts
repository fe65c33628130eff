/** The `doctor` check that an upgrade of Quorate has ended. */
import { OtherReleases } from '../../database/other-releases';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import type { ConfigValues } from '../../platform/config/config';

/** Returns a warning. */
export async function checkUpgrade(values: ConfigValues): Promise<string | undefined> {
  const prisma = new SystemPrisma({ url: values.DATABASE_SYSTEM_URL, poolSize: 1 });
  const isMixed = await new OtherReleases(prisma).areRunning().finally(() => prisma.$disconnect());
  return isMixed
    ? 'A server of another release still runs. Finish the upgrade, or stop that server.'
    : undefined;
}
