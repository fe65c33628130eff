import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';

/** The requests for machines of an offered class belong to the platform, so they are read outside the tenant's transaction. */
@Injectable()
export class RequestedClassRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** The class that each of a cluster's machines was created with, by the ID that its tenant sees. */
  async classesOf(clusterId: string): Promise<ReadonlyMap<string, string | undefined>> {
    const rows = await this.prisma.$queryRaw<{ id: string; className: string | null }[]>`
      SELECT r.id::text, coalesce(r.spec ->> 'className', s.turnover ->> 'formerClass') AS "className"
      FROM machine_requests r
      JOIN machine_request_sets q ON q.id = r.request_set_id
      JOIN machine_sets s ON s.id = q.machine_set_id
      WHERE r.cluster_id = ${clusterId}::uuid AND r.phase <> 'Deprovisioned'`;
    return new Map(rows.map(({ id, className }) => [id, className ?? undefined]));
  }
}
