/** A forward proxy on loopback that remembers its CONNECT requests. Whatever they name, it connects to that port on loopback. */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';

/** Has characters that a URL must escape. */
export const PROXY_PASSWORD = 'p@ss/w0rd';
const AUTHORIZATION = `Basic ${Buffer.from(`quorate:${PROXY_PASSWORD}`).toString('base64')}`;

export class ForwardProxy {
  /** Each request's HOST:PORT. */
  readonly targets: string[] = [];
  /** The status for a target; undefined makes the request hang. */
  statusFor = (_target: string): number | undefined => 200;
  private readonly sockets = new Set<Socket>();
  private readonly server = createServer().on('connect', (request, socket) =>
    this.tunnel(request, socket as Socket),
  );

  static async start(): Promise<ForwardProxy> {
    const proxy = new ForwardProxy();
    await once(proxy.server.listen(0, '127.0.0.1'), 'listening');
    return proxy;
  }

  get url(): string {
    const { port } = this.server.address() as AddressInfo;
    return `http://quorate:${encodeURIComponent(PROXY_PASSWORD)}@127.0.0.1:${port}`;
  }

  async stop(): Promise<void> {
    this.sockets.forEach((socket) => socket.destroy());
    await new Promise((resolve) => this.server.close(resolve));
  }

  private tunnel({ url: target = '', headers }: IncomingMessage, client: Socket): void {
    this.targets.push(target);
    this.sockets.add(client.on('error', () => undefined));
    const status = headers['proxy-authorization'] === AUTHORIZATION ? this.statusFor(target) : 407;
    if (status === 200) {
      const upstream = connect(Number(target.split(':').at(-1)), '127.0.0.1', () => {
        client.write('HTTP/1.1 200 Connection established\r\n\r\n');
        client.pipe(upstream).pipe(client);
      });
      this.sockets.add(upstream.on('error', () => client.destroy()));
    } else if (status !== undefined) {
      client.end(`HTTP/1.1 ${status} Refused\r\ncontent-length: 2\r\n\r\nno`);
    }
  }
}
