import { Injectable } from '@nestjs/common';
import { SystemPrisma } from '../../database/prisma/prisma-clients';
import type { ControlPlane } from './control-planes';

/** Reads across tenants, because managed machines belong to the platform. Callers check access to the clusters first. */
@Injectable()
export class ControlPlaneRepository {
  constructor(private readonly prisma: SystemPrisma) {}

  /** Finds control planes to monitor. A machine that its provider no longer lists is included for as long as it answers. */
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
          FROM machines m JOIN machine_sets s ON s.id = m.machine_set_id
          WHERE m.cluster_id = c.id AND s.role = 'control-plane' AND m.config_applied_at IS NOT NULL
            AND (m.gone_at IS NULL OR m.facts ->> 'contact' = 'configured')
        ) AS machines
      FROM clusters c WHERE c.id = ANY (${clusterIds}::uuid[])`;
  }
}
