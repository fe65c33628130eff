import { Injectable } from '@nestjs/common';
import type { PlacedCluster } from '../../domain/moves/preview-provider-action';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import {
  MEMBER_CLUSTER,
  memberCluster,
  type MemberClusterRow,
} from '../../database/statements/member-cluster';
import { currentVerdict, VERDICT_STATUS } from '../../database/statements/verdict-status';
import type { NewMember } from '../../domain/fleet-upgrades/version-changes';

type Row = Omit<PlacedCluster, 'member' | 'verdict'> &
  MemberClusterRow & { readonly status: PlacedCluster['verdict'] };

/** Other requests get their turn between two reads of this many. */
const CLUSTERS_AT_ONCE = 250;

/** Reads cross tenants, because a provider has the control planes of all of them. */
@Injectable()
export class PlacedClusterRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Reads the clusters as a rollout would see them before it has begun, by name. */
  async *read(members: readonly NewMember[]): AsyncGenerator<PlacedCluster> {
    const ordered = await this.prisma.$queryRaw<{ id: string }[]>`
      SELECT c.id::text FROM clusters c JOIN tenants t ON t.id = c.tenant_id
      WHERE c.id = ANY (${members.map(({ clusterId }) => clusterId)}::uuid[]) ORDER BY t.name, c.name`;
    for (let at = 0; at < ordered.length; at += CLUSTERS_AT_ONCE) {
      yield* await this.readSome(ordered.slice(at, at + CLUSTERS_AT_ONCE).map(({ id }) => id));
    }
  }

  private async readSome(ids: readonly string[]): Promise<PlacedCluster[]> {
    const rows = await this.prisma.$queryRaw<Row[]>`
      SELECT c.id::text, t.name || '/' || c.name AS name, c.spec, ${MEMBER_CLUSTER},
        (SELECT ${VERDICT_STATUS} FROM (SELECT ${currentVerdict('c')} AS verdict OFFSET 0) shown) AS status,
        (c.backup #>> '{newest,takenAt}')::timestamptz AS "newestBackupAt",
        (SELECT coalesce(jsonb_object_agg(provider, machines), '{}') FROM (
           SELECT p.name AS provider, count(*) AS machines FROM machines x JOIN providers p ON p.id = x.provider_id
           JOIN machine_sets s ON s.id = x.machine_set_id AND s.source_kind = 'managed'
           WHERE x.cluster_id = c.id AND x.gone_at IS NULL GROUP BY 1) placed) AS machines
      FROM clusters c JOIN tenants t ON t.id = c.tenant_id,
        (SELECT 'Waiting' AS state, NULL::timestamptz AS begun_at, NULL::int AS begun_generation,
                NULL::timestamptz AS notice_until) m
      WHERE c.id = ANY (${ids}::uuid[]) ORDER BY t.name, c.name`;
    return rows.map(({ id, name, spec, status, newestBackupAt, machines, ...row }) => ({
      id,
      name,
      spec,
      verdict: status,
      newestBackupAt,
      machines,
      member: memberCluster(row),
    }));
  }
}
