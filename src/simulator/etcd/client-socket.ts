/**
 * Real etcd serves its clients on a Unix socket in a private directory, which neither a web page nor another user can
 * reach. The directory is a temporary one, because a socket's path is limited to about 100 bytes.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';

let directory: string | undefined;

/** etcd 3.4 takes only a name in its working directory, in the form of a host and a port. */
export const socketName = (clientPort: number): string => `localhost:${clientPort}`;

export function socketDirectory(): string {
  if (directory === undefined) {
    const made = mkdtempSync(path.join(os.tmpdir(), 'quorate-etcd-'));
    process.once('exit', () => rmSync(made, { recursive: true, force: true }));
    directory = made;
  }
  return directory;
}

export const clientSocket = (clientPort: number): string =>
  path.join(socketDirectory(), socketName(clientPort));

/** The value of `--etcd-servers`. */
export const socketUrl = (clientPort: number): string => `unix://${clientSocket(clientPort)}`;
