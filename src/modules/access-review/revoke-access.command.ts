import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs';
import { TenantUnitOfWork } from '../../database/tenant-unit-of-work';
import { admitKept, type RevocationTerms } from '../../domain/access/plan-revocation';
import { resolvePerson, type Mention, type Person } from '../../domain/access/resolve-person';
import { DomainError } from '../../domain/shared/errors';
import { MentionRepository, type MentionSource } from './mention.repository';
import { invocationIn, type Reviewer } from './reviewer';
import { TenantRevocations, type TenantRevocation } from './tenant-revocations';

export interface RevocationRequest extends RevocationTerms {
  readonly person: string;
  readonly dryRun: boolean;
}

export interface Revocation {
  readonly person: Person;
  readonly tenants: readonly TenantRevocation[];
}

/** Each tenant has its own transaction. After a failure, repeating the command ends the rest. */
export class RevokeAccess extends Command<Revocation> {
  constructor(
    readonly reviewer: Reviewer,
    readonly request: RevocationRequest,
  ) {
    super();
  }
}

@CommandHandler(RevokeAccess)
export class RevokeAccessHandler implements ICommandHandler<RevokeAccess> {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly mentions: MentionRepository,
    private readonly revocations: TenantRevocations,
  ) {}

  async execute({ reviewer, request }: RevokeAccess): Promise<Revocation> {
    const person = await this.find(reviewer, request.person);
    const tenantIds = new Set(person.mentions.map(({ tenantId }) => tenantId));
    const invocations = [...tenantIds].map((id) => invocationIn(reviewer, id));
    const previews: TenantRevocation[] = [];
    for (const invocation of request.dryRun || request.keep.length > 0 ? invocations : []) {
      previews.push(await this.revocations.preview(invocation, person, request));
    }
    admitKept(
      request.keep,
      previews.flatMap(({ items }) => items),
    );
    if (request.dryRun) {
      return { person, tenants: previews };
    }
    const tenants: TenantRevocation[] = [];
    for (const invocation of invocations) {
      tenants.push(await this.revocations.revoke(invocation, person, request));
    }
    return { person, tenants };
  }

  private async find({ tenantId }: Reviewer, text: string): Promise<Person> {
    const read = (source: MentionSource): Promise<Mention[]> =>
      tenantId === undefined
        ? this.mentions.inAllTenants(source)
        : this.work.run(tenantId, (tx) => this.mentions.inTenant(tx, source));
    const person = resolvePerson(text, await read('records')) ?? resolvePerson(text, await read('revoked'));
    if (person === undefined) {
      throw new DomainError('not-found', 'PERSON_NOT_FOUND', `there is no person or token ${text}`);
    }
    return person;
  }
}
