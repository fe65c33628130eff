/**
 * Serves a cluster's access name: ends TLS, checks the kubeconfig's grant, and joins the connection to one that has the
 * user's identity. It parses no HTTP.
 */
import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { LRUCache } from 'lru-cache';
import { accessNameOf } from '../../domain/access/access-name';
import type { CertificateAndKey } from '../../domain/machine-config/secrets/secrets-bundle';
import { MINUTE_MS } from '../../domain/shared/units';
import type { AccessCa } from './access-ca';
import type { AccessChecks } from './access-checks';
import { ClientCertificates } from './client-certificates';
import { ClientHandshakes } from './client-handshakes';
import { forwardRecords } from './forward-records';
import { joinSockets } from './join-sockets';
import { readFirstProtocol } from './read-server-name';
import { UpstreamHandshakes } from './upstream-handshakes';

const CLUSTERS = 10_000;
const PROTOCOL_MS = 10 * MINUTE_MS;

export interface AccessConnection {
  readonly client: Socket;
  readonly hello: Buffer;
  readonly endpointHost: string;
  /** An open connection to one of the cluster's API servers. */
  readonly machine: Socket;
  readonly dialAnother: () => Promise<Socket | undefined>;
  /** The time that the client has for its handshake. */
  readonly handshakeMs: number;
}

/** Only the client's connection counts against the limits, so none to a machine may outlast it. */
function closeWith(client: Socket, machine: Socket): void {
  if (client.destroyed) {
    machine.destroy();
  } else {
    client.once('close', () => machine.destroy());
  }
}

export class AccessSplicer {
  private readonly clients: ClientHandshakes;
  private readonly certificates: ClientCertificates;
  private readonly upstreams = new UpstreamHandshakes();
  /** By endpoint host. The client's protocol is chosen first, and an API server may have HTTP/2 turned off. */
  private readonly hasHttp2 = new LRUCache<string, boolean>({ max: CLUSTERS, ttl: PROTOCOL_MS });
  private readonly warned = new LRUCache<string, true>({ max: CLUSTERS, ttl: MINUTE_MS });
  private untrusted: CertificateAndKey | undefined;

  constructor(
    private readonly ca: AccessCa,
    private readonly checks: AccessChecks,
    private readonly warn: (message: string) => void,
  ) {
    this.clients = new ClientHandshakes(ca);
    this.certificates = new ClientCertificates(ca);
  }

  /** Never fails. A connection that cannot be served is closed. */
  async splice(connection: AccessConnection): Promise<void> {
    const { client, machine, endpointHost } = connection;
    closeWith(client, machine);
    try {
      await this.join(connection);
    } catch (error) {
      if (!client.destroyed && !this.warned.has(endpointHost)) {
        this.warned.set(endpointHost, true);
        this.warn(`Cannot pass a kubeconfig's connection on to ${endpointHost}: ${String(error)}`);
      }
      client.destroy();
    }
  }

  private async join(connection: AccessConnection): Promise<void> {
    const { client, endpointHost, machine } = connection;
    const secured = await this.accept(connection);
    if (secured === undefined) {
      return;
    }
    const certificate = await this.certificateFor(secured, connection);
    const trustedCas = await this.trustedCas(endpointHost);
    if (client.destroyed) {
      return;
    }
    const protocol = secured.alpnProtocol === 'h2' ? 'h2' : 'http/1.1';
    const request = {
      endpointHost,
      trustedCas,
      certificate,
      protocols: [...new Set([protocol, 'http/1.1'])],
    };
    const upstream = await this.upstreams.connect(machine, request);
    if (protocol === 'h2' && upstream.alpnProtocol !== 'h2') {
      this.hasHttp2.set(endpointHost, false);
      throw new Error('its API server has stopped serving HTTP/2');
    }
    joinSockets(secured, upstream, forwardRecords);
  }

  private async accept(connection: AccessConnection): Promise<TLSSocket | undefined> {
    const { client, hello, endpointHost, handshakeMs } = connection;
    const hasHttp2 =
      readFirstProtocol(hello) === 'h2' &&
      (this.hasHttp2.get(endpointHost) ?? (await this.probe(connection)));
    const timer = setTimeout(() => client.destroy(), handshakeMs);
    return this.clients
      .accept(client, hello, { name: accessNameOf(endpointHost), hasHttp2 })
      .finally(() => clearTimeout(timer));
  }

  /** Asks an API server whether it serves HTTP/2. */
  private async probe({ client, endpointHost, dialAnother }: AccessConnection): Promise<boolean> {
    await this.checks.refresh({ endpointHost });
    const trustedCas = await this.trustedCas(endpointHost);
    const machine = await dialAnother();
    if (machine === undefined) {
      throw new Error('no API server accepts connections');
    }
    closeWith(client, machine);
    const request = { endpointHost, trustedCas, certificate: undefined, protocols: ['h2', 'http/1.1'] };
    const upstream = await this.upstreams.connect(machine, request);
    const hasHttp2 = upstream.alpnProtocol === 'h2';
    upstream.destroySoon();
    this.hasHttp2.set(endpointHost, hasHttp2);
    return hasHttp2;
  }

  /** The certificate that the API server gets. A client without one gets none, and may send a bearer token. */
  private async certificateFor(
    secured: TLSSocket,
    { client, endpointHost }: AccessConnection,
  ): Promise<CertificateAndKey | undefined> {
    const certificate = secured.getPeerX509Certificate();
    const claim = certificate && (await this.certificates.read(certificate));
    await this.checks.refresh({ endpointHost, claim });
    if (certificate === undefined || client.destroyed) {
      return undefined;
    }
    return claim !== undefined && this.checks.admit(client, endpointHost, claim)
      ? claim.upstream
      : this.untrustedCertificate();
  }

  /** With no certificate, an API server that allows anonymous requests would answer 403, and no plugin would renew. */
  private async untrustedCertificate(): Promise<CertificateAndKey> {
    if (this.untrusted === undefined) {
      const { certificatePem, keyPem } = await this.ca.issueServerCertificate('refused.invalid');
      this.untrusted = { crt: certificatePem, key: keyPem };
    }
    return this.untrusted;
  }

  private async trustedCas(endpointHost: string): Promise<string> {
    const trustedCas = await this.checks.trustedCas(endpointHost);
    if (trustedCas === undefined) {
      throw new Error("the cluster's CA could not be read");
    }
    return trustedCas;
  }
}
