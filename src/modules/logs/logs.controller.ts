import { Controller, Req } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { FastifyRequest } from 'fastify';
import { type Call, Checked, type ResponseOf, Route } from '../../platform/http/route';
import { auditSenderOf } from './audit-uploads';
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
    const eventList = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0);
    await this.commands.execute(new ReceiveAudit(auditSenderOf(request), eventList));
    return {};
  }
}
