/** All ports derive from QUORATE_PORT, so one variable moves the whole installation. */
import { describeBlockedPort, isBlockedPort } from '../domain/shared/blocked-ports';
import { probePort } from '../platform/plumbing/sockets';
import { errorCode, StartError } from './messages';

/** PostgreSQL is not checked: it falls back to a free port. */
const CHECKED_LISTENERS = [
  ['http', 'HTTP'],
  ['providers', 'provider API'],
  ['kube', 'Kubernetes gateway'],
  ['simulator', 'simulator'],
  ['discovery', 'discovery'],
  ['talos', 'Talos API proxy'],
] as const;

type Listener = (typeof CHECKED_LISTENERS)[number][0] | 'postgres' | 'dialer';

export interface Ports extends Readonly<Record<Listener, number>> {
  /** A port range with one port per cluster, each opened on demand. */
  readonly clusters: string;
}

export function readPorts(env: NodeJS.ProcessEnv): Ports {
  const text = env.QUORATE_PORT || '8080';
  const base = Number(text);
  if (!Number.isInteger(base) || base < 1 || base > 65_529) {
    throw new StartError(`QUORATE_PORT must be a port number from 1 to 65529, not ${JSON.stringify(text)}`);
  }
  if (isBlockedPort(base)) {
    throw new StartError(describeBlockedPort('QUORATE_PORT', base));
  }
  return {
    http: base,
    providers: base + 1,
    kube: base + 2,
    simulator: simulatorPort(base),
    discovery: base + 4,
    postgres: base + 5,
    talos: base + 6,
    dialer: base + 7,
    clusters: base + 199 <= 65_535 ? `${base + 100}-${base + 199}` : `${base - 100}-${base - 1}`,
  };
}

/** Only the simulator and the HTTP port are called with `fetch`. If its port is blocked, the simulator takes a later one. */
function simulatorPort(base: number): number {
  let port = base + 3;
  while (isBlockedPort(port)) {
    port = Math.max(port + 1, base + 8);
  }
  return port;
}

/** Returns the error code if this process cannot listen on the address. */
export function listenError(port: number, host: string): Promise<string | undefined> {
  return probePort(port, host).then(() => undefined, errorCode);
}

export async function checkPorts(ports: Ports, host: string): Promise<void> {
  for (const [listener, label] of CHECKED_LISTENERS) {
    const port = ports[listener];
    const code = await listenError(port, host);
    if (code === 'EADDRINUSE') {
      throw new StartError(`port ${port} (${label}) is in use; set QUORATE_PORT to another base port`);
    }
    if (code !== undefined) {
      throw new StartError(`cannot listen on port ${port} (${code}); set QUORATE_PORT to another base port`);
    }
  }
}
