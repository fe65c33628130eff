import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { aliasesOf } from '../../domain/providers/placement';

/** The public aliases of the platform's providers, which is all that tenants may know about them. */
@Injectable()
export class ManagedCatalogue {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Lists the public aliases of the platform's providers, alphabetically. */
  async aliases(): Promise<readonly string[]> {
    const rows = await this.prisma.provider.findMany({
      where: { hidden: true, alias: { not: null } },
      select: { alias: true, moreAliases: true },
    });
    return rows.flatMap(aliasesOf).sort();
  }
}
