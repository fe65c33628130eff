import { AuditTokens } from '../../modules/logs/audit-tokens';
import { auditTokenOf } from '../../reconcile/cluster/config/audit-token';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';

export class BundleAuditTokens extends AuditTokens {
  constructor(private readonly secrets: ClusterSecrets) {
    super();
  }

  async find(clusterId: string): Promise<string | undefined> {
    return (await this.secrets.has(clusterId)) ? auditTokenOf(await this.secrets.load(clusterId)) : undefined;
  }
}
