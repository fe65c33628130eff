import { Command, CommandBus, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { endAfter } from '../../domain/access/change-role';
import { freeTokenName } from '../../domain/access/invitation';
import { subjectOf } from '../../domain/access/person';
import { personalGroup } from '../../domain/access/personal-role';
import type { TokenRole } from '../../domain/access/roles';
import { DomainError } from '../../domain/shared/errors';
import { newId } from '../../platform/ids';
import { hashToken, newApiToken } from '../../platform/api-token';
import { CreateLogin } from '../identity/create-login.command';
import { RoleBindingRepository } from '../identity/role-binding.repository';
import type { Granted, Identified } from '../identity/sign-in';
import { QuotaRepository } from '../quota/quota.repository';
import { AuditLog } from '../../database/audit-log';
import { Outbox } from '../../database/outbox';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { TokenRepository } from '../tenancy/token.repository';
import { InvitationRepository } from './invitation.repository';
import { invitationInvalid, OpenInvitations, type OpenInvitation } from './open-invitations';

export interface AcceptedInvitation {
  readonly tenant: string;
  readonly role: TokenRole;
  readonly token: string;
}

export class AcceptInvitation extends Command<AcceptedInvitation> {
  constructor(
    readonly code: string,
    readonly user: Identified | undefined,
    readonly requestId: string,
  ) {
    super();
  }
}

@CommandHandler(AcceptInvitation)
export class AcceptInvitationHandler implements ICommandHandler<AcceptInvitation> {
  constructor(
    private readonly open: OpenInvitations,
    private readonly invitations: InvitationRepository,
    private readonly tokens: TokenRepository,
    private readonly bindings: RoleBindingRepository,
    private readonly quotas: QuotaRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
    private readonly commands: CommandBus,
  ) {}

  async execute({ code, user, requestId }: AcceptInvitation): Promise<AcceptedInvitation> {
    const { access, ...accepted } = await this.open.with(code, async (tx, open) => {
      const { id, role, method, createdBy } = open.invitation;
      if (!(await this.invitations.close(tx, id, { acceptedAt: new Date() }))) {
        throw invitationInvalid();
      }
      const name = await this.nameOf(tx, open);
      const given =
        method === 'token' ? await this.createToken(tx, open, name) : await this.bindUser(tx, open, user);
      await this.audit.allowed(
        tx,
        { actor: typeof given === 'string' ? `token:${name}` : `user:${given.subject}`, requestId },
        'invitation.accept',
        `invitation/${id}`,
        { name, role, method, invitedBy: createdBy },
      );
      return { access: given, tenant: open.tenant.name, role };
    });
    const token =
      typeof access === 'string'
        ? access
        : (await this.commands.execute(new CreateLogin(access, requestId))).token;
    return { ...accepted, token };
  }

  /** A token may have taken the name since the invitation was created, and its holder cannot choose another. */
  private async nameOf(tx: TenantTx, { invitation: { name, method } }: OpenInvitation): Promise<string> {
    const isTaken = method === 'token' && (await this.tokens.find(tx, name)) !== undefined;
    return isTaken ? freeTokenName(name, await this.invitations.takenTokenNames(tx, new Date())) : name;
  }

  private async createToken(tx: TenantTx, { invitation }: OpenInvitation, name: string): Promise<string> {
    const { role, clusters, accessSeconds, createdBy } = invitation;
    const token = newApiToken();
    const { id } = await this.tokens.create(tx, {
      name,
      role,
      hash: hashToken(token),
      expiresAt: endAfter(accessSeconds, new Date()),
      ...(clusters && { clusters }),
      createdBy,
      personal: true,
    });
    await this.quotas.admit(tx, 'tokens');
    await this.outbox.append(tx, { kind: 'Token', objectId: id, change: 'created' });
    return token;
  }

  private async bindUser(
    tx: TenantTx,
    { invitation, tenant }: OpenInvitation,
    user: Identified | undefined,
  ): Promise<Granted> {
    if (user?.issuer.realm !== (tenant.kind === 'platform' ? 'platform' : 'tenants')) {
      const whose = tenant.kind === 'platform' ? 'platform operators' : 'tenants';
      throw new DomainError(
        'refused',
        'INVITATION_NEEDS_LOGIN',
        `this invitation needs a sign-in at an identity provider for ${whose}`,
      );
    }
    const {
      issuer: { name: issuer },
      subject: name,
      address,
      groups,
      expiresAt,
    } = user;
    const { role, clusters, accessSeconds, createdBy } = invitation;
    const subject = subjectOf(issuer, name);
    const binding = await this.bindings.create(tx, {
      issuer,
      group: personalGroup(name),
      personal: true,
      subject,
      address: address ?? null,
      role,
      clusters,
      expiresAt: endAfter(accessSeconds, new Date()),
      createdBy,
      createdAt: new Date(),
    });
    return {
      id: newId(),
      tenantId: tenant.id,
      bindingIds: [binding.id],
      groups,
      subject,
      address: address ?? null,
      expiresAt,
    };
  }
}
