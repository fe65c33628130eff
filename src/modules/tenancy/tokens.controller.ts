import { Controller, Res } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { FastifyReply } from 'fastify';
import { makerOf } from '../../domain/access/admit-token';
import { PageTokens } from '../../platform/http/paging';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { answerRemoval, type RemovalAnswer } from './access-entry.schemas';
import { CreateToken } from './create-token.command';
import { GetToken } from './get-token.query';
import { invocationOf } from '../../platform/http/invocation-of';
import { ListTokens } from './list-tokens.query';
import { ReissueToken } from './reissue-token.command';
import { RevokeToken } from './revoke-token.command';
import { RotateToken } from './rotate-token.command';
import {
  createToken,
  deleteToken,
  getToken,
  listTokens,
  presentCaller,
  presentToken,
  reissueToken,
  rotateToken,
  updateToken,
  whoAmI,
} from './tokens.schemas';
import { UpdateToken } from './update-token.command';

@Controller()
export class TokensController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
    private readonly pages: PageTokens,
  ) {}

  @Route(whoAmI)
  whoAmI(@Checked() call: Call<typeof whoAmI>): ResponseOf<typeof whoAmI> {
    return presentCaller(call.principal);
  }

  @Route(listTokens)
  async list(@Checked() call: Call<typeof listTokens>): Promise<ResponseOf<typeof listTokens>> {
    const paging = this.pages.open([call.tenant.id, 'tokens'], call.query);
    const page = await this.queries.execute(new ListTokens(call.tenant.id, paging.request));
    return paging.answer(page, presentToken);
  }

  @Route(getToken)
  async get(@Checked() call: Call<typeof getToken>): Promise<ResponseOf<typeof getToken>> {
    return presentToken(await this.queries.execute(new GetToken(call.tenant.id, call.params.name)));
  }

  @Route(createToken)
  async create(@Checked() call: Call<typeof createToken>): Promise<ResponseOf<typeof createToken>> {
    const created = await this.commands.execute(
      new CreateToken(invocationOf(call), makerOf(call.principal, call.tenant), call.body),
    );
    return { ...presentToken(created.row), token: created.token };
  }

  @Route(rotateToken)
  async rotate(@Checked() call: Call<typeof rotateToken>): Promise<ResponseOf<typeof rotateToken>> {
    const { keepFormerSeconds } = call.body;
    const command = new RotateToken(invocationOf(call), call.params.name, keepFormerSeconds);
    const rotated = await this.commands.execute(command);
    return { ...presentToken(rotated.row), token: rotated.token };
  }

  @Route(reissueToken)
  async reissue(@Checked() call: Call<typeof reissueToken>): Promise<ResponseOf<typeof reissueToken>> {
    const request = { ...call.body, name: call.params.name };
    const command = new ReissueToken(invocationOf(call), makerOf(call.principal, call.tenant), request);
    const { row, token } = await this.commands.execute(command);
    return { ...presentToken(row), token };
  }

  @Route(updateToken)
  async update(@Checked() call: Call<typeof updateToken>): Promise<ResponseOf<typeof updateToken>> {
    const maker = makerOf(call.principal, call.tenant);
    const command = new UpdateToken(invocationOf(call), maker, call.params.name, call.body);
    return presentToken(await this.commands.execute(command));
  }

  @Route(deleteToken)
  async delete(
    @Checked() call: Call<typeof deleteToken>,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<RemovalAnswer> {
    const command = new RevokeToken(invocationOf(call), call.params.name, call.query.keepAdmin === 'true');
    return answerRemoval(reply, await this.commands.execute(command));
  }
}
