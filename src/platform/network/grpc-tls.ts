/**
 * TLS for gRPC clients whose target may be an IP address. grpc-js sends the target's host as the server name, which RFC 6066
 * forbids for an address, and Node has deprecated. A made-up name would not do, because a proxy selects its certificate by it.
 */
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import {
  ChannelCredentials,
  experimental,
  type CallCredentials,
  type ChannelOptions,
  type VerifyOptions,
} from '@grpc/grpc-js';

type Pem = Buffer | null;

/** Like `credentials.createSsl`, but sends no server name to an IP address. The certificate must still have that address. */
export const createTls = (
  ca: Pem = null,
  key: Pem = null,
  certificate: Pem = null,
  verify: VerifyOptions = {},
): ChannelCredentials =>
  new TlsCredentials(verify, (options) => ChannelCredentials.createSsl(ca, key, certificate, options));

class TlsCredentials extends ChannelCredentials {
  /** Created at once, so that an invalid key throws to the caller. */
  private readonly forNames: ChannelCredentials;

  constructor(
    private readonly verify: VerifyOptions,
    private readonly createSsl: (verify: VerifyOptions) => ChannelCredentials,
  ) {
    super();
    this.forNames = createSsl(verify);
  }

  _isSecure(): boolean {
    return true;
  }

  _equals(other: ChannelCredentials): boolean {
    return other === this;
  }

  _createSecureConnector(
    target: experimental.GrpcUri,
    options: ChannelOptions,
    callCredentials?: CallCredentials,
  ): experimental.SecureConnector {
    // Through an HTTP proxy, `target` is the proxy, and this option has the server.
    const { 'grpc.http_connect_target': proxied, ...direct } = options;
    const address = proxied?.replace(/^dns:\/*/, '') ?? target.path;
    const host = experimental.splitHostPort(address)?.host ?? '';
    if (isIP(host) === 0) {
      return this.forNames._createSecureConnector(target, options, callCredentials);
    }
    const check = this.verify.checkServerIdentity ?? checkServerIdentity;
    const forAddress = this.createSsl({
      ...this.verify,
      checkServerIdentity: (_, certificate) => check(host, certificate),
    });
    return forAddress._createSecureConnector({ scheme: 'dns', path: '' }, direct, callCredentials);
  }
}
