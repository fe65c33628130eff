/** All ports derive from QUORATE_PORT, so one variable moves the whole installation. */
import net from 'node:net';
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

export function readPorts(): Ports {
  const text = process.env.QUORATE_PORT || '8080';
  const base = Number(text);
  if (!Number.isInteger(base) || base < 1 || base > 65_529) {
    throw new StartError(`QUORATE_PORT must be a port number from 1 to 65529, not ${JSON.stringify(text)}`);
  }
  return {
    http: base,
    providers: base + 1,
    kube: base + 2,
    simulator: base + 3,
    discovery: base + 4,
    postgres: base + 5,
    talos: base + 6,
    dialer: base + 7,
    clusters: base + 199 <= 65_535 ? `${base + 100}-${base + 199}` : `${base - 100}-${base - 1}`,
  };
}

/** Returns the error code if this process cannot listen on the address. */
export function listenError(port: number, host: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = net.createServer();
    server.once('error', (error) => resolve(errorCode(error)));
    server.listen(port, host, () => server.close(() => resolve(undefined)));
  });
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
