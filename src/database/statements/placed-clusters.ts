import { Prisma } from '../../generated/prisma/client';

/** Selects the IDs of the clusters whose control plane has machines at a provider, or gets its next ones there. */
export const clustersPlacedAt = (providerId: Prisma.Sql): Prisma.Sql => Prisma.sql`
  SELECT s.cluster_id FROM machine_sets s JOIN machine_request_sets rs ON rs.machine_set_id = s.id
  WHERE s.source_kind = 'managed' AND (rs.provider_id = ${providerId} OR EXISTS (
    SELECT FROM machine_requests
    WHERE tenant_id = rs.tenant_id AND request_set_id = rs.id AND provider_id = ${providerId}
      AND abandoned_at IS NULL))`;
