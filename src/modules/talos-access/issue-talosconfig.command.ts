import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { callerLimit, lifetimeOf, type Lifetime } from '../../domain/access/lifetime';
import { openerOf, type Principal } from '../../domain/access/principal';
import { Config } from '../../platform/config/config';
import { ClusterRepository } from '../clusters/cluster.repository';
import { existing } from '../clusters/existing-cluster';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { proxyTalosconfig } from './proxy-configs';
import { TalosProxyCa } from './talos-proxy-ca';

export interface IssuedTalosconfig extends Pick<Lifetime, 'warning'> {
  readonly talosconfig: string;
  readonly expiresAt: Date;
}

export class IssueTalosconfig extends Command<IssuedTalosconfig> {
  constructor(
    readonly invocation: Invocation,
    /** The certificate is bound to this caller's secret, and ends with it. */
    readonly principal: Principal,
    readonly cluster: string,
    readonly ttlSeconds: number,
  ) {
    super();
  }
}

@CommandHandler(IssueTalosconfig)
export class IssueTalosconfigHandler implements ICommandHandler<IssueTalosconfig> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly clusters: ClusterRepository,
    private readonly audit: AuditLog,
    private readonly ca: TalosProxyCa,
    private readonly config: Config,
  ) {}

  async execute({
    invocation,
    principal,
    cluster: name,
    ttlSeconds: wanted,
  }: IssueTalosconfig): Promise<IssuedTalosconfig> {
    const { tenantId } = invocation;
    const now = new Date();
    const { ttlSeconds, ...notice } = lifetimeOf(wanted, [callerLimit(principal, now)], now);
    const cluster = await this.work.run(tenantId, async (tx) => {
      const found = existing(await this.clusters.find(tx, name), name);
      await this.audit.allowed(tx, invocation, 'talosconfig.create', `cluster/${name}`, { ttlSeconds });
      return found;
    });
    const expiresAt = new Date(now.getTime() + ttlSeconds * 1000);
    const id = { tenantId, clusterId: cluster.id, ...openerOf(principal) };
    const talosconfig = proxyTalosconfig({
      ...(await this.ca.issueCallerCertificate(id, ttlSeconds)),
      cluster: name,
      address: this.config.values.TALOS_PROXY_ADDRESS,
      caPem: await this.ca.caPem(),
    });
    return { talosconfig, expiresAt, ...notice };
  }
}
