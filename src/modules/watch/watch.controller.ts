import { Controller, Req, Res } from '@nestjs/common';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { Checked, Route, type Call } from '../../platform/http/route';
import { RequestCredentials } from '../access/credential';
import { WatchHub } from './watch-hub';
import { watchChanges } from './watch.schemas';

@Controller()
export class WatchController {
  constructor(
    private readonly hub: WatchHub,
    private readonly credentials: RequestCredentials,
  ) {}

  /** Writes to the raw response, which outlives the handler call. */
  @Route(watchChanges)
  async watch(
    @Checked() call: Call<typeof watchChanges>,
    @Req() request: FastifyRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    if (request.method === 'HEAD') {
      // Reply at once: a HEAD response has no body, so it would send no headers until the watch ends.
      await reply.header('content-type', watchChanges.contentType).send();
      return;
    }
    const resume = request.headers['last-event-id'];
    const watch = await this.hub.admit({
      ...call,
      kinds: call.query.kinds,
      begin: call.query.begin,
      sinceSeconds: call.query.sinceSeconds,
      credential: this.credentials.read(request),
      lastEventId: typeof resume === 'string' && resume !== '' ? resume : undefined,
    });
    reply.hijack();
    reply.raw.writeHead(200, {
      'content-type': 'text/event-stream',
      'cache-control': 'no-store',
      'x-accel-buffering': 'no',
      'x-request-id': call.requestId,
    });
    // Write at once to flush the headers, so that the client knows it is connected.
    reply.raw.write('retry: 1000\n\n');
    await watch(reply.raw);
  }
}
