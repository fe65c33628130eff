import { X509Certificate } from 'node:crypto';
import { isIP, type Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import type { CertificateFault } from '../../../domain/machines/machine-facts';
import { dialMachine, splitEndpoint } from '../../../platform/network/machine-dialer';

export interface TlsInspection {
  /** silent: no TLS response. open: needs no client certificate, as in maintenance mode. closed: requires one. */
  readonly access: 'silent' | 'open' | 'closed';
  /** Whether the given CA issued the server's certificate. */
  readonly isOurs: boolean;
  /** Set if that certificate is ours, but not valid now. */
  readonly certificateFault?: CertificateFault;
  readonly error?: string;
}

/**
 * Identifies a Talos endpoint by a TLS handshake without a client certificate. A TLS 1.3 server refuses only after the
 * handshake, so this waits for its first HTTP/2 bytes.
 */
export function inspectTls(
  endpoint: string,
  ca: string | undefined,
  deadline: number,
): Promise<TlsInspection> {
  const target = splitEndpoint(endpoint);
  return dialMachine(target, deadline - Date.now()).then(
    (tcp) => handshake(tcp, target.host, ca, deadline),
    (error: unknown) => ({ access: 'silent', isOurs: false, error: (error as Error).message }),
  );
}

function handshake(
  tcp: Socket,
  host: string,
  ca: string | undefined,
  deadline: number,
): Promise<TlsInspection> {
  return new Promise((resolve) => {
    let shaken = false;
    let issuer: Issuer = { isOurs: false };
    const socket = connect({
      host,
      socket: tcp,
      ...(isIP(host) === 0 ? { servername: host } : {}),
      ALPNProtocols: ['h2'],
      rejectUnauthorized: false, // only inspects the certificate; no data is sent
      checkServerIdentity: () => undefined,
    });
    const timer = setTimeout(() => finish('silent', 'timed out'), Math.max(0, deadline - Date.now()));
    const finish = (access: TlsInspection['access'], error?: string): void => {
      clearTimeout(timer);
      resolve({
        access,
        ...issuer,
        ...(error === undefined ? {} : { error }),
      });
      destroy(socket);
    };
    socket.once('secureConnect', () => {
      shaken = true;
      issuer = checkIssuer(socket.getPeerX509Certificate(), ca);
    });
    socket.once('data', () => finish('open'));
    socket.once('error', (error: Error) =>
      finish(shaken || isAlert(error) ? 'closed' : 'silent', error.message),
    );
    socket.once('close', () => finish(shaken ? 'closed' : 'silent', 'connection closed'));
  });
}

type Issuer = Pick<TlsInspection, 'isOurs' | 'certificateFault'>;

/** TLS reports only one reason for a refusal, so it cannot tell an expired certificate of ours from that of another CA. */
function checkIssuer(certificate: X509Certificate | undefined, bundle = ''): Issuer {
  const cas = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  if (certificate === undefined || !cas.some((ca) => certificate.verify(new X509Certificate(ca).publicKey))) {
    return { isOurs: false };
  }
  const from = new Date(certificate.validFrom);
  const to = new Date(certificate.validTo);
  if (to.getTime() < Date.now()) {
    return { isOurs: true, certificateFault: { is: 'expired', at: to.toISOString() } };
  }
  return from.getTime() > Date.now()
    ? { isOurs: true, certificateFault: { is: 'early', at: from.toISOString() } }
    : { isOurs: true };
}

/** With TLS 1.2, a refusal arrives as an alert during the handshake. */
const isAlert = (error: NodeJS.ErrnoException): boolean => error.code?.includes('_ALERT_') ?? false;

function destroy(socket: TLSSocket): void {
  socket.removeAllListeners();
  socket.on('error', () => undefined); // ignore late socket errors
  socket.destroy();
}
