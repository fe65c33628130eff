/** What talosctl sends, byte for byte, with nothing known of the server but a talosconfig. */
import {
  type ChannelCredentials,
  Client,
  Metadata,
  status,
  type ClientOptions,
  type ClientReadableStream,
  type ServiceError,
} from '@grpc/grpc-js';
import { parse } from 'yaml';
import { createTls } from '../../src/platform/network/grpc-tls';

interface Context {
  readonly endpoints: readonly string[];
  readonly ca: string;
  readonly crt: string;
  readonly key: string;
  readonly cluster: string;
}

export type Sent = Readonly<Record<string, string | readonly string[]>>;

const same = (bytes: Buffer): Buffer => bytes;
const PATIENCE_MS = 20_000;

export function contextOf(talosconfig: string): Context {
  const { context, contexts } = parse(talosconfig) as { context: string; contexts: Record<string, Context> };
  return contexts[context] as Context;
}

const pem = (text: string): Buffer => Buffer.from(text, 'base64');

export class TalosconfigClient {
  private readonly client: Client;

  constructor(
    talosconfig: string,
    private readonly always: Sent = {},
    channel: (context: Context) => ChannelCredentials = ({ ca, crt, key }) =>
      createTls(pem(ca), pem(key), pem(crt)),
    options: ClientOptions = {},
  ) {
    const context = contextOf(talosconfig);
    this.client = new Client(context.endpoints[0] ?? '', channel(context), options);
  }

  /** With `auth.basic`, as talosctl sends it, and no certificate. */
  static withToken(talosconfig: string, token: string, cluster: string): TalosconfigClient {
    const authorization = `Basic ${Buffer.from(`token:${token}`).toString('base64')}`;
    return new TalosconfigClient(talosconfig, { authorization, context: cluster }, ({ ca }) =>
      createTls(pem(ca)),
    );
  }

  call(
    method: string,
    sent: Sent = {},
    request = Buffer.alloc(0),
    patienceMs = PATIENCE_MS,
  ): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const options = { deadline: Date.now() + patienceMs };
      this.client.makeUnaryRequest(
        method,
        same,
        same,
        request,
        this.metadata(sent),
        options,
        (error, answer) => (error === null ? resolve(answer ?? Buffer.alloc(0)) : reject(error)),
      );
    });
  }

  /** `PERMISSION_DENIED: words` */
  async refusal(method: string, sent: Sent = {}, patienceMs = PATIENCE_MS): Promise<string> {
    return this.call(method, sent, Buffer.alloc(0), patienceMs).then(() => 'OK', describe);
  }

  stream(method: string, sent: Sent = {}): ClientReadableStream<Buffer> {
    return this.client.makeServerStreamRequest(method, same, same, Buffer.alloc(0), this.metadata(sent));
  }

  upload(method: string, sent: Sent, parts: readonly Buffer[]): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const call = this.client.makeClientStreamRequest(
        method,
        same,
        same,
        this.metadata(sent),
        (error, answer) => (error === null ? resolve(answer ?? Buffer.alloc(0)) : reject(error)),
      );
      parts.forEach((part) => call.write(part));
      call.end();
    });
  }

  async chat(method: string, sent: Sent, words: readonly string[]): Promise<string[]> {
    const call = this.client.makeBidiStreamRequest(method, same, same, this.metadata(sent));
    const heard: string[] = [];
    for (const word of words) {
      const answer = new Promise((resolve) => call.once('data', resolve));
      call.write(Buffer.from(word));
      heard.push(String(await answer));
    }
    call.end();
    await new Promise((resolve) => call.on('status', resolve));
    return heard;
  }

  close(): void {
    this.client.close();
  }

  private metadata(sent: Sent): Metadata {
    const metadata = new Metadata();
    for (const [name, values] of Object.entries({ ...this.always, ...sent })) {
      [values].flat().forEach((value) => metadata.add(name, value));
    }
    return metadata;
  }
}

export const describe = (error: ServiceError): string => `${status[error.code]}: ${error.details}`;
