import { Controller, Req } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { FastifyRequest } from 'fastify';
import { DomainError } from '../../domain/shared/errors';
import { parsePart } from '../../platform/http/parse-part';
import { type Call, Checked, type ResponseOf, Route } from '../../platform/http/route';
import { ReceiveAudit } from './commands/receive-audit.command';
import { readClusterLogs, receiveKubernetesAudit } from './logs.schemas';
import { ReadClusterLogs } from './queries/read-logs.query';

@Controller()
export class LogsController {
  constructor(
    private readonly queries: QueryBus,
    private readonly commands: CommandBus,
  ) {}

  @Route(readClusterLogs)
  read(@Checked() call: Call<typeof readClusterLogs>): Promise<ResponseOf<typeof readClusterLogs>> {
    return this.queries.execute(new ReadClusterLogs(call));
  }

  /** The events are stored compressed, so they may hold text that other request bodies may not. */
  @Route(receiveKubernetesAudit)
  async receive(@Req() request: FastifyRequest): Promise<ResponseOf<typeof receiveKubernetesAudit>> {
    const { clusterId } = parsePart('params', receiveKubernetesAudit.params, request.params) as {
      clusterId: string;
    };
    const { data } = receiveKubernetesAudit.body.safeParse(request.body);
    if (data === undefined) {
      throw new DomainError('invalid', 'BODY_MALFORMED', 'the body is not an EventList');
    }
    const sender = { clusterId, authorization: request.headers.authorization ?? '', address: request.ip };
    await this.commands.execute(new ReceiveAudit(sender, data.items));
    return {};
  }
}
