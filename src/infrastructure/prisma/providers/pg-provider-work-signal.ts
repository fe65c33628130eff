import type { ProviderWorkSignal, WorkKind } from '../../../modules/providers/machines/provider-work-signal';
import { batched } from '../../../platform/batching';
import { PgNotifications } from '../pg-notifications';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import { refusalOf } from '../../../database/prisma/prisma-errors';
import { CLAIMABLE, OPEN } from '../../../database/statements/machine-request-statements';

/** Wakes provider agents when a trigger on machine_requests fires. All waiting providers are checked in one statement. */
export class PgProviderWorkSignal extends PgNotifications implements ProviderWorkSignal {
  private readonly workOf = batched(async (ids) => {
    const rows = await this.prisma.$queryRaw<({ id: string } & Record<WorkKind, boolean>)[]>`
      SELECT * FROM (
        SELECT p.id,
               EXISTS (SELECT FROM machine_requests WHERE provider_id = p.id AND ${OPEN} AND ${CLAIMABLE}) AS requests,
               EXISTS (SELECT FROM machine_requests WHERE provider_id = p.id AND power_action IS NOT NULL) AS power
        FROM unnest(${ids}::uuid[]) AS p(id)) work
      WHERE requests OR power`.catch((error: unknown) => {
      throw refusalOf(error);
    });
    return new Map(rows.map((row) => [row.id, row]));
  });

  constructor(
    url: string,
    private readonly prisma: SystemPrisma,
  ) {
    super(url, 'quorate_provider_work');
  }

  async mayHaveWork(providerId: string, kind: WorkKind): Promise<boolean> {
    return (await this.workOf(providerId))?.[kind] === true;
  }
}
