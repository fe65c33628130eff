/** Serves the part of the Proxmox VE API that Quorate uses, over HTTPS with a certificate from its own CA. */
import { randomUUID, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { requiredGrants } from '../../../src/agent/providers/proxmox/privileges';
import {
  readProxmoxOptions,
  type ProxmoxOptions,
} from '../../../src/agent/providers/proxmox/proxmox-options';
import { Reader } from '../../../src/agent/sdk/agent-settings';
import { CertificateAuthority } from '../../../src/infrastructure/pki/certificate-authority';
import { ApiError, FakeCluster, type FakeHost, type Fields, type Guests } from './cluster';
import { CLUSTER_ROUTES } from './cluster-routes';
import { FIREWALL_ROUTES } from './firewall-routes';
import { HOST_ROUTES } from './host-routes';
import { HANG_UP } from './route';
import { VM_ROUTES } from './vm-routes';

const ROUTES = Object.entries({ ...CLUSTER_ROUTES, ...HOST_ROUTES, ...VM_ROUTES, ...FIREWALL_ROUTES }).map(
  ([name, answer]) => ({
    name,
    answer,
    pattern: new RegExp(`^${name.replace(' ', ' /api2/json').replace(/\{(\w+)\}/g, '(?<$1>[^/]+)')}$`),
  }),
);

export interface LoggedCall {
  /** Such as `GET /nodes/{node}/storage`. */
  readonly route: string;
  readonly given: Fields;
  data?: unknown;
}

export class FakeProxmox extends FakeCluster {
  readonly token = `quorate@pve!agent=${randomUUID()}`;
  readonly calls: LoggedCall[] = [];
  /** Requests that arrived, with or without the right token. */
  requests = 0;
  /** Runs before a call takes effect. */
  beforeCall: (call: LoggedCall) => Promise<void> | void = () => undefined;

  private constructor(
    guests: Guests,
    /** The first is served by any online host, like a load balancer's address. Each other belongs to one host. */
    private readonly servers: readonly Server[],
    readonly caPem: string,
    readonly fingerprint: string,
  ) {
    super(guests);
    servers.forEach((server, n) =>
      server.on('request', (request, response) => {
        const serving = this.hosts[n - 1] ?? this.hosts.find(({ isOnline }) => isOnline);
        if (serving?.isOnline === true) {
          void this.respond(serving, request, response);
        } else {
          request.socket.destroy();
        }
      }),
    );
  }

  /** The token has the documented privileges and no others. */
  static async start(guests: Guests, address = '127.0.0.1', port = 0): Promise<FakeProxmox> {
    const now = new Date();
    const ca = await CertificateAuthority.create({ kind: 'p256', organization: 'Fake Proxmox', now });
    const authority = await CertificateAuthority.load(ca);
    const leaf = {
      commonName: 'pve1',
      ipAddresses: [address],
      usage: 'server',
      now,
      ttlMs: 86_400_000,
    } as const;
    const { crt, key } = await authority.issue(leaf);
    const servers = [port, 0, 0, 0].map((one) => createServer({ cert: crt, key }).listen(one, address));
    await Promise.all(servers.map((server) => once(server, 'listening')));
    const fake = new FakeProxmox(guests, servers, ca.crt, new X509Certificate(crt).fingerprint256);
    for (const { role, path, privileges } of requiredGrants(fake.options())) {
      fake.roles.add(role);
      fake.acl.set(path, privileges);
    }
    return fake;
  }

  get url(): string {
    return this.urlOf();
  }

  urlOf(host?: string): string {
    const server = this.servers[this.hosts.findIndex(({ name }) => name === host) + 1];
    const { address, port } = server?.address() as AddressInfo;
    return `https://${address}:${port}`;
  }

  /** The variables of an agent for this cluster. */
  get settings(): Fields {
    return {
      AGENT_PROVIDER: 'proxmox',
      PROXMOX_URL: this.url,
      PROXMOX_TOKEN: this.token,
      PROXMOX_FINGERPRINT: this.fingerprint,
      PROXMOX_ADDRESSES: '198.51.100.200-198.51.100.209/24',
      PROXMOX_GATEWAY: '198.51.100.1',
    };
  }

  options(changes: Fields = {}): ProxmoxOptions {
    return readProxmoxOptions(new Reader({ ...this.settings, ...changes }), 'https://factory.example');
  }

  async close(): Promise<void> {
    await this.finishTasks();
    this.servers.forEach((server) => server.close().closeAllConnections());
  }

  private async respond(
    serving: FakeHost,
    request: IncomingMessage,
    response: ServerResponse,
  ): Promise<void> {
    this.requests += 1;
    try {
      response.end(JSON.stringify({ data: await this.answer(serving, request) }));
    } catch (error) {
      // Like Proxmox VE 8, it gives the reason only in the status line.
      const { status = 500, message, errors } = error as Partial<ApiError>;
      if (status === HANG_UP) {
        request.socket.destroy();
      } else {
        response.writeHead(status, message).end(JSON.stringify({ data: null, errors }));
      }
    }
  }

  private async answer(serving: FakeHost, request: IncomingMessage): Promise<unknown> {
    const body = await buffer(request);
    if (request.headers.authorization !== `PVEAPIToken=${this.token}`) {
      throw new ApiError(401, 'Authentication failed');
    }
    const { pathname, searchParams } = new URL(request.url ?? '', 'https://fake');
    const line = `${request.method ?? ''} ${pathname}`;
    const route = ROUTES.find(({ pattern }) => pattern.test(line));
    if (route === undefined) {
      throw new ApiError(501, `${line} is not implemented`);
    }
    const inPath = Object.entries(route.pattern.exec(line)?.groups ?? {});
    const { fields, upload } = readBody(request.headers['content-type'] ?? '', body);
    const given = {
      ...Object.fromEntries(inPath.map(([key, value]) => [key, decodeURIComponent(value)])),
      ...Object.fromEntries(searchParams),
      ...fields,
    };
    const call: LoggedCall = { route: route.name, given };
    this.calls.push(call);
    await this.beforeCall(call);
    call.data = route.answer({ cluster: this, serving, given, upload });
    return call.data;
  }
}

function readBody(type: string, body: Buffer): { fields: Fields; upload?: Buffer } {
  const boundary = /^multipart\/form-data; boundary=(.+)$/.exec(type)?.[1];
  if (boundary === undefined) {
    return { fields: Object.fromEntries(new URLSearchParams(body.toString())) };
  }
  // The content type must come before the file.
  const [, first = '', second = ''] = body.toString('latin1').split(`--${boundary}`);
  const [, content] = /name="content"\r\n\r\n(\w+)\r\n$/.exec(first) ?? [];
  const [, filename, file = ''] =
    /name="filename"; filename="([^"]+)".*?\r\n\r\n(.*)\r\n$/s.exec(second) ?? [];
  if (content === undefined || filename === undefined) {
    throw new ApiError(400, 'the upload is malformed');
  }
  return { fields: { content, filename }, upload: Buffer.from(file, 'latin1') };
}
