/** Tests the behavior common to all backup stores, on a directory and on an S3 server. */
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import type { IncomingMessage, Server } from 'node:http';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import S3rver from 's3rver';
import { DomainError } from '../../domain/shared/errors';
import type { BackupStore } from '../../reconcile/ports/backup-store';
import { DirectoryBackupStore } from './directory-backup-store';
import { S3BackupStore } from './s3-backup-store';

const dir = mkdtempSync(path.join(os.tmpdir(), 'quorate-stores-'));
const server = new S3rver({
  port: 0,
  address: '127.0.0.1',
  silent: true,
  directory: path.join(dir, 's3'),
  configureBuckets: [{ name: 'backups', configs: [] }],
});
const stores: Partial<Record<'a directory' | 'S3', BackupStore>> = {};
beforeAll(async () => {
  const { port } = await server.run();
  // The fixed credentials of the S3 test server.
  const login = { accessKeyId: 'S3RVER', secretAccessKey: 'S3RVER' };
  const place = { endpoint: `http://127.0.0.1:${port}`, region: 'us-east-1', bucket: 'backups' };
  stores['S3'] = new S3BackupStore({ ...place, ...login });
  stores['a directory'] = new DirectoryBackupStore(path.join(dir, 'files'));
});
afterAll(async () => {
  await server.close();
  rmSync(dir, { recursive: true, force: true });
});

async function* inParts(bytes: Buffer, failsAt = Infinity): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += 100_000) {
    if (at >= failsAt) {
      throw new Error('the machine fell silent');
    }
    yield bytes.subarray(at, at + 100_000);
  }
}
async function read(store: BackupStore, name: string): Promise<Buffer | string> {
  const parts: Uint8Array[] = [];
  try {
    for await (const part of store.get(name)) {
      parts.push(part);
    }
    return Buffer.concat(parts);
  } catch (error) {
    return error instanceof DomainError ? error.code : String(error);
  }
}

describe.each(['a directory', 'S3'] as const)('%s', (kind) => {
  const store = (): BackupStore => stores[kind] as BackupStore;

  test.each([10, 20 * 1024 * 1024])(
    'stores, lists, reads and deletes an object of %i bytes',
    async (size) => {
      const content = randomBytes(size);
      await store().put('cluster/one', inParts(content));
      expect(content.equals((await read(store(), 'cluster/one')) as Buffer)).toBe(true);
      expect(await store().list('cluster')).toEqual(['one']);
      await store().delete('cluster/one');
      await store().delete('cluster/one');
      expect(await store().list('cluster')).toEqual([]);
      expect(await read(store(), 'cluster/one')).toBe('BACKUP_MISSING');
    },
  );

  test.each([0, 15 * 1024 * 1024])(
    'an upload that fails after %i bytes leaves no object',
    async (failsAt) => {
      const broken = store().put('cluster/two', inParts(randomBytes(20 * 1024 * 1024), failsAt));
      await expect(broken).rejects.toThrow('the machine fell silent');
      expect(await read(store(), 'cluster/two')).toBe('BACKUP_MISSING');
      expect(await store().list('cluster')).toEqual([]);
    },
  );
});

test.each([0, 10, 20 * 1024 * 1024])(
  'every S3 upload request for %i bytes has the MD5 that Object Lock requires',
  async (size) => {
    const content = randomBytes(size);
    const sent: { length: number; md5: unknown; part: number }[] = [];
    const record = ({ method, headers, url = '' }: IncomingMessage): void => {
      if (method === 'PUT') {
        sent.push({
          length: Number(headers['content-length']),
          md5: headers['content-md5'],
          part: Number(/partNumber=(\d+)/.exec(url)?.[1] ?? 1),
        });
      }
    };
    const { httpServer } = server as unknown as { httpServer: Server };
    httpServer.on('request', record);
    await stores['S3']?.put('locked/one', inParts(content)).finally(() => httpServer.off('request', record));
    let at = 0;
    const expected = sent
      .sort((a, b) => a.part - b.part)
      .map(({ length }) =>
        createHash('md5')
          .update(content.subarray(at, (at += length)))
          .digest('base64'),
      );
    expect([sent.length > 0, at, sent.map(({ md5 }) => md5)]).toEqual([true, size, expected]);
  },
);

test('an S3 server that accepts the connection and never responds causes a timeout', async () => {
  const sockets: Socket[] = [];
  const mute = createServer((socket) => void sockets.push(socket.on('error', () => undefined)));
  await new Promise<void>((resolve) => mute.listen(0, '127.0.0.1', resolve));
  const endpoint = `http://127.0.0.1:${(mute.address() as AddressInfo).port}`;
  const place = { endpoint, region: 'us-east-1', bucket: 'b', accessKeyId: 'a', secretAccessKey: 's' };
  const store = new S3BackupStore(place, { idleMs: 100 });
  try {
    await expect(store.list('cluster')).rejects.toThrow(/timed out|timeout/i);
  } finally {
    sockets.forEach((socket) => socket.destroy());
    mute.close();
  }
});

test('of two writers of one name in a directory, one wins whole, and neither leaves a file behind', async () => {
  const store = new DirectoryBackupStore(path.join(dir, 'race'));
  const slow = randomBytes(300_000);
  const quick = randomBytes(500_000);
  async function* interrupted(): AsyncGenerator<Uint8Array> {
    yield slow.subarray(0, 100_000);
    await store.put('audit/one', inParts(quick));
    expect(quick.equals((await read(store, 'audit/one')) as Buffer)).toBe(true);
    yield slow.subarray(100_000);
  }
  await store.put('audit/one', interrupted());
  expect(slow.equals((await read(store, 'audit/one')) as Buffer)).toBe(true);
  expect(readdirSync(path.join(dir, 'race', 'audit'))).toEqual(['one']);
});
