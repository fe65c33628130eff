import { openSync, closeSync, rmSync } from 'node:fs';
import path from 'node:path';
import { SupervisedProcess } from '../../platform/supervised-process';
import { clientSocket, socketDirectory } from './client-socket';
import type { EtcdSeat } from './etcd-engine';
import { clientUrl, peerUrl } from './etcd-engine';

/** `listenPort` is set if a proxy has the peer port. */
type ListeningSeat = EtcdSeat & { readonly listenPort?: number | undefined };

export function startEtcd(
  binary: string,
  seat: ListeningSeat,
  initialCluster: string | undefined,
  joins: boolean,
): SupervisedProcess {
  // A killed etcd leaves its socket behind, and the next one would fail to listen on it.
  rmSync(clientSocket(seat.clientPort), { force: true });
  const log = openSync(path.join(path.dirname(seat.dataDir), 'etcd.log'), 'a', 0o600);
  try {
    const program = binary.includes(path.sep) ? path.resolve(binary) : binary;
    return new SupervisedProcess(
      [program, ...etcdArgs(seat, initialCluster, joins)],
      log,
      {},
      socketDirectory(),
    );
  } finally {
    closeSync(log);
  }
}

function etcdArgs(seat: ListeningSeat, initialCluster: string | undefined, joins: boolean): string[] {
  const pairs: Record<string, string> = {
    name: seat.name,
    'data-dir': path.resolve(seat.dataDir),
    'listen-client-urls': clientUrl(seat),
    'advertise-client-urls': clientUrl(seat),
    'listen-peer-urls': peerUrl({ ...seat, peerPort: seat.listenPort ?? seat.peerPort }),
    'initial-advertise-peer-urls': peerUrl(seat),
    'log-level': 'warn',
    'quota-backend-bytes': String(seat.quotaBytes ?? 0),
    // Many members share one loaded machine: slower heartbeats avoid needless elections.
    'heartbeat-interval': '250',
    'election-timeout': '2500',
  };
  if (initialCluster !== undefined) {
    pairs['initial-cluster'] = initialCluster;
    pairs['initial-cluster-state'] = joins ? 'existing' : 'new';
  }
  return Object.entries(pairs).map(([name, value]) => `--${name}=${value}`);
}
