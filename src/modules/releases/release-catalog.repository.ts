import type { CatalogueNews } from '../../domain/releases/extend-catalogue';
import type { KubernetesRelease } from '../../domain/releases/kubernetes-releases';
import type { WrittenPolicies } from '../../domain/version/version-policy';

export interface PolicySubject {
  readonly tenantId?: string;
  readonly tier?: string;
}

/** The installation's releases and version policies. The platform owns the rows, and they apply to all tenants. */
export abstract class ReleaseCatalogRepository {
  abstract news(): Promise<CatalogueNews>;
  abstract kubernetesReleases(): Promise<KubernetesRelease[]>;
  /** When an Image Factory last answered. */
  abstract refreshedAt(): Promise<Date | undefined>;
  abstract policies(subject: PolicySubject): Promise<WrittenPolicies>;
}
