import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import { admitTokenRole, type TokenMaker } from '../../domain/access/admit-token';
import { hasExpired } from '../../domain/access/change-role';
import {
  admitInviter,
  chooseMethod,
  freeTokenName,
  type InvitationMethod,
} from '../../domain/access/invitation';
import { openerOf, type Principal } from '../../domain/access/principal';
import type { TokenRole } from '../../domain/access/roles';
import { DomainError } from '../../domain/shared/errors';
import { hashToken, newApiToken } from '../../platform/api-token';
import { PublicUrl } from '../identity/admit-redirect';
import { hasIssuer, IdentityProviders } from '../access/identity-providers';
import { AuditLog } from '../../database/audit-log';
import type { Invocation } from '../../platform/http/invocation';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { InviterRepository } from '../tenancy/inviter.repository';
import { RoleChanges } from '../tenancy/role-changes';
import { TokenRepository } from '../tenancy/token.repository';
import { InvitationRepository, type InvitationRow } from './invitation.repository';

const MOST_OPEN = 200;

export interface InvitationRequest {
  readonly name: string;
  readonly role: TokenRole;
  readonly clusters?: readonly string[] | undefined;
  readonly accessTtlSeconds?: number | undefined;
  readonly method?: InvitationMethod | undefined;
  readonly ttlSeconds: number;
}

/** The link is returned once. Only the hash of its secret is stored. */
export interface CreatedInvitation {
  readonly row: InvitationRow;
  readonly url: string;
}

export class CreateInvitation extends Command<CreatedInvitation> {
  constructor(
    readonly invocation: Invocation,
    readonly maker: TokenMaker,
    readonly caller: Principal,
    readonly request: InvitationRequest,
  ) {
    super();
  }
}

@CommandHandler(CreateInvitation)
export class CreateInvitationHandler implements ICommandHandler<CreateInvitation> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly invitations: InvitationRepository,
    private readonly tokens: TokenRepository,
    private readonly inviters: InviterRepository,
    private readonly roles: RoleChanges,
    private readonly identity: IdentityProviders,
    private readonly publicUrl: PublicUrl,
    private readonly audit: AuditLog,
  ) {}

  async execute({ invocation, maker, caller, request }: CreateInvitation): Promise<CreatedInvitation> {
    const { role, clusters: names, accessTtlSeconds } = request;
    admitTokenRole({ maker, role, forClusters: names !== undefined });
    const method = chooseMethod(
      request.method,
      hasIssuer(this.identity, maker === 'platform' ? 'platform' : 'tenants'),
    );
    const code = newApiToken('invitation');
    const now = new Date();
    const expiresAt = new Date(now.getTime() + request.ttlSeconds * 1000);
    const firstAdmin = maker === 'visitor';
    const detail = {
      role,
      method,
      expiresAt: expiresAt.toISOString(),
      ...(names && { clusters: names }),
      ...(accessTtlSeconds !== undefined && { accessTtlSeconds }),
    };
    const row = await this.work.run(invocation.tenantId, async (tx) => {
      await lockAccess(tx);
      admitInviter(maker, role, firstAdmin && (await this.tokens.hasAdmin(tx)));
      const name = method === 'token' ? await this.nameToken(tx, request.name, now) : request.name;
      if ((await this.invitations.countOpen(tx, now)) >= MOST_OPEN) {
        throw new DomainError(
          'limited',
          'QUOTA_EXCEEDED',
          `a tenant can have ${MOST_OPEN} open invitations`,
          {
            help: 'Revoke some: quorate invitation list shows them.',
          },
        );
      }
      const wanted = { role, clusters: names, ttlSeconds: accessTtlSeconds };
      const { clusters } = await this.roles.grant(tx, maker, 'invitation', wanted);
      const created = await this.invitations.create(tx, {
        name,
        role,
        clusters,
        accessSeconds: accessTtlSeconds ?? null,
        method,
        firstAdmin,
        expiresAt,
        hash: hashToken(code),
        createdBy: invocation.actor,
        secretId: openerOf(caller).secretId,
      });
      await this.audit.allowed(tx, invocation, 'invitation.create', `invitation/${created.id}`, {
        name,
        ...detail,
      });
      await this.inviters.limitToSecrets(tx);
      return (await this.invitations.find(tx, created.id)) ?? created;
    });
    // A URL fragment stays out of server logs and Referer headers.
    return { row, url: new URL(`/#invitation=${code}`, this.publicUrl.href).href };
  }

  /** Throws TOKEN_NAME_TAKEN while a token of that name works, because its holder would then have two. */
  private async nameToken(tx: TenantTx, wanted: string, now: Date): Promise<string> {
    const token = await this.tokens.find(tx, wanted);
    if (token?.revokedAt === null && !hasExpired(token, now)) {
      throw new DomainError('already-exists', 'TOKEN_NAME_TAKEN', `a token named ${wanted} still works`, {
        help: 'If it is lost, revoke it first. For another person, choose another name.',
      });
    }
    return freeTokenName(wanted, await this.invitations.takenTokenNames(tx, now));
  }
}

export class RevokeInvitation extends Command<void> {
  constructor(
    readonly invocation: Invocation,
    readonly maker: TokenMaker,
    readonly id: string,
  ) {
    super();
  }
}

@CommandHandler(RevokeInvitation)
export class RevokeInvitationHandler implements ICommandHandler<RevokeInvitation> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly invitations: InvitationRepository,
    private readonly audit: AuditLog,
  ) {}

  execute({ invocation, maker, id }: RevokeInvitation): Promise<void> {
    return this.work.run(invocation.tenantId, async (tx) => {
      const found = await this.invitations.find(tx, id);
      if (found === undefined || (maker === 'visitor' && !found.firstAdmin)) {
        throw new DomainError('not-found', 'INVITATION_NOT_FOUND', `there is no invitation ${id}`);
      }
      if (await this.invitations.close(tx, id, { revokedAt: new Date() })) {
        await this.audit.allowed(tx, invocation, 'invitation.revoke', `invitation/${id}`);
      } else if ((await this.invitations.find(tx, id))?.revokedAt === null) {
        throw new DomainError(
          'refused',
          'INVITATION_ACCEPTED',
          `the invitation of ${found.name} was already accepted`,
        );
      }
    });
  }
}
