import { Controller } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import { makerOf } from '../../domain/access/admit-token';
import { chooseMethod } from '../../domain/access/invitation';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { hasIssuer, IdentityProviders } from '../access/identity-providers';
import { CreateInvitation } from '../invitations/invitations.command';
import { presentCreatedInvitation } from '../invitations/invitations.schemas';
import { CreateTenant } from './create-tenant.command';
import { invocationOf } from '../../platform/http/invocation-of';
import { listPermissions, presentPermissions } from './permissions.schemas';
import { ChangeTenant, type TenantChange } from './tenant-lifecycle.command';
import { GetTenant, ListTenants } from './tenants.query';
import {
  createTenant,
  deleteTenant,
  getTenant,
  listTenants,
  presentTenant,
  visibleTenant,
  resumeTenant,
  setExportPolicy,
  suspendTenant,
  updateTenant,
} from './tenants.schemas';

@Controller()
export class TenantsController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
    private readonly identity: IdentityProviders,
  ) {}

  @Route(listTenants)
  async list(@Checked() call: Call<typeof listTenants>): Promise<ResponseOf<typeof listTenants>> {
    const input = { deleted: call.query.deleted === 'true', labelSelector: call.query.labelSelector };
    const paging = this.pages.open(
      [
        call.principal.tenantId,
        input.deleted ? 'deleted-tenants' : 'tenants',
        ...(input.labelSelector ?? []),
      ],
      call.query,
    );
    const page = await this.queries.execute(new ListTenants(call.principal, paging.request, input));
    return paging.answer(page, (tenant) => presentTenant(visibleTenant(tenant, call.principal)));
  }

  @Route(createTenant)
  async create(@Checked() call: Call<typeof createTenant>): Promise<ResponseOf<typeof createTenant>> {
    const { name, displayName = name, labels, quota, members = [], firstAdmin } = call.body;
    // Refuse a method that cannot work before the tenant exists.
    const method = chooseMethod(firstAdmin.method, hasIssuer(this.identity, 'tenants'));
    const invocation = invocationOf(call);
    const { id } = await this.commands.execute(
      new CreateTenant(invocation, { name, displayName, labels, quota }, members),
    );
    const invited = members.some(({ role }) => role === 'admin')
      ? null
      : await this.commands.execute(
          new CreateInvitation(invocationOf({ ...call, tenant: { id } }), 'visitor', call.principal, {
            ...firstAdmin,
            method,
            role: 'admin',
          }),
        );
    return {
      ...presentTenant(await this.queries.execute(new GetTenant(name))),
      invitation: invited && presentCreatedInvitation(invited),
    };
  }

  @Route(updateTenant)
  update(@Checked() call: Call<typeof updateTenant>): Promise<ResponseOf<typeof getTenant>> {
    return this.change(call, { verb: 'update', ...call.body });
  }

  @Route(suspendTenant)
  suspend(@Checked() call: Call<typeof suspendTenant>): Promise<ResponseOf<typeof getTenant>> {
    return this.change(call, { verb: 'suspend', reason: call.body.reason });
  }

  @Route(resumeTenant)
  resume(@Checked() call: Call<typeof resumeTenant>): Promise<ResponseOf<typeof getTenant>> {
    return this.change(call, { verb: 'resume' });
  }

  @Route(setExportPolicy)
  configure(@Checked() call: Call<typeof setExportPolicy>): Promise<ResponseOf<typeof getTenant>> {
    return this.change(call, { verb: 'configure', ...call.body });
  }

  @Route(deleteTenant)
  async delete(@Checked() call: Call<typeof deleteTenant>): Promise<void> {
    await this.change(call, { verb: 'delete' });
  }

  private async change(
    call: Pick<Call<typeof getTenant>, 'principal' | 'tenant' | 'requestId'>,
    change: TenantChange,
  ): Promise<ResponseOf<typeof getTenant>> {
    await this.commands.execute(new ChangeTenant(invocationOf(call), call.principal.tenantId, change));
    return presentTenant(await this.queries.execute(new GetTenant(call.tenant.name)));
  }

  @Route(getTenant)
  async get(@Checked() call: Call<typeof getTenant>): Promise<ResponseOf<typeof getTenant>> {
    const withAdmin = makerOf(call.principal, call.tenant) === 'visitor';
    return presentTenant(
      visibleTenant(await this.queries.execute(new GetTenant(call.tenant.name, withAdmin)), call.principal),
    );
  }

  @Route(listPermissions)
  permissions(
    @Checked() { principal, tenant }: Call<typeof listPermissions>,
  ): ResponseOf<typeof listPermissions> {
    return presentPermissions(principal, tenant);
  }
}
