import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { refusalOf } from '../../database/prisma/prisma-errors';
import type { Job } from '../access/workload-issuers';

/** A row outlasts its token by this much, so that a replica whose clock is behind still finds it. */
const KEPT_MS = 24 * 3_600_000;

export interface Spending {
  readonly loginHash: Uint8Array;
  readonly spentAt: Date;
}

@Injectable()
export class SpentJobTokenRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Records that the token is exchanged for this login, unless it is spent. Returns its first spending. */
  async spend(job: Job, loginHash: Uint8Array<ArrayBuffer>, spentAt: Date): Promise<Spending> {
    const { tokenId: id, tokenExpiresAt: expiresAt } = job;
    const { spentJobToken } = this.prisma;
    try {
      await spentJobToken.deleteMany({ where: { expiresAt: { lt: new Date(spentAt.getTime() - KEPT_MS) } } });
      await spentJobToken.createMany({ data: { id, loginHash, spentAt, expiresAt }, skipDuplicates: true });
      return await spentJobToken.findUniqueOrThrow({ where: { id } });
    } catch (error) {
      throw refusalOf(error);
    }
  }
}
