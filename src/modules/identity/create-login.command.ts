import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { lockAccess } from '../../database/access-lock';
import { suspensionOf } from '../../domain/access/check-tenant-state';
import { chooseGrant, endOfLogin } from '../../domain/access/choose-binding';
import { DomainError } from '../../domain/shared/errors';
import { hashToken, newApiToken } from '../../platform/api-token';
import type { Invocation } from '../../platform/http/invocation';
import { AuditLog } from '../../database/audit-log';
import { Outbox } from '../../database/outbox';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { TenantRepository } from '../access/tenant.repository';
import { TokenRepository, type TokenRow } from '../tenancy/token.repository';
import { loggingFailure } from './log-failed-login';
import { loginName } from './login-name';
import { LoginRepository } from './login.repository';
import { RoleBindingRepository } from './role-binding.repository';
import type { Granted } from './sign-in';

/** The login lifetime. Logging in again refreshes the user's group memberships. */
const LOGIN_MS = 12 * 3_600_000;

export type LoginGrant = Omit<Granted, 'expiresAt'>;

/** The terms of a job's login, which its earlier request may already have created. */
export interface JobLogin {
  readonly token: string;
  readonly expiresAt: Date;
  /** The claims that identify the job's run. */
  readonly run: Readonly<Record<string, string>>;
}

/** Creates the token of a user's or a job's login, or renews a job's. */
export class CreateLogin extends Command<{ readonly row: TokenRow; readonly token: string }> {
  constructor(
    readonly granted: LoginGrant,
    readonly requestId: string,
    readonly job?: JobLogin,
  ) {
    super();
  }
}

@CommandHandler(CreateLogin)
export class CreateLoginHandler implements ICommandHandler<CreateLogin> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly tokens: TokenRepository,
    private readonly logins: LoginRepository,
    private readonly bindings: RoleBindingRepository,
    private readonly tenants: TenantRepository,
    private readonly outbox: Outbox,
    private readonly audit: AuditLog,
  ) {}

  execute(command: CreateLogin): Promise<{ row: TokenRow; token: string }> {
    return loggingFailure(() => this.create(command));
  }

  private async create({ granted, requestId, job }: CreateLogin): Promise<{ row: TokenRow; token: string }> {
    const { id, subject } = granted;
    const bindingIds = [...granted.bindingIds];
    const token = job?.token ?? newApiToken();
    const row = await this.work.run(granted.tenantId, async (tx) => {
      await lockAccess(tx);
      const earlier = job && (await this.earlierLogin(tx, token));
      const suspended = suspensionOf(await this.tenants.own(tx));
      if (suspended !== undefined) {
        throw suspended;
      }
      const bindings = await this.bindings.inForce(tx, bindingIds);
      const grant = chooseGrant(bindings, granted.cluster);
      if (grant === undefined || bindings.length < bindingIds.length) {
        throw new DomainError('unauthenticated', 'LOGIN_FAILED', 'your roles changed during the login');
      }
      const { role, clusters, preview = false } = grant;
      const expiresAt = endOfLogin(grant, job?.expiresAt ?? new Date(Date.now() + LOGIN_MS));
      const by = { actor: `user:${subject}`, requestId };
      if (earlier !== undefined) {
        return this.renew(tx, earlier, expiresAt, by);
      }
      const created = await this.tokens.create(tx, {
        id,
        name: loginName(id),
        role,
        hash: hashToken(token),
        expiresAt,
        subject,
        address: granted.address ?? null,
        bindingIds,
        preview,
        isLimited: granted.cluster !== undefined,
        groups: [...granted.groups],
        ...(clusters && { clusters }),
      });
      await this.outbox.append(tx, { kind: 'Token', objectId: id, change: 'created' });
      const object = `token/${created.name}`;
      const detail = {
        role,
        ...(typeof granted.address === 'string' && { address: granted.address }),
        groups: bindings.map(({ issuer, group }) => `${issuer}:${group}`),
        ...(clusters && { clusters: clusters.map(({ name }) => name) }),
        ...(preview && { preview }),
        ...(job && { job: job.run }),
      };
      await this.audit.allowed(tx, by, 'login', object, detail);
      return created;
    });
    return { row, token };
  }

  /** The login keeps its ID and its secret, and so whatever it has opened. A repeated request changes nothing. */
  private async renew(
    tx: TenantTx,
    login: TokenRow,
    expiresAt: Date,
    by: Pick<Invocation, 'actor' | 'requestId'>,
  ): Promise<TokenRow> {
    if (expiresAt.getTime() <= Number(login.expiresAt)) {
      return login;
    }
    await this.logins.extend(tx, login.id, expiresAt);
    await this.outbox.append(tx, { kind: 'Token', objectId: login.id, change: 'updated' });
    await this.audit.allowed(tx, by, 'login.renew', `token/${login.name}`, {
      expiresAt: expiresAt.toISOString(),
    });
    return { ...login, expiresAt };
  }

  /** A login that has ended does not come back. Throws JOB_TOKEN_USED. */
  private async earlierLogin(tx: TenantTx, token: string): Promise<TokenRow | undefined> {
    const row = await this.tokens.findByHash(tx, hashToken(token));
    if (row !== undefined && (row.revokedAt !== null || Number(row.expiresAt) <= Date.now())) {
      throw new DomainError('unauthenticated', 'JOB_TOKEN_USED', "the job's login has ended");
    }
    return row;
  }
}
