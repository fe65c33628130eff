import type { OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import { statusTrailers } from './grpc-wire';

const GRPC = { ':status': 200, 'content-type': 'application/grpc' } as const;

/** The response to one call. Headers and status are sent once; later attempts to end it are ignored. */
export class GrpcResponse {
  private readonly ended = new AbortController();
  private trailers: OutgoingHttpHeaders | undefined;

  constructor(readonly stream: ServerHttp2Stream) {
    stream.on('wantTrailers', () => stream.sendTrailers(this.trailers ?? {}));
    // Stream errors are handled by the close event.
    stream.on('error', () => undefined);
    stream.on('close', () => this.ended.abort());
    // An aborted stream accepts no response, but closes only after it is drained.
    stream.on('aborted', () => this.leave());
  }

  /** Aborted when the response has ended or the client has left. */
  get over(): AbortSignal {
    return this.ended.signal;
  }

  begin(headers: OutgoingHttpHeaders = GRPC): void {
    if (!this.over.aborted && !this.stream.headersSent) {
      this.stream.respond(headers, { waitForTrailers: true });
    }
  }

  /** Resolves when the client can accept more data. */
  async write(bytes: Buffer): Promise<void> {
    this.begin();
    const { stream } = this;
    if (this.over.aborted || stream.write(bytes)) {
      return;
    }
    await new Promise<void>((resolve) => {
      const go = (): void => {
        stream.off('drain', go).off('close', go);
        resolve();
      };
      stream.once('drain', go).once('close', go);
    });
  }

  end(trailers: OutgoingHttpHeaders): void {
    if (this.over.aborted) {
      return;
    }
    this.trailers = trailers;
    if (this.stream.headersSent) {
      this.stream.end();
    } else {
      this.stream.respond({ ...GRPC, ...trailers }, { endStream: true });
    }
    this.leave();
  }

  fail(code: number, details: string): void {
    this.end(statusTrailers(code, details));
  }

  private leave(): void {
    this.ended.abort();
    // Discard any remaining client data.
    this.stream.unpipe();
    this.stream.resume();
  }
}
