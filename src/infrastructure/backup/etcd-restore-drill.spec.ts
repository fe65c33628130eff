/** Which etcd a drill starts. The programs are scripts that fail with their own version. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { encodeLeaf, toPages, withRoot } from '../../reconcile/backup/bbolt-format';
import { EtcdRestoreDrill } from './etcd-restore-drill';

const PAGE = 4096;
const root = mkdtempSync(path.join(os.tmpdir(), 'q-'));
afterAll(() => rmSync(root, { recursive: true }));

function install(version: string): string {
  const dir = path.join(root, version);
  mkdirSync(dir, { recursive: true });
  const script = `#!/bin/sh\necho etcd Version: ${version}\ncase "$*" in *--data-dir*) exit 1;; esac\n`;
  ['etcd', 'etcdutl'].forEach((name) => writeFileSync(path.join(dir, name), script, { mode: 0o755 }));
  return dir;
}

/** A bbolt database with two inline buckets. */
function snapshot(clusterVersion: string, storageVersion = ''): Buffer {
  const meta = Buffer.alloc(2 * PAGE);
  [0xed0cdaed, 2, PAGE].forEach((value, index) => meta.writeUInt32LE(value, 16 + 4 * index));
  const bucket = (name: string, key: string, value: string) => ({
    flags: 1,
    key: Buffer.from(name),
    value: Buffer.concat([
      Buffer.alloc(16),
      encodeLeaf([{ flags: 0, key: Buffer.from(key), value: Buffer.from(value) }]),
    ]),
  });
  const buckets = [
    bucket('cluster', 'clusterVersion', clusterVersion),
    bucket('meta', 'storageVersion', storageVersion),
  ];
  return Buffer.concat([withRoot(meta, 2, 3), toPages(encodeLeaf(buckets), 2, PAGE)]);
}

const drill = (bytes: Buffer): Promise<unknown> | undefined =>
  EtcdRestoreDrill.find(['3.7.1', '3.6.12'].map(install).join(path.delimiter))?.run(
    Readable.from([bytes]),
    new AbortController().signal,
  );

test.each([
  ['etcd 3.5', '3.6.12', snapshot('3.5.0')],
  ['etcd 3.6', '3.6.12', snapshot('3.6.0', '3.6.0')],
  ['etcd 3.7', '3.7.1', snapshot('3.7.0', '3.7.0')],
  ['an upgrade to 3.7', '3.7.1', snapshot('3.7.0', '3.6.0')],
  ['a downgrade from 3.7', '3.7.1', snapshot('3.6.0', '3.7.0')],
  ['an unknown format', '3.7.1', snapshot('3.6.0').subarray(0, 2 * PAGE + 20)],
])('a snapshot of %s is restored with %s', async (_, version, bytes) => {
  await expect(drill(bytes)).rejects.toThrow(`etcd Version: ${version}`);
});

test('a snapshot that is newer than every etcd is skipped, and names the version', async () => {
  expect(await drill(snapshot('3.8.0', '3.8.0'))).toEqual({ needsEtcd: '3.8' });
});
