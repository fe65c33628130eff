import { Controller, Req, Res } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { makerOf } from '../../domain/access/admit-token';
import { HttpResponse } from '../../platform/http/http-response';
import { parsePart } from '../../platform/http/parse-part';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { invocationOf } from '../../platform/http/invocation-of';
import { answerRemoval, type RemovalAnswer } from '../tenancy/access-entry.schemas';
import { CreateLogin, type JobLogin, type LoginGrant } from './create-login.command';
import { EndLogin } from './end-login.command';
import { IdentityProviders } from '../access/identity-providers';
import { WorkloadIssuers } from '../access/workload-issuers';
import {
  beginDeviceLogin,
  beginLogin,
  createJobLogin,
  createRoleBinding,
  deleteRoleBinding,
  endLogin,
  finishDeviceLogin,
  finishLogin,
  getRoleBinding,
  listIssuers,
  listRoleBindings,
  presentBinding,
  redeemLogin,
  updateRoleBinding,
} from './identity.schemas';
import type { Member } from './member';
import { CreateRoleBinding, DeleteRoleBinding, UpdateRoleBinding } from './role-bindings.command';
import { GetRoleBinding, ListRoleBindings } from './role-bindings.query';
import { SignIn } from './sign-in';
import { WorkloadSignIn } from './workload-sign-in';

const to = (url: URL): HttpResponse<undefined> =>
  new HttpResponse(undefined, { status: 302, headers: { location: url.href } });

@Controller()
export class IdentityController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly signIn: SignIn,
    private readonly providers: IdentityProviders,
    private readonly workloads: WorkloadIssuers,
    private readonly workloadSignIn: WorkloadSignIn,
  ) {}

  @Route(listIssuers)
  issuers(): ResponseOf<typeof listIssuers> {
    return {
      items: this.providers.issuers.map(({ name, realm }) => ({ name, realm })),
      workloads: this.workloads.issuers.map(({ name, realm }) => ({ name, realm })),
    };
  }

  @Route(beginLogin)
  async begin(@Req() request: FastifyRequest): Promise<HttpResponse<undefined>> {
    const query = parsePart('query', beginLogin.query, request.query);
    return to(await this.signIn.begin(query as z.output<typeof beginLogin.query>));
  }

  @Route(finishLogin)
  async finish(@Req() request: FastifyRequest): Promise<HttpResponse<undefined>> {
    parsePart('query', finishLogin.query, request.query);
    return to(await this.signIn.finish(new URL(request.url, 'http://localhost').searchParams));
  }

  @Route(redeemLogin)
  async redeem(@Req() request: FastifyRequest): Promise<ResponseOf<typeof redeemLogin>> {
    const body = parsePart('body', redeemLogin.body, request.body ?? {}) as z.output<typeof redeemLogin.body>;
    const granted = await this.signIn.redeem(body.code, body.verifier);
    return this.logIn(granted, request.id);
  }

  @Route(createJobLogin)
  async logInJob(@Req() request: FastifyRequest): Promise<ResponseOf<typeof createJobLogin>> {
    const body = parsePart('body', createJobLogin.body, request.body ?? {});
    const { grant, login } = await this.workloadSignIn.exchange(body as z.output<typeof createJobLogin.body>);
    return this.logIn(grant, request.id, login);
  }

  @Route(endLogin)
  async logOut(@Checked() call: Call<typeof endLogin>): Promise<ResponseOf<typeof endLogin>> {
    return { ended: await this.commands.execute(new EndLogin(invocationOf(call), call.principal.tokenId)) };
  }

  @Route(beginDeviceLogin)
  async beginDevice(@Req() request: FastifyRequest): Promise<ResponseOf<typeof beginDeviceLogin>> {
    const input = parsePart('body', beginDeviceLogin.body, request.body ?? {});
    return this.signIn.beginDevice(input as z.output<typeof beginDeviceLogin.body>);
  }

  @Route(finishDeviceLogin)
  async finishDevice(@Req() request: FastifyRequest): Promise<ResponseOf<typeof finishDeviceLogin>> {
    const body = parsePart('body', finishDeviceLogin.body, request.body ?? {});
    const granted = await this.signIn.finishDevice((body as z.output<typeof finishDeviceLogin.body>).code);
    return typeof granted === 'string'
      ? { login: null, slowDown: granted === 'slow-down' }
      : { login: await this.logIn(granted, request.id), slowDown: false };
  }

  @Route(listRoleBindings)
  async list(@Checked() call: Call<typeof listRoleBindings>): Promise<ResponseOf<typeof listRoleBindings>> {
    const rows = await this.queries.execute(new ListRoleBindings(call.tenant.id));
    return { items: rows.map((row) => this.present(row)) };
  }

  @Route(getRoleBinding)
  async get(@Checked() call: Call<typeof getRoleBinding>): Promise<ResponseOf<typeof getRoleBinding>> {
    return this.present(await this.queries.execute(new GetRoleBinding(call.tenant.id, call.params.binding)));
  }

  @Route(createRoleBinding)
  async create(
    @Checked() call: Call<typeof createRoleBinding>,
  ): Promise<ResponseOf<typeof createRoleBinding>> {
    const command = new CreateRoleBinding(invocationOf(call), call.principal.isPlatform, call.body);
    return this.present(await this.commands.execute(command));
  }

  @Route(updateRoleBinding)
  async update(
    @Checked() call: Call<typeof updateRoleBinding>,
  ): Promise<ResponseOf<typeof updateRoleBinding>> {
    const maker = makerOf(call.principal, call.tenant);
    const command = new UpdateRoleBinding(invocationOf(call), maker, call.params.binding, call.body);
    return this.present(await this.commands.execute(command));
  }

  @Route(deleteRoleBinding)
  async delete(
    @Checked() call: Call<typeof deleteRoleBinding>,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<RemovalAnswer> {
    const command = new DeleteRoleBinding(
      invocationOf(call),
      call.params.binding,
      call.query.keepAdmin === 'true',
    );
    return answerRemoval(reply, await this.commands.execute(command));
  }

  private present(member: Member): ResponseOf<typeof getRoleBinding> {
    return presentBinding(member, this.providers.issuers);
  }

  private async logIn(
    granted: LoginGrant,
    requestId: string,
    job?: JobLogin,
  ): Promise<ResponseOf<typeof redeemLogin>> {
    const { row, token } = await this.commands.execute(new CreateLogin(granted, requestId, job));
    const clusters = row.clusters?.map(({ name }) => name) ?? null;
    const expiresAt = row.expiresAt?.toISOString() ?? '';
    return { token, subject: granted.subject, role: row.role, clusters, expiresAt };
  }
}
