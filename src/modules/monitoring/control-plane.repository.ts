import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import { Prisma } from '../../generated/prisma/client';
import type { ControlPlane } from './control-planes';

/** A machine that its provider no longer lists is monitored for as long as it answers. */
const MONITORED = Prisma.sql`
  machines m JOIN machine_sets s ON s.id = m.machine_set_id
  WHERE s.role = 'control-plane' AND m.config_applied_at IS NOT NULL
    AND (m.gone_at IS NULL OR m.facts ->> 'contact' = 'configured')`;

/** Reads across tenants, because managed machines belong to the platform. Callers check access to the clusters first. */
@Injectable()
export class ControlPlaneRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Finds control planes to monitor. */
  find(clusterIds: readonly string[]): Promise<ControlPlane[]> {
    return this.prisma.$queryRaw`
      SELECT c.id AS "clusterId", c.tenant_id AS "tenantId", c.managed,
        CASE WHEN c.talos_name IS NOT NULL THEN c.created_at END AS "claimedAt",
        c.spec #>> '{features,auditLog}' IS NOT NULL AS "hasAuditLog",
        coalesce((c.pool_nodes ->> 'isAutoscaled')::boolean, c.pool_nodes IS NOT NULL)
          OR jsonb_path_exists(c.spec, '$.workers[*].source.autoscale') AS "hasAutoscaler",
        c.ca_rotation IS NOT NULL AS "isRotating",
        coalesce((SELECT revision FROM secrets WHERE cluster_id = c.id), 0) AS "secretsRevision",
        (SELECT coalesce(json_agg(json_strip_nulls(json_build_object(
            'hostname', m.hostname, 'nodeName', coalesce(m.history ->> 'nodeName', m.hostname),
            'talosEndpoint', m.talos_endpoint, 'kubernetesEndpoint', m.kubernetes_endpoint,
            'talosVersion', m.facts -> 'talosVersion', 'clientPort', m.facts #> '{etcd,clientPort}'
          )) ORDER BY m.hostname), '[]')
          FROM ${MONITORED} AND m.cluster_id = c.id
        ) AS machines
      FROM clusters c WHERE c.id = ANY (${clusterIds}::uuid[])`;
  }

  /** The hostnames of the same machines, by the ID of their cluster. */
  async hostnames(clusterIds: readonly string[]): Promise<ReadonlyMap<string, readonly string[]>> {
    const rows = await this.prisma.$queryRaw<{ id: string; names: string[] }[]>`
      SELECT m.cluster_id::text AS id, json_agg(m.hostname ORDER BY m.hostname) AS names
      FROM ${MONITORED} AND m.cluster_id = ANY (${clusterIds}::uuid[]) GROUP BY m.cluster_id`;
    return new Map(rows.map(({ id, names }) => [id, names]));
  }
}
