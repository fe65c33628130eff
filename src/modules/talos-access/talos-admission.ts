import { Injectable } from '@nestjs/common';
import { requireSameToken } from '../../domain/access/change-role';
import { roleOn, type Principal } from '../../domain/access/principal';
import { DomainError } from '../../domain/shared/errors';
import { checkTalosCall, type TalosRoute } from '../../domain/talos-access/check-talos-call';
import { onlyReads } from '../../domain/talos-access/talos-methods';
import { actorOf } from '../../platform/http/request-context';
import { newId } from '../../platform/ids';
import { CountedAudit, type CountedEntry } from '../audit/counted-audit';
import { AuditLog } from '../../database/audit-log';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { TalosCallers, type TalosCaller, type TalosCredential } from './talos-callers';
import type { TalosMachine } from './talos-cluster.repository';

export interface AskedCall {
  readonly cluster: string | undefined;
  readonly method: string;
  readonly node: readonly string[];
  readonly nodes: readonly string[];
}

export interface AdmittedCall {
  readonly caller: TalosCaller;
  readonly route: TalosRoute<TalosMachine>;
}

/** Paths are untrusted, so only valid method names are recorded. */
const METHOD = /^\/[\w.]{1,80}\/(\w{1,60})$/;

/** Authorizes Talos API calls. Denials and reads are aggregated in the audit log; writes are audited before they are sent. */
@Injectable()
export class TalosAdmission extends CountedAudit {
  constructor(
    private readonly callers: TalosCallers,
    private readonly tenants: TenantUnitOfWork,
    private readonly trail: AuditLog,
  ) {
    super(tenants, trail);
  }

  async admit(credential: TalosCredential, call: AskedCall): Promise<AdmittedCall> {
    const caller = await this.callers.find(credential);
    const { principal, cluster } = caller;
    if (call.cluster !== undefined && call.cluster !== cluster.name) {
      throw new DomainError(
        'not-found',
        'CLUSTER_NOT_FOUND',
        `this talosconfig is not for cluster ${call.cluster}`,
      );
    }
    const entry: Omit<CountedEntry, 'outcome' | 'detail'> = {
      tenantId: principal.tenantId,
      actor: actorOf(principal),
      action: `talos-api.${METHOD.exec(call.method)?.[1] ?? 'unknown'}`,
      object: `cluster/${cluster.name}`,
      requestId: newId(),
    };
    const route = this.evaluate(caller, call, entry);
    const targets = route.kind === 'one' ? [route.node] : route.targets.map(({ node }) => node);
    const detail = { machines: targets.map(({ hostname }) => hostname).join(',') };
    const allowed = { ...entry, outcome: 'allowed', detail } as const;
    if (onlyReads(call.method)) {
      this.countFor(principal, allowed);
    } else {
      await this.tenants.run(principal.tenantId, (tx) => this.trail.append(tx, allowed));
    }
    return { caller, route };
  }

  /** Throws once the caller has lost access, or is no longer the token that was admitted. */
  async confirm(credential: TalosCredential, tokenId: string): Promise<void> {
    requireSameToken(tokenId, (await this.callers.find(credential)).principal);
  }

  /** A support session's calls name the session. */
  private countFor({ support }: Principal, entry: CountedEntry): void {
    this.count({ ...entry, detail: { ...entry.detail, ...(support && { session: support.sessionId }) } });
  }

  private evaluate(
    { principal, cluster }: TalosCaller,
    call: AskedCall,
    entry: Omit<CountedEntry, 'outcome' | 'detail'>,
  ): TalosRoute<TalosMachine> {
    try {
      return checkTalosCall({
        ...call,
        role: roleOn(principal, cluster),
        isSuspended: principal.suspension !== undefined,
        cluster,
      });
    } catch (error) {
      if (error instanceof DomainError) {
        this.countFor(principal, { ...entry, outcome: 'denied', detail: { code: error.code } });
      }
      throw error;
    }
  }
}
