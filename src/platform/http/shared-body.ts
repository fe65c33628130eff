/** Response bodies that never change. All clients share one copy, however slowly they read it. */
import type { FastifyReply } from 'fastify';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { acceptsGzip } from './compress';

const shared = new WeakSet<Buffer>();

export function share(content: Buffer): Buffer {
  shared.add(content);
  return content;
}

export const isShared = (content: Buffer): boolean => shared.has(content);

export class SharedBody {
  private compressed: Promise<Buffer> | undefined;

  constructor(
    readonly content: Buffer,
    private readonly type: string,
  ) {
    share(content);
  }

  async sendTo(reply: FastifyReply): Promise<void> {
    void reply.header('content-type', this.type).header('vary', 'accept-encoding');
    if (acceptsGzip(reply.request)) {
      this.compressed ??= promisify(gzip)(this.content).then(share);
      await reply.header('content-encoding', 'gzip').send(await this.compressed);
    } else {
      await reply.send(this.content);
    }
  }
}
