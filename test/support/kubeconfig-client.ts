/** Calls a Kubernetes API with a kubeconfig of ours, as kubectl would. */
import { Agent, request } from 'node:https';
import { parse } from 'yaml';

interface Kubeconfig {
  readonly clusters: readonly {
    cluster: { server: string; 'certificate-authority-data': string; 'tls-server-name'?: string };
  }[];
  readonly users: readonly { user: { 'client-certificate-data': string; 'client-key-data': string } }[];
}

/** An API server that is starting, stopping or overloaded answers in plain text. */
function parseBody(text: string): unknown {
  try {
    return text === '' ? {} : JSON.parse(text);
  } catch {
    return text;
  }
}

export class KubeconfigClient {
  readonly agent: Agent;
  private readonly server: string;

  constructor(kubeconfig: string) {
    const { clusters, users } = parse(kubeconfig) as Kubeconfig;
    const cluster = clusters[0]?.cluster;
    const user = users[0]?.user;
    if (cluster === undefined || user === undefined) {
      throw new Error('the kubeconfig names no cluster or no user');
    }
    this.server = cluster.server;
    const name = cluster['tls-server-name'];
    this.agent = new Agent({
      // No keep-alive, because machines disappear with their connections.
      keepAlive: false,
      ca: Buffer.from(cluster['certificate-authority-data'], 'base64'),
      cert: Buffer.from(user['client-certificate-data'], 'base64'),
      key: Buffer.from(user['client-key-data'], 'base64'),
      ...(name !== undefined && { servername: name }),
    });
  }

  /** @returns undefined on timeout. */
  call(method: string, path: string, body?: unknown): Promise<{ status: number; body: unknown } | undefined> {
    const text = body === undefined ? undefined : JSON.stringify(body);
    return new Promise((answer) => {
      const sent = request(
        new URL(path, this.server),
        { method, agent: this.agent, timeout: 5_000, headers: { 'content-type': 'application/json' } },
        (response) => {
          const parts: Buffer[] = [];
          response.on('data', (part: Buffer) => parts.push(part));
          response.on('error', () => answer(undefined));
          response.on('end', () => {
            const received = Buffer.concat(parts).toString();
            answer({ status: response.statusCode ?? 0, body: parseBody(received) });
          });
        },
      );
      sent.on('timeout', () => sent.destroy());
      sent.on('error', () => answer(undefined));
      sent.end(text);
    });
  }
}
