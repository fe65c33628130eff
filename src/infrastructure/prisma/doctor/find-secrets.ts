/** The `doctor`'s queries of stored secrets. */
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';

export const hasSecretsOfOtherKeys = async (system: SystemPrisma, keyIds: string[]): Promise<boolean> =>
  (await system.secret.count({ where: { keyId: { notIn: keyIds } } })) > 0;

/** The clusters whose secrets were created before `old`, or stored after `future`. */
export const clustersWithSecretsOutside = (
  system: SystemPrisma,
  old: Date,
  future: Date,
): Promise<{ id: string; name: string }[]> =>
  system.$queryRaw`
    SELECT c.id::text, t.name || '/' || c.name AS name
    FROM secrets s JOIN clusters c ON c.id = s.cluster_id JOIN tenants t ON t.id = c.tenant_id
    WHERE s.created_at < ${old} OR greatest(s.created_at, s.sealed_at) > ${future} ORDER BY 2`;
