/** A controller manager or scheduler puts its hostname into its lease, so it needs that of its simulated machine. */
import { SupervisedProcess } from '../../platform/supervised-process';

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
export async function withHostname(hostname: string, command: readonly string[]): Promise<readonly string[]> {
  const exitCode = await new SupervisedProcess(inNamespace(hostname, ['true']), () => undefined).exited;
  return exitCode === 0 ? inNamespace(hostname, command) : command;
}
