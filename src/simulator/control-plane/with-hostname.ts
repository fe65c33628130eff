/** A controller manager or scheduler puts its hostname into its lease, so it needs that of its simulated machine. */
import { execFile } from 'node:child_process';
import { programEnvironment } from '../../platform/config/program-environment';

const SET_HOSTNAME = ['/bin/sh', '-c', 'hostname "$0" && exec "$@"'];
/** Root needs no user namespace, and some hosts allow none. */
const UNSHARE = ['unshare', '--uts', ...(process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'])];

const inNamespace = (hostname: string, command: readonly string[]): string[] => [
  ...UNSHARE,
  ...SET_HOSTNAME,
  hostname,
  ...command,
];

/** Where the host allows no UTS namespace, the command keeps the host's name, and its lease names no machine. */
export function withHostname(hostname: string, command: readonly string[]): Promise<readonly string[]> {
  const [program = '', ...args] = inNamespace(hostname, ['true']);
  return new Promise((resolve) => {
    execFile(program, args, { env: programEnvironment() }, (error) =>
      resolve(error === null ? inNamespace(hostname, command) : command),
    );
  });
}
