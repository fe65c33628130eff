import type { Socket } from 'node:net';
import { z } from 'zod';

const MAX_LINE = 16 * 1024;
/** With reads of up to 64 KiB, this pause limits a connection to 128 KiB a second. */
const PAUSE_MS = 500;
/** A real log line exceeds 64 bytes, so a 64 KiB read has fewer lines than this. */
const MAX_LINES_PER_READ = 1024;

const Entry = z.object({ msg: z.string(), 'talos-time': z.string().default('') });

export function readKernelLog(socket: Socket, onLine: (line: string) => void): void {
  let rest = '';
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    try {
      for (const line of lines.slice(-MAX_LINES_PER_READ)) {
        if (line.length > MAX_LINE) {
          throw new Error('the line is too long');
        }
        const entry = Entry.parse(JSON.parse(line));
        onLine(`${entry['talos-time']} ${entry.msg}`);
      }
    } catch {
      socket.destroy();
    }
    if (rest.length > MAX_LINE) {
      socket.destroy();
    }
    socket.pause();
    setTimeout(() => socket.resume(), (PAUSE_MS * chunk.length) / 65_536).unref();
  });
}
