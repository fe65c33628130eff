import { Prisma } from '../../generated/prisma/client';

/** Whether the cluster `c` is a managed one whose tenant can reach the platform's machines or network. */
export const IS_EXPOSED = Prisma.sql`
  (c.managed AND NOT (c.hidden_nodes AND coalesce((c.spec #>> '{features,konnectivity}')::boolean, c.konnectivity_default)))`;
