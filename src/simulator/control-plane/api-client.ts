/** A client for one Kubernetes component on loopback. */
import type { IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import type { NodeConfig } from '../config/node-config';
import type { KubeObject } from '../kubernetes/kube-object';
import type { KeyPairPem } from '../pki/certificates';
import { issueClientCertificate } from '../pki/kubernetes-certificates';
import { keyPairOf, trustedCas } from './render-component';

const TIMEOUT_MS = 15_000;

export class ApiClient {
  private constructor(
    readonly port: number,
    private readonly agent: https.Agent,
  ) {}

  /** Without `identity`, the client is Talos's own administrator, which only a control plane's config can sign. */
  static async create(config: NodeConfig, port: number, identity?: KeyPairPem): Promise<ApiClient> {
    const { certPem: cert, keyPem: key } =
      identity ??
      (await issueClientCertificate(keyPairOf(config.cluster.ca), 'talos:admin', 'system:masters'));
    return new ApiClient(port, new https.Agent({ keepAlive: true, ca: trustedCas(config), cert, key }));
  }

  /** Returns undefined on 404, and throws on other failures. PATCH is a strategic merge patch. */
  async call<T = KubeObject>(method: string, path: string, body?: object): Promise<T | undefined> {
    const response = await this.send(method, path, body);
    const content = await text(response);
    const { statusCode = 500 } = response;
    if (statusCode === 404) {
      return undefined;
    }
    if (statusCode >= 300) {
      // The body is left out because it can quote the values of a Secret.
      throw new Error(`${method} ${path}: HTTP ${statusCode} ${response.statusMessage ?? ''}`);
    }
    return JSON.parse(content) as T;
  }

  probe(path: string): Promise<boolean> {
    return this.send('GET', path).then(
      (response) => response.resume().statusCode === 200,
      () => false,
    );
  }

  close(): void {
    this.agent.destroy();
  }

  private send(method: string, path: string, body?: object): Promise<IncomingMessage> {
    const data = body === undefined ? '' : JSON.stringify(body);
    const headers = {
      // The API server derives the field manager from the user agent.
      'user-agent': 'talos',
      'content-type': method === 'PATCH' ? 'application/strategic-merge-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(data),
    };
    const { port, agent } = this;
    return new Promise((resolve, reject) => {
      const request = https.request(
        { host: '127.0.0.1', port, agent, method, path, headers, timeout: TIMEOUT_MS },
        resolve,
      );
      request.on('timeout', () => request.destroy(new Error(`${method} ${path}: timed out`)));
      request.on('error', reject).end(data);
    });
  }
}
