/** TLS connections to Proxmox. A connection is verified before any request, and so the token, is written to it. */
import { readFileSync } from 'node:fs';
import type { ClientRequestArgs, IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { isIP, isIPv6 } from 'node:net';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { ProviderError } from '../../sdk/infra-provider';
import { messageOf } from '../../sdk/provider-connection';
import type { ProxmoxAccess } from './proxmox-options';

const CONNECT_MS = 5_000;
/** Idle connections are closed before Proxmox closes them. */
const IDLE_MS = 2_000;
const MAX_CONNECTIONS = 8;

export const hostOf = (url: string): string => new URL(url).hostname.replace(/^\[|\]$/g, '');

/** A host refused the connection or was not trusted. Nothing was sent, so another host may get the call. */
export class ConnectError extends Error {}

export interface HttpRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer | undefined;
}

export interface HttpReply {
  readonly statusCode: number;
  readonly statusMessage: string;
  readonly body: string;
}

export class ProxmoxConnections extends Agent {
  /** The name of the host behind each URL that has answered. */
  readonly hostNames = new Map<string, string>();
  private readonly ca: Buffer | undefined;
  private order: readonly string[];

  constructor(private readonly access: ProxmoxAccess) {
    super({ keepAlive: true, timeout: IDLE_MS });
    this.order = access.urls;
    this.maxFreeSockets = MAX_CONNECTIONS;
    try {
      this.ca = access.caFile === '' ? undefined : readFileSync(access.caFile);
    } catch (error) {
      throw new ProviderError('INVALID_CONFIG', `cannot read PROXMOX_CA_FILE: ${messageOf(error)}`);
    }
  }

  /** The host that failed most recently comes last. */
  get urls(): readonly string[] {
    return this.order;
  }

  demote(url: string): void {
    this.order = [...this.order.filter((other) => other !== url), url];
  }

  async exchange({ method, url, headers, body }: HttpRequest, signal: AbortSignal): Promise<HttpReply> {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(url, { method, headers, signal, agent: this }, resolve).on('error', reject).end(body);
    });
    const { statusCode = 0, statusMessage = '' } = response;
    return { statusCode, statusMessage, body: await text(response) };
  }

  override createConnection(
    { host, port }: ClientRequestArgs,
    done: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    const url = `https://${isIPv6(host ?? '') ? `[${host ?? ''}]` : (host ?? '')}:${port ?? 443}`;
    this.connectTo(url).then(
      (socket) => done(null, socket),
      (error: unknown) => (done as (error: Error) => void)(new ConnectError(`${url}: ${messageOf(error)}`)),
    );
    return undefined;
  }

  private async connectTo(url: string): Promise<TLSSocket> {
    const { fingerprints } = this.access;
    const socket = await handshake(url, { ca: this.ca });
    const { fingerprint256 } = socket.getPeerCertificate();
    if (fingerprints.length > 0 ? fingerprints.includes(fingerprint256) : socket.authorized) {
      return socket;
    }
    socket.destroy();
    throw new Error(
      fingerprints.length > 0
        ? `its certificate has the fingerprint ${fingerprint256}, which is not in PROXMOX_FINGERPRINT`
        : `its certificate is not trusted (${String(socket.authorizationError)}); set PROXMOX_FINGERPRINT or PROXMOX_CA_FILE`,
    );
  }
}

/** Sends nothing. `isPublic` means that a public CA vouches for the host. */
export async function readCertificate(url: string): Promise<{ fingerprint: string; isPublic: boolean }> {
  const socket = await handshake(url, {}).catch((error: unknown) => {
    throw new ProviderError('DEPENDENCY', `cannot reach Proxmox at ${url}: ${messageOf(error)}`);
  });
  const certificate = {
    fingerprint: socket.getPeerCertificate().fingerprint256,
    isPublic: socket.authorized,
  };
  socket.destroy();
  return certificate;
}

/** Connects without judging the certificate. The caller must check `authorized` or the fingerprint. */
function handshake(url: string, options: ConnectionOptions): Promise<TLSSocket> {
  const host = hostOf(url);
  return new Promise((resolve, reject) => {
    const socket = connect({
      ...options,
      host,
      port: Number(new URL(url).port || 443),
      ...(isIP(host) === 0 && { servername: host }),
      rejectUnauthorized: false,
    });
    const timer = setTimeout(() => socket.destroy(new Error('the connection timed out')), CONNECT_MS);
    socket.on('error', reject).once('close', () => clearTimeout(timer));
    socket.once('secureConnect', () => {
      clearTimeout(timer);
      resolve(socket.setNoDelay());
    });
  });
}
