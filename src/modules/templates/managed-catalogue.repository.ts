import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';

/** The public aliases of the platform's providers, which is all that tenants may know about them. */
@Injectable()
export class ManagedCatalogue {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Lists the public aliases of the platform's providers, alphabetically. */
  async aliases(): Promise<readonly string[]> {
    const rows = await this.prisma.provider.findMany({
      where: { hidden: true, alias: { not: null } },
      orderBy: { alias: 'asc' },
      select: { alias: true },
    });
    return rows.flatMap((row) => row.alias ?? []);
  }
}
