import type { Socket } from 'node:net';
import { SOCKET_BUFFER_BYTES } from '../../platform/network/machine-dialer';

/**
 * Like `pipe`, for TLS sockets. They deliver each 16 KB record by itself, and a server's socket buffers no more than
 * that, so a pipe would make a system call for each. This writes all that arrive in one turn of the event loop at once.
 */
export function forwardRecords(from: Socket, to: Socket): void {
  from.on('data', (record: Buffer) => {
    if (!to.writable) {
      return;
    }
    if (to.writableCorked === 0) {
      to.cork();
      setImmediate(() => to.uncork());
    }
    if (!to.write(record) && to.writableLength >= SOCKET_BUFFER_BYTES) {
      from.pause();
    }
  });
  to.on('drain', () => from.resume());
  if (from.readableEnded) {
    to.end();
  } else {
    from.once('end', () => to.end());
  }
}
