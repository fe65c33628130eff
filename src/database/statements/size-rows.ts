import { withBuiltIn } from '../../domain/sizes/choose-size';
import type { StoredTier, TierResources } from '../../domain/sizes/size-tiers';
import type { Prisma } from '../../generated/prisma/client';

/** All sizes from small to large, including built-in and retired ones. */
export const sizesOf = (rows: readonly Prisma.SizeTierGetPayload<object>[]): StoredTier[] =>
  withBuiltIn<StoredTier>(
    rows.map(({ name, resources, description, retired, version }) => ({
      ...(resources as unknown as TierResources),
      name,
      description,
      retired,
      version,
    })),
    (tier) => ({ ...tier, retired: false, version: 1 }),
  );
