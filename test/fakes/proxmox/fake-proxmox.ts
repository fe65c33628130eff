/** Serves the part of the Proxmox VE API that Quorate uses, over HTTPS with a certificate from its own CA. */
import { randomUUID, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { requiredGrants } from '../../../src/agent/providers/proxmox/privileges';
import type { HttpReply, HttpRequest } from '../../../src/agent/providers/proxmox/proxmox-connection';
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

type Certificate = Readonly<Record<'crt' | 'key' | 'caPem' | 'fingerprint', string>>;

/** All fakes at one address share a certificate. */
const certificates = new Map<string, Promise<Certificate>>();

async function issueCertificate(address: string): Promise<Certificate> {
  const now = new Date();
  const ca = await CertificateAuthority.create({ kind: 'p256', organization: 'Fake Proxmox', now });
  const authority = await CertificateAuthority.load(ca);
  const { crt, key } = await authority.issue({
    commonName: 'pve1',
    ipAddresses: [address],
    usage: 'server',
    now,
    ttlMs: 86_400_000,
  });
  return { crt, key, caPem: ca.crt, fingerprint: new X509Certificate(crt).fingerprint256 };
}

export class FakeProxmox extends FakeCluster {
  readonly token = `quorate@pve!agent=${randomUUID()}`;
  readonly calls: LoggedCall[] = [];
  /** Requests that arrived, with or without the right token. */
  requests = 0;
  /** Runs before a call takes effect. */
  beforeCall: (call: LoggedCall) => Promise<void> | void = () => undefined;
  readonly caPem: string;
  readonly fingerprint: string;
  private readonly urls: readonly string[];
  private readonly sockets = new Set<Socket>();

  private constructor(
    guests: Guests,
    /** The first is served by any online host, like a load balancer's address. Each other belongs to one host. */
    private readonly servers: readonly Server[],
    { crt, key, caPem, fingerprint }: Certificate,
  ) {
    super(guests);
    this.caPem = caPem;
    this.fingerprint = fingerprint;
    this.urls = servers.map((server) => {
      const { address, port } = server.address() as AddressInfo;
      const url = `https://${address}:${port}`;
      let https: Server | undefined;
      server.on('connection', (socket) => {
        this.sockets.add(socket.once('close', () => this.sockets.delete(socket)));
        // A TLS context is expensive, and most tests never connect.
        https ??= createHttpsServer({ cert: crt, key }, (request, response) => {
          this.serve(url, request, response).catch(() => request.socket.destroy());
        });
        https.emit('connection', socket);
      });
      return url;
    });
  }

  /** The token has the documented privileges and no others. */
  static async start(guests: Guests, address = '127.0.0.1', port = 0): Promise<FakeProxmox> {
    const certificate = certificates.get(address) ?? issueCertificate(address);
    certificates.set(address, certificate);
    const servers = [port, 0, 0, 0].map((one) => createServer({ noDelay: true }).listen(one, address));
    await Promise.all(servers.map((server) => once(server, 'listening')));
    const fake = new FakeProxmox(guests, servers, await certificate);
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
    return this.urls[this.hosts.findIndex(({ name }) => name === host) + 1]!;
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
    this.servers.forEach((server) => server.close());
    this.sockets.forEach((socket) => socket.destroy());
  }

  /** Returns nothing if the host closes the connection without an answer. */
  async respond(request: HttpRequest): Promise<HttpReply | undefined> {
    const serving =
      this.hosts[this.urls.indexOf(request.url.origin) - 1] ?? this.hosts.find(({ isOnline }) => isOnline);
    if (serving?.isOnline !== true) {
      return undefined;
    }
    this.requests += 1;
    try {
      const data = await this.answer(serving, request);
      return { statusCode: 200, statusMessage: 'OK', body: JSON.stringify({ data }) };
    } catch (error) {
      // Like Proxmox VE 8, it gives the reason only in the status line.
      const { status = 500, message = '', errors } = error as Partial<ApiError>;
      const body = JSON.stringify({ data: null, errors });
      return status === HANG_UP ? undefined : { statusCode: status, statusMessage: message, body };
    }
  }

  private async serve(origin: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url = '', headers } = request;
    const reply = await this.respond({
      method,
      url: new URL(url, origin),
      headers: { Authorization: headers.authorization ?? '', 'Content-Type': headers['content-type'] ?? '' },
      body: await buffer(request),
    });
    if (reply === undefined) {
      request.socket.destroy();
    } else {
      response.writeHead(reply.statusCode, reply.statusMessage).end(reply.body);
    }
  }

  private async answer(serving: FakeHost, { method, url, headers, body }: HttpRequest): Promise<unknown> {
    if (headers['Authorization'] !== `PVEAPIToken=${this.token}`) {
      throw new ApiError(401, 'Authentication failed');
    }
    const { pathname, searchParams } = url;
    const line = `${method} ${pathname}`;
    const route = ROUTES.find(({ pattern }) => pattern.test(line));
    if (route === undefined) {
      throw new ApiError(501, `${line} is not implemented`);
    }
    const inPath = Object.entries(route.pattern.exec(line)?.groups ?? {});
    const { fields, upload } = readBody(headers['Content-Type'] ?? '', body ?? Buffer.alloc(0));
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
