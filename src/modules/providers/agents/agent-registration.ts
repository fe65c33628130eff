import { Injectable } from '@nestjs/common';
import { lockAccess } from '../../../database/access-lock';
import { suspensionOf } from '../../../domain/access/check-tenant-state';
import { evaluateHeartbeat } from '../../../domain/providers/evaluate-heartbeat';
import { DomainError } from '../../../domain/shared/errors';
import { hashToken } from '../../../platform/api-token';
import { AuditLog } from '../../../database/audit-log';
import { Outbox } from '../../../database/outbox';
import { TenantUnitOfWork } from '../../../database/tenant-unit-of-work';
import type { AgentCall } from './provider-agent';
import { ProviderAgentRepository, type AgentReport } from './provider-agent.repository';
import { ProviderCa, type AgentCertificate } from './provider-ca';
import { ProviderRepository, type ProviderOwner } from './provider.repository';

const CONTRACT_VERSION = 'v1';

export interface Registration {
  readonly joinToken: string;
  readonly certificateRequestPem: string;
  readonly agentName: string;
  readonly softwareVersion: string;
  /** The API contract versions that the agent reports, if any. */
  readonly contractVersions: readonly string[];
  readonly callId: string;
}

export interface RegisteredAgent extends AgentCertificate {
  readonly providerId: string;
  readonly agentId: string;
}

@Injectable()
export class AgentRegistration {
  constructor(
    private readonly directory: ProviderRepository,
    private readonly ca: ProviderCa,
    private readonly work: TenantUnitOfWork,
    private readonly agents: ProviderAgentRepository,
    private readonly audit: AuditLog,
    private readonly outbox: Outbox,
  ) {}

  async register(registration: Registration): Promise<RegisteredAgent> {
    const {
      joinToken,
      certificateRequestPem,
      agentName: name,
      softwareVersion,
      contractVersions,
      callId: requestId,
    } = registration;
    const owner = await this.ownerOf(joinToken);
    if (contractVersions.length > 0 && !contractVersions.includes(CONTRACT_VERSION)) {
      throw new DomainError(
        'refused',
        'CONTRACT_VERSION_UNSUPPORTED',
        `the agent does not support provider contract ${CONTRACT_VERSION}, which this server requires`,
      );
    }
    return this.work.run(owner.tenant.id, async (tx) => {
      await lockAccess(tx);
      // The token may have been revoked, or the tenant suspended, before the lock was free.
      const { providerId, joinTokenId, tenant } = await this.ownerOf(joinToken);
      // Repairs continue during a suspension, so a known agent may replace its lost or expired certificate.
      const suspended = suspensionOf(tenant);
      if (suspended !== undefined && !(await this.agents.isRegistered(tx, providerId, name))) {
        throw suspended;
      }
      const agentId = await this.agents.register(tx, { providerId, name, softwareVersion, joinTokenId });
      const certificate = await this.ca.signAgentCertificate(certificateRequestPem, providerId, agentId);
      const object = `provider/${providerId}/agent/${name}`;
      await this.audit.allowed(tx, { actor: `agent:${name}`, requestId }, 'agent.register', object, {
        agentId,
        softwareVersion,
      });
      return { ...certificate, providerId, agentId };
    });
  }

  private async ownerOf(joinToken: string): Promise<ProviderOwner> {
    const owner = await this.directory.findByJoinToken(hashToken(joinToken), new Date());
    if (owner === undefined) {
      throw new DomainError(
        'unauthenticated',
        'JOIN_TOKEN_INVALID',
        'the join token is not valid: it is unknown, expired or revoked',
      );
    }
    return owner;
  }

  renewCertificate({ agent }: AgentCall, certificateRequestPem: string): Promise<AgentCertificate> {
    return this.ca.signAgentCertificate(certificateRequestPem, agent.providerId, agent.agentId);
  }

  /**
   * Records a heartbeat, and notifies watches only if the provider was offline.
   * @returns the revision of the provider's service addresses, if the agent supports them, and its owner's choice.
   */
  heartbeat(
    { agent, supportsPower = false }: AgentCall,
    softwareVersion: string,
    report: Omit<AgentReport, 'supportsPower'>,
  ): Promise<{ readonly serviceAddressesRevision: bigint | undefined; readonly isStrict: boolean }> {
    return this.work.run(agent.tenantId, async (tx) => {
      const { previous, revision, isolation } = await this.agents.recordHeartbeat(
        tx,
        agent.providerId,
        agent.agentId,
        softwareVersion,
        {
          ...report,
          supportsPower,
        },
      );
      if (evaluateHeartbeat(previous, new Date()) !== 'Healthy') {
        await this.outbox.append(tx, { kind: 'Provider', objectId: agent.providerId, change: 'updated' });
      }
      return {
        serviceAddressesRevision: report.supportsServiceAddresses ? (revision ?? 0n) : undefined,
        isStrict: isolation === 'strict',
      };
    });
  }
}
