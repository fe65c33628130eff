// Minimal clients. fetch and grpc-js cost more CPU per call than the baseline servers, which would flatter every ratio.
import http2 from 'node:http2';
import net from 'node:net';

const TIMEOUT_MS = 120_000;

/**
 * One keep-alive connection that discards response bodies.
 * @type {(port: number, token: string) => { get: (path: string) => Promise<void>, close: () => void }}
 */
export function connectHttp(port, token) {
  const socket = net.connect({ host: '127.0.0.1', port, noDelay: true, timeout: TIMEOUT_MS });
  let pending;
  let remaining = 0;
  socket.on('data', (chunk) => {
    if (remaining === 0) {
      const head = chunk.toString('latin1', 0, chunk.indexOf('\r\n\r\n') + 4);
      if (!head.startsWith('HTTP/1.1 200')) return socket.destroy(new Error(`Unexpected response: ${chunk}`));
      remaining = head.length + Number(/content-length: (\d+)/i.exec(head)[1]);
    }
    remaining -= chunk.length;
    if (remaining === 0) pending.resolve();
  });
  socket.on('timeout', () => socket.destroy());
  socket.on('error', (error) => pending?.reject(error));
  socket.on('close', () => pending?.reject(new Error('The connection closed before the response.')));
  const get = (path) =>
    new Promise((resolve, reject) => {
      pending = { resolve, reject };
      socket.write(
        `GET ${path} HTTP/1.1\r\nhost: 127.0.0.1\r\nauthorization: Bearer ${token}\r\n\r\n`,
        (error) => error && reject(error),
      );
    });
  return { get, close: () => socket.destroy() };
}

/**
 * One TLS connection for unary gRPC calls.
 * @type {(port: number, secureContext: import('node:tls').SecureContext) => { call: (method: object, request: object) => Promise<any>, close: () => void }}
 */
export function connectGrpc(port, secureContext) {
  const session = http2.connect(`https://127.0.0.1:${port}`, { secureContext, servername: 'localhost' });
  session.on('error', () => undefined); // Each open call fails with the same error.
  session.setTimeout(TIMEOUT_MS, () => session.destroy());
  const call = ({ path, requestSerialize, responseDeserialize }, request) =>
    new Promise((resolve, reject) => {
      const message = Buffer.concat([Buffer.alloc(5), requestSerialize(request)]);
      message.writeUInt32BE(message.length - 5, 1);
      const chunks = [];
      let status = {};
      session
        .request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' })
        .on('response', (headers) => (status = headers))
        .on('trailers', (trailers) => (status = trailers))
        .on('data', (chunk) => chunks.push(chunk))
        .on('error', reject)
        .on('close', () =>
          status['grpc-status'] === '0'
            ? resolve(responseDeserialize(Buffer.concat(chunks).subarray(5)))
            : reject(new Error(`${path}: ${decodeURI(status['grpc-message'] ?? 'connection closed')}`)),
        )
        .end(message);
    });
  return { call, close: () => session.destroy() };
}
