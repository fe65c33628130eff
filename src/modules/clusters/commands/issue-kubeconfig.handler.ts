import { CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { AuditLog } from '../../tenancy/audit-log';
import { TenantUnitOfWork } from '../../tenancy/tenant-unit-of-work';
import { ClusterRepository, type ClusterRow } from '../cluster.repository';
import { existing } from '../existing-cluster';
import { refuse, refuseKubeconfig } from '../evaluate-cluster-actions';
import { KubeconfigIssuer, type IssuedKubeconfig } from '../ports/kubeconfig-issuer';
import { IssueKubeconfig } from './issue-kubeconfig.command';

@CommandHandler(IssueKubeconfig)
export class IssueKubeconfigHandler implements ICommandHandler<IssueKubeconfig> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly issuer: KubeconfigIssuer,
    private readonly audit: AuditLog,
  ) {}

  async execute(command: IssueKubeconfig): Promise<IssuedKubeconfig> {
    const cluster = await this.admit(command);
    return this.issuer.issue({
      clusterId: cluster.id,
      clusterName: cluster.name,
      endpointHost: cluster.endpointHost,
      userName: command.invocation.actor,
      ttlSeconds: command.ttlSeconds,
    });
  }

  /** Writes the audit row before the credential is created, so that every kubeconfig is audited. */
  private admit({ invocation, cluster: name, ttlSeconds }: IssueKubeconfig): Promise<ClusterRow> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, name), name);
      refuse(refuseKubeconfig(cluster));
      const detail = { ttlSeconds };
      await this.audit.append(tx, {
        ...invocation,
        action: 'kubeconfig.create',
        object: `cluster/${name}`,
        outcome: 'allowed',
        detail,
      });
      return cluster;
    });
  }
}
