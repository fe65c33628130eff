/** A webhook receiver on loopback that remembers its requests. */
import { once } from 'node:events';
import { createServer, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface ReceivedRequest {
  readonly path: string;
  readonly headers: Record<string, string>;
  readonly body: string;
  readonly response: ServerResponse;
}

export class WebhookReceiver {
  readonly requests: ReceivedRequest[] = [];
  /** Set it to a function that does nothing, to make requests hang. */
  respond = (response: ServerResponse): unknown => response.writeHead(204).end();

  private constructor(private readonly server: Server) {}

  static async start(host = '127.0.0.1'): Promise<WebhookReceiver> {
    const server = createServer().listen(0, host);
    const receiver = new WebhookReceiver(server);
    server.on('request', ({ url: path = '', headers }, response) => {
      void text(response.req).then((body) => {
        receiver.requests.push({ path, headers: headers as Record<string, string>, body, response });
        receiver.respond(response);
      });
    });
    await once(server, 'listening');
    return receiver;
  }

  get url(): string {
    const { address, port } = this.server.address() as AddressInfo;
    return `http://${address}:${port}/`;
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
  }
}
