// One backup on its way from a machine to its store, beside a pipe of node's own gzip and cipher. The content is made as it is read:
// JSON as Kubernetes keeps it, which compresses like it. BENCH_BACKUP_GIB (2) says how much.
import { createCipheriv, createHash, randomBytes } from 'node:crypto';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { progress, report } from './measure.mjs';

const require = createRequire(import.meta.url);
const { BackupArchive } = require('../dist/reconcile/backup/backup-archive.js');
const { DirectoryBackupStore } = require('../dist/infrastructure/backup/directory-backup-store.js');

const GIB = 2 ** 30;
const CHUNK = 32 * 1024; // as Talos sends it
const name = { clusterId: 'bench', id: 'one' };

/** A quarter of it is names, hashes and certificates, which do not compress. */
export function objects() {
  const one = (n) =>
    JSON.stringify({
      kind: 'Pod',
      metadata: {
        name: `web-${n}`,
        namespace: 'shop',
        uid: randomBytes(16).toString('hex'),
        labels: { app: 'web' },
      },
      spec: {
        containers: [
          { name: 'web', image: 'registry.example/web:1.2.3', env: [], ports: [{ containerPort: 80 }] },
        ],
      },
      status: { phase: 'Running', podIP: `10.1.2.${n % 255}`, token: randomBytes(90).toString('base64') },
    });
  return Buffer.from(Array.from({ length: 20_000 }, (_, n) => one(n)).join(''));
}

export async function* snapshot(content, bytes) {
  const hash = createHash('sha256');
  for (let sent = 0; sent < bytes; sent += CHUNK) {
    const from = sent % (content.length - CHUNK);
    const chunk = content.subarray(from, from + CHUNK);
    hash.update(chunk);
    yield chunk;
  }
  yield hash.digest();
}

/** Seconds, and the most memory that was seen beyond what was there before. */
async function measured(work) {
  globalThis.gc?.();
  const before = process.memoryUsage().rss;
  let most = before;
  const watch = setInterval(() => (most = Math.max(most, process.memoryUsage().rss)), 100);
  const start = performance.now();
  await work();
  clearInterval(watch);
  return { seconds: (performance.now() - start) / 1000, mib: (most - before) / 2 ** 20 };
}

export const SMOKE = { totalBytes: GIB / 128 };

export async function run({ totalBytes = Number(process.env.BENCH_BACKUP_GIB ?? 2) * GIB } = {}) {
  const dir = fs.mkdtempSync(path.join(os.tmpdir(), 'quorate-bench-'));
  const content = objects();
  const key = randomBytes(32);
  const archive = new BackupArchive(new DirectoryBackupStore(dir));
  const rate = ({ seconds }, bytes = totalBytes) => `${Math.round(bytes / 2 ** 20 / seconds)} MiB/s`;
  try {
    const write = (bytes) => () =>
      archive.write(name, key, snapshot(content, bytes), new AbortController().signal);
    progress('Writing backups');
    const small = await measured(write(totalBytes / 8));
    const large = await measured(write(totalBytes));
    progress('Verifying the backup');
    const back = await measured(() => archive.verify(name, key));
    progress('Running the baseline');
    const plain = await measured(() =>
      pipeline(
        snapshot(content, totalBytes),
        createGzip({ level: 1 }),
        createCipheriv('aes-256-gcm', key, randomBytes(12)),
        fs.createWriteStream(path.join(dir, 'plain')),
      ),
    );
    const size = `${totalBytes / GIB} GiB`;
    return [
      report(`${size} hashed, compressed, encrypted, stored`, rate(large)),
      report(
        "over node's own gzip and cipher in a pipe",
        `${(plain.seconds / large.seconds).toFixed(2)}x`,
        `that is ${rate(plain)}; target 0.7x`,
      ),
      report(`${size} read back`, rate(back)),
      report(
        `memory taken for an eighth, and for all of it`,
        `${Math.round(small.mib)} / ${Math.round(large.mib)} MiB`,
      ),
    ];
  } finally {
    fs.rmSync(dir, { recursive: true, force: true });
  }
}
