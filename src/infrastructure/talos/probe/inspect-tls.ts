import { isIP, type Socket } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { dialMachine, splitEndpoint } from '../../../platform/network/machine-dialer';

export interface TlsInspection {
  /** silent: no TLS response. open: needs no client certificate, as in maintenance mode. closed: requires one. */
  readonly access: 'silent' | 'open' | 'closed';
  /** Whether the given CA issued the server's certificate. */
  readonly isOurs: boolean;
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
    const socket = connect({
      host,
      socket: tcp,
      ...(ca === undefined ? {} : { ca }),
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
        isOurs: shaken && ca !== undefined && socket.authorized,
        ...(error === undefined ? {} : { error }),
      });
      destroy(socket);
    };
    socket.once('secureConnect', () => (shaken = true));
    socket.once('data', () => finish('open'));
    socket.once('error', (error: Error) =>
      finish(shaken || isAlert(error) ? 'closed' : 'silent', error.message),
    );
    socket.once('close', () => finish(shaken ? 'closed' : 'silent', 'connection closed'));
  });
}

/** With TLS 1.2, a refusal arrives as an alert during the handshake. */
const isAlert = (error: NodeJS.ErrnoException): boolean => error.code?.includes('_ALERT_') ?? false;

function destroy(socket: TLSSocket): void {
  socket.removeAllListeners();
  socket.on('error', () => undefined); // ignore late socket errors
  socket.destroy();
}
