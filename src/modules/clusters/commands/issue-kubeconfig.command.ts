import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { ACCESS_MANIFEST } from '../../../domain/access/access-manifest';
import { kubeconfigGrant } from '../../../domain/access/kubeconfig-grant';
import { kubernetesGroups } from '../../../domain/access/kubernetes-identity';
import { lifetimeFor, type Principal } from '../../../domain/access/principal';
import { DomainError } from '../../../domain/shared/errors';
import { Config } from '../../../platform/config/config';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseKubeconfig } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { KubeconfigIssuer, type IssuedKubeconfig, type KubeconfigRequest } from '../ports/kubeconfig-issuer';

export class IssueKubeconfig extends Command<IssuedKubeconfig> {
  constructor(
    readonly invocation: Invocation,
    readonly principal: Principal,
    readonly cluster: string,
    readonly terms: { readonly ttlSeconds: number; readonly breakGlass: boolean },
  ) {
    super();
  }
}

@CommandHandler(IssueKubeconfig)
export class IssueKubeconfigHandler implements ICommandHandler<IssueKubeconfig> {
  constructor(
    private readonly config: Config,
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly issuer: KubeconfigIssuer,
    private readonly audit: AuditLog,
  ) {}

  async execute(command: IssueKubeconfig): Promise<IssuedKubeconfig> {
    if (command.terms.breakGlass && command.principal.role !== 'admin') {
      throw new DomainError('forbidden', 'FORBIDDEN', 'only an admin may get a break-glass kubeconfig');
    }
    return this.issuer.issue(await this.admit(command));
  }

  /** Writes the audit row before the credential is created, so that every kubeconfig is audited. */
  private admit(
    { invocation, principal, cluster: name, terms }: IssueKubeconfig,
  ): Promise<KubeconfigRequest> {
    const isRevocable = !terms.breakGlass;
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, name), name);
      refuse(refuseKubeconfig(cluster));
      const allowed = Math.min(terms.ttlSeconds, this.config.values.KUBECONFIG_MAX_SECONDS);
      const ttlSeconds = lifetimeFor(principal.browserSession ?? principal, allowed, new Date());
      const hasBindings = cluster.manifests[ACCESS_MANIFEST]?.hash !== undefined;
      const identity = kubernetesGroups(principal, { breakGlass: terms.breakGlass, hasBindings });
      await this.audit.allowed(tx, invocation, 'kubeconfig.create', `cluster/${name}`, {
        ttlSeconds,
        ...identity,
        revocable: isRevocable,
      });
      return {
        clusterId: cluster.id,
        clusterName: name,
        endpointHost: cluster.endpointHost,
        userName: invocation.actor,
        groups: identity.groups,
        ttlSeconds,
        ...(isRevocable && { grant: kubeconfigGrant(principal, cluster.id) }),
      };
    });
  }
}
