import { Controller, Req, Res } from '@nestjs/common';
import { CommandBus, QueryBus } from '@nestjs/cqrs';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { onResponseClosed } from '../../platform/http/client-gone';
import { Checked, Route, type Call, type ResponseOf } from '../../platform/http/route';
import { auditSenderOf } from './audit-uploads';
import { readClusterLogs, receiveKubernetesAudit } from './logs.schemas';
import { ReadClusterLogs } from './read-logs.query';
import { ReceiveAudit } from './receive-audit.command';

@Controller()
export class LogsController {
  constructor(
    private readonly queries: QueryBus,
    private readonly commands: CommandBus,
  ) {}

  @Route(readClusterLogs)
  read(
    @Checked() call: Call<typeof readClusterLogs>,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<ResponseOf<typeof readClusterLogs>> {
    const gone = new AbortController();
    onResponseClosed(reply, () => gone.abort());
    return this.queries.execute(new ReadClusterLogs(call, gone.signal));
  }

  /** The events are stored compressed, so they may hold text that other request bodies may not. */
  @Route(receiveKubernetesAudit)
  async receive(@Req() request: FastifyRequest): Promise<ResponseOf<typeof receiveKubernetesAudit>> {
    const eventList = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0);
    await this.commands.execute(new ReceiveAudit(auditSenderOf(request), eventList));
    return {};
  }
}
