import { SecretKeyUse, type KeyUse } from '../../../modules/installation/installation-state';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';

export class PrismaSecretKeyUse extends SecretKeyUse {
  constructor(
    private readonly prisma: SystemPrisma,
    private readonly keyId: string,
  ) {
    super();
  }

  async count(): Promise<KeyUse> {
    const { keyId } = this;
    const [current, behind] = await Promise.all([
      this.prisma.secret.aggregate({ where: { keyId }, _count: true, _min: { sealedAt: true } }),
      this.prisma.secret.count({ where: { keyId: { not: keyId } } }),
    ]);
    return { keyId, since: current._min.sealedAt, secrets: current._count + behind, behind };
  }
}
