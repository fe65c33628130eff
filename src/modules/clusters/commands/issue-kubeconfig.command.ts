import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { ACCESS_MANIFEST } from '../../../domain/access/access-manifest';
import { kubeconfigGrant } from '../../../domain/access/kubeconfig-grant';
import { kubernetesGroups } from '../../../domain/access/kubernetes-identity';
import { callerLimit, lifetimeOf, untilEnd, type Lifetime } from '../../../domain/access/lifetime';
import type { Principal } from '../../../domain/access/principal';
import { DomainError } from '../../../domain/shared/errors';
import { Config } from '../../../platform/config/config';
import { AuditLog } from '../../../database/audit-log';
import type { Invocation } from '../../../platform/http/invocation';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import { ClusterRepository } from '../cluster.repository';
import { refuse, refuseKubeconfig } from '../evaluate-cluster-actions';
import { existing } from '../existing-cluster';
import { KubeconfigIssuer, type IssuedKubeconfig, type KubeconfigRequest } from '../ports/kubeconfig-issuer';

type Result = IssuedKubeconfig & Pick<Lifetime, 'warning'>;

export class IssueKubeconfig extends Command<Result> {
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

  async execute(command: IssueKubeconfig): Promise<Result> {
    if (command.terms.breakGlass && command.principal.role !== 'admin') {
      throw new DomainError('forbidden', 'FORBIDDEN', 'only an admin may get a break-glass kubeconfig');
    }
    const { ttlSeconds, ...notice } = this.lifetimeOf(command);
    return { ...(await this.issuer.issue(await this.admit(command, ttlSeconds))), ...notice };
  }

  private lifetimeOf({ principal, terms }: IssueKubeconfig): Lifetime {
    const now = new Date();
    const limits = [
      callerLimit(principal, now),
      untilEnd(principal.browserSession?.expiresAt, now, 'your browser session ends then'),
      {
        seconds: this.config.values.KUBECONFIG_MAX_SECONDS,
        reason: 'this installation allows no longer kubeconfigs',
      },
    ];
    return lifetimeOf(terms.ttlSeconds, limits, now);
  }

  /** Writes the audit row before the credential is created, so that every kubeconfig is audited. */
  private admit(
    { invocation, principal, cluster: name, terms }: IssueKubeconfig,
    ttlSeconds: number,
  ): Promise<KubeconfigRequest> {
    const isRevocable = !terms.breakGlass;
    return this.work.run(invocation.tenantId, async (tx) => {
      const cluster = existing(await this.clusters.find(tx, name), name);
      refuse(refuseKubeconfig(cluster));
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
