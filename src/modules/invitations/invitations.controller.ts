import { Controller, Req } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { makerOf } from '../../domain/access/admit-token';
import { timeOf } from '../../platform/http/names';
import { PageTokens } from '../../platform/http/paging';
import { parsePart } from '../../platform/http/parse-part';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { SignIn } from '../identity/sign-in';
import { invocationOf } from '../../platform/http/invocation-of';
import { AcceptInvitation } from './accept-invitation.command';
import { CreateInvitation, RevokeInvitation } from './invitations.command';
import { InspectInvitation, ListInvitations } from './invitations.query';
import {
  acceptInvitation,
  createInvitation,
  inspectInvitation,
  listInvitations,
  presentCreatedInvitation,
  presentInvitation,
  presentLimits,
  revokeInvitation,
} from './invitations.schemas';

@Controller()
export class InvitationsController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
    private readonly signIn: SignIn,
  ) {}

  @Route(listInvitations)
  async list(@Checked() call: Call<typeof listInvitations>): Promise<ResponseOf<typeof listInvitations>> {
    const { principal, tenant, query } = call;
    const paging = this.pages.open([tenant.id, 'invitations'], query);
    const page = await this.queries.execute(
      new ListInvitations(tenant.id, makerOf(principal, tenant), paging.request),
    );
    return paging.answer(page, presentInvitation);
  }

  @Route(createInvitation)
  async create(@Checked() call: Call<typeof createInvitation>): Promise<ResponseOf<typeof createInvitation>> {
    const { principal, tenant, body } = call;
    const command = new CreateInvitation(invocationOf(call), makerOf(principal, tenant), principal, body);
    return presentCreatedInvitation(await this.commands.execute(command));
  }

  @Route(revokeInvitation)
  async revoke(@Checked() call: Call<typeof revokeInvitation>): Promise<void> {
    const { principal, tenant, params } = call;
    await this.commands.execute(
      new RevokeInvitation(invocationOf(call), makerOf(principal, tenant), params.invitation),
    );
  }

  @Route(inspectInvitation)
  async inspect(@Req() request: FastifyRequest): Promise<ResponseOf<typeof inspectInvitation>> {
    const { code } = parsePart('body', inspectInvitation.body, request.body ?? {}) as z.output<
      typeof inspectInvitation.body
    >;
    const { tenant, invitation } = await this.queries.execute(new InspectInvitation(code));
    const { name, role, method, expiresAt } = invitation;
    return {
      tenant: tenant.name,
      displayName: tenant.displayName,
      name,
      role,
      ...presentLimits(invitation),
      method,
      expiresAt: timeOf(expiresAt),
    };
  }

  @Route(acceptInvitation)
  async accept(@Req() request: FastifyRequest): Promise<ResponseOf<typeof acceptInvitation>> {
    const { code, login } = parsePart('body', acceptInvitation.body, request.body ?? {}) as z.output<
      typeof acceptInvitation.body
    >;
    const user = login && (await this.signIn.identify(login.code, login.verifier));
    return this.commands.execute(new AcceptInvitation(code, user, request.id));
  }
}
