import type { CatalogueNews } from '../../domain/releases/extend-catalogue';
import type { WrittenPolicies } from '../../domain/version/version-policy';

/** For whom a policy is asked: tenants by their id. */
export interface PolicySubject {
  readonly tenantId?: string;
  readonly tier?: string;
}

/**
 * What the installation knows of releases and wrote of policies. Across tenants: the rows are the platform's, and each
 * tenant's templates are judged by them.
 */
export abstract class ReleaseCatalogRepository {
  abstract news(): Promise<CatalogueNews>;
  /** When an Image Factory last answered. */
  abstract refreshedAt(): Promise<Date | undefined>;
  abstract policies(subject: PolicySubject): Promise<WrittenPolicies>;
}
