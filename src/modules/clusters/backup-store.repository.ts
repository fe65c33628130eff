import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';

@Injectable()
export class BackupStoreRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Workers that have a backup store record their check of its journal, and others clear that record. */
  async workersHaveStore(): Promise<boolean> {
    return (await this.prisma.journalCheck.count({ where: { incarnation: { not: null } } })) > 0;
  }
}
