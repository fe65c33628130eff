/** TLS connections to Proxmox. A connection is verified before any request, and so the token, is written to it. */
import { readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { ProviderError } from '../../sdk/infra-provider';
import { messageOf } from '../../sdk/provider-connection';
import type { ProxmoxAccess } from './proxmox-options';

const CONNECT_MS = 5_000;
/** Idle connections are closed before Proxmox closes them. */
const IDLE_MS = 2_000;
const MAX_CONNECTIONS = 8;

export const hostOf = (url: string): string => new URL(url).hostname.replace(/^\[|\]$/g, '');

export class ProxmoxConnections extends Agent {
  private readonly ca: Buffer | undefined;
  /** The host that last accepted a connection comes first. */
  private urls: readonly string[];

  constructor(private readonly access: ProxmoxAccess) {
    super({ keepAlive: true, timeout: IDLE_MS });
    this.urls = access.urls;
    this.maxFreeSockets = MAX_CONNECTIONS;
    try {
      this.ca = access.caFile === '' ? undefined : readFileSync(access.caFile);
    } catch (error) {
      throw new ProviderError('INVALID_CONFIG', `cannot read PROXMOX_CA_FILE: ${messageOf(error)}`);
    }
  }

  override createConnection(_: unknown, done: (error: Error | null, socket: Duplex) => void): undefined {
    this.connectToAny().then((socket) => done(null, socket), done as (error: unknown) => void);
    return undefined;
  }

  private async connectToAny(): Promise<TLSSocket> {
    const failures: string[] = [];
    for (const url of this.urls) {
      try {
        const socket = await this.connectTo(url);
        this.urls = [url, ...this.urls.filter((other) => other !== url)];
        return socket;
      } catch (error) {
        failures.push(`${url}: ${messageOf(error)}`);
      }
    }
    throw new Error(failures.join('; '));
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
