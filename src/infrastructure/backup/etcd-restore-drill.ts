import { createWriteStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import http from 'node:http';
import os from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { SupervisedProcess } from '../../platform/supervised-process';
import { RestoreDrill, type DrilledContent, type SkippedDrill } from '../../reconcile/ports/restore-drill';
import { removeAbandonedDrills, withDrillDirectory } from './drill-directory';
import { ETCD_ENVIRONMENT, findInstalledEtcd, readSnapshotMinor, type InstalledEtcd } from './etcd-versions';

const START_LIMIT_MS = 60_000;
const RESTORE_LIMIT_MS = 10 * 60_000;
const POLL_MS = 200;
/** Unix sockets in a private directory keep the data from other users of this host. */
const CLIENTS = 'localhost:1';
const PEERS = 'localhost:2';

/** Restores the snapshot and starts etcd on it. etcd refuses newer data, so this takes the oldest that is new enough. */
export class EtcdRestoreDrill extends RestoreDrill {
  private constructor(private readonly installed: readonly InstalledEtcd[]) {
    super();
  }

  /** Returns undefined if the etcd programs are not on the PATH. */
  static find(searchPath?: string): EtcdRestoreDrill | undefined {
    const installed = findInstalledEtcd(searchPath);
    return installed.length === 0 ? undefined : new EtcdRestoreDrill(installed);
  }

  async run(
    snapshot: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<DrilledContent | SkippedDrill> {
    await removeAbandonedDrills(os.tmpdir());
    return withDrillDirectory(os.tmpdir(), async (dir) => {
      const file = path.join(dir, 'snapshot');
      await pipeline(snapshot, createWriteStream(file, { mode: 0o600 }), { signal });
      const needed = await readSnapshotMinor(file);
      const etcd =
        needed === undefined ? this.installed.at(-1) : this.installed.find(({ minor }) => minor >= needed);
      if (etcd === undefined) {
        return { needsEtcd: `3.${needed}` };
      }
      await this.restore(etcd.restorer, file, dir, signal);
      await rm(file);
      return inspectDataDir(etcd.server, dir, signal);
    });
  }

  private async restore(program: string, file: string, dir: string, signal: AbortSignal): Promise<void> {
    let lastLine = '';
    const command = [program, 'snapshot', 'restore', file, '--data-dir', path.join(dir, 'data')];
    const restorer = new SupervisedProcess(command, (line) => (lastLine = line), ETCD_ENVIRONMENT, dir);
    const kill = (): void => void restorer.stop('kill');
    const timer = setTimeout(kill, RESTORE_LIMIT_MS);
    signal.addEventListener('abort', kill);
    const code = await restorer.exited;
    clearTimeout(timer);
    signal.removeEventListener('abort', kill);
    signal.throwIfAborted();
    if (code !== 0) {
      throw new Error(`${path.basename(program)} exited with code ${code}: ${lastLine}`);
    }
  }
}

async function inspectDataDir(server: string, dir: string, signal: AbortSignal): Promise<DrilledContent> {
  const urls = [CLIENTS, PEERS].map((name) => `unix://${name}`);
  const [clients = '', peers = ''] = urls;
  const args = ['--data-dir', 'data', '--listen-client-urls', clients, '--advertise-client-urls', clients];
  const etcd = new SupervisedProcess(
    [server, ...args, '--listen-peer-urls', peers],
    () => undefined,
    {},
    dir,
  );
  try {
    return await untilAnswered(etcd, path.join(dir, CLIENTS), signal);
  } finally {
    await etcd.stop('kill');
  }
}

async function untilAnswered(
  etcd: SupervisedProcess,
  socketPath: string,
  signal: AbortSignal,
): Promise<DrilledContent> {
  for (const end = Date.now() + START_LIMIT_MS; Date.now() < end;) {
    signal.throwIfAborted();
    if (!etcd.running) {
      throw new Error(`etcd exited with code ${await etcd.exited}`);
    }
    const content = await askForContent(socketPath).catch(() => undefined);
    if (content !== undefined) {
      return content;
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  throw new Error(`etcd did not respond within ${START_LIMIT_MS / 1000} s`);
}

/** Reads all keys with a linearizable read; undefined while there is no leader. */
async function askForContent(socketPath: string): Promise<DrilledContent | undefined> {
  const request = http.request({ socketPath, method: 'POST', path: '/v3/kv/range', timeout: 5_000 });
  request.on('timeout', () => request.destroy(new Error('silent')));
  request.end(JSON.stringify({ key: 'AA==', range_end: 'AA==', count_only: true }));
  const answer = await new Promise<http.IncomingMessage>((resolve, reject) =>
    request.on('response', resolve).on('error', reject),
  );
  const body = await text(answer);
  return answer.statusCode === 200 ? contentOf(JSON.parse(body) as RangeResponse) : undefined;
}

/** etcd sends 64-bit numbers as strings, and omits zeros. */
interface RangeResponse {
  readonly header?: { readonly revision?: string };
  readonly count?: string;
}
const contentOf = ({ header, count }: RangeResponse): DrilledContent => ({
  keys: Number(count ?? 0),
  revision: Number(header?.revision ?? 0),
});
