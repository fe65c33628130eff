import { Injectable } from '@nestjs/common';
import { TAKEOVER_MS, type LinkReplica } from '../../domain/link/link-lease';
import { SystemPrisma } from '../../database/prisma/prisma-clients';

export type ReplicaIdentity = Pick<LinkReplica, 'id' | 'address'>;

@Injectable()
export class LinkReplicaRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /**
   * Records that the replica runs, which renews its lease if it holds it. Returns all replicas. Also forgets standbys
   * that have been silent for a minute. The counter wraps, because only a change matters.
   */
  heartbeat({ id, address }: ReplicaIdentity): Promise<readonly LinkReplica[]> {
    return this.prisma.$queryRaw<LinkReplica[]>`
      WITH own AS (
        INSERT INTO link_replicas AS r (id, address) VALUES (${id}::uuid, ${address})
        ON CONFLICT (id) DO UPDATE SET heartbeats = (r.heartbeats + 1) % 1000000, seen_at = now()
        RETURNING *
      ), forgotten AS (
        DELETE FROM link_replicas WHERE id IN (
          SELECT id FROM link_replicas
          WHERE active IS NULL AND id <> ${id}::uuid AND seen_at < now() - interval '1 minute'
          FOR UPDATE SKIP LOCKED)
      )
      SELECT id, address, active IS TRUE AS active, heartbeats
      FROM (SELECT * FROM own UNION ALL SELECT * FROM link_replicas WHERE id <> ${id}::uuid) replicas`;
  }

  /**
   * Gives the lease to the replica if it is free, or if `holder` has sent no heartbeat since it was read. If two
   * standbys get here together, the unique index fails the second.
   */
  async takeOver(id: string, holder: LinkReplica | undefined): Promise<boolean> {
    if (holder !== undefined) {
      await this.prisma.linkReplica.deleteMany({ where: { id: holder.id, heartbeats: holder.heartbeats } });
    }
    const taken = await this.prisma.$executeRaw`
      UPDATE link_replicas SET active = true
      WHERE id = ${id}::uuid AND NOT EXISTS (SELECT FROM link_replicas WHERE active)`;
    return taken === 1;
  }

  async remove(id: string): Promise<void> {
    await this.prisma.linkReplica.deleteMany({ where: { id } });
  }

  /** Counts the replicas with a recent heartbeat. */
  async countRunning(): Promise<{ active: number; standby: number }> {
    const rows = await this.prisma.$queryRaw<{ active: boolean | null }[]>`
      SELECT active FROM link_replicas WHERE seen_at > now() - ${TAKEOVER_MS} * interval '1 millisecond'`;
    const active = rows.filter((row) => row.active === true).length;
    return { active, standby: rows.length - active };
  }
}
