/** Snapshots of a real etcd, through the backup archive and the revision bump, back into etcd and kube-apiserver. */
import { execFileSync, spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { DirectoryBackupStore } from '../../src/infrastructure/backup/directory-backup-store';
import { BackupArchive } from '../../src/reconcile/backup/backup-archive';
import { decodeMeta } from '../../src/reconcile/backup/bbolt-format';
import { bumpRevision } from '../../src/reconcile/backup/bump-revision';
import { checkSnapshot } from '../../src/reconcile/backup/check-snapshot';
import type { OpenSnapshot } from '../../src/reconcile/backup/snapshot-editor';
import type { EtcdSeat } from '../../src/simulator/etcd/etcd-engine';
import { RealEtcd } from '../../src/simulator/etcd/real-etcd';
import { freePort } from '../support/free-port';
import { temporaryDirectory, until } from '../support/simulated-cloud';
import { doc, START_TIMEOUT_MS, TestCluster } from './kubernetes/test-cluster';
import { requireEtcd } from './require-etcd';

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
const { dir, remove } = temporaryDirectory();
const archive = new BackupArchive(new DirectoryBackupStore(dir));
const name = { clusterId: 'c1', id: 'b1' };
const key = randomBytes(32);
const { signal } = new AbortController();
const stored: OpenSnapshot = () => archive.read(name, key);
const cluster = new TestCluster();
const engine = new RealEtcd(requireEtcd());
let original: Buffer;

beforeAll(async () => {
  await cluster.start();
  await cluster.apply(doc('v1 Secret kept', 'stringData: {a: b}'));
  original = await buffer(cluster.server.etcd.snapshot());
  await archive.write(name, key, Readable.from([original]), signal);
}, START_TIMEOUT_MS);
afterAll(async () => {
  await cluster.stop();
  await engine.close();
  remove();
});

const bump = async (open: OpenSnapshot, now = new Date()): Promise<Buffer> =>
  buffer((await bumpRevision(open, now)).snapshot);

const inChunks = (bytes: Buffer, size = 65_536): OpenSnapshot =>
  async function* () {
    for (let at = 0; at < bytes.length; at += size) {
      yield bytes.subarray(at, at + size);
    }
  };

/** `snapshot status` runs bbolt's consistency check, as Talos does before a restore. */
function checkedFile(snapshot: Buffer): string {
  const file = path.join(dir, 'snapshot.db');
  writeFileSync(file, snapshot);
  execFileSync(spawnSync('etcdutl', ['version']).status === 0 ? 'etcdutl' : 'etcdctl', [
    'snapshot',
    'status',
    file,
  ]);
  return file;
}

const seat = async (member: string): Promise<EtcdSeat> => ({
  name: member,
  dataDir: path.join(dir, member),
  clientPort: await freePort(),
  peerPort: await freePort(),
});

test(
  'after each restore of one backup, an old watch gets 410 and a new one sees changes',
  async () => {
    const { secrets } = cluster.server;
    const version = async (): Promise<string> =>
      String(await cluster.get(CONFIG_MAPS, 'metadata.resourceVersion'));
    const watch = (from: string): Promise<string> =>
      cluster.text(`${CONFIG_MAPS}?watch=1&timeoutSeconds=2&resourceVersion=${from}`);
    for (const round of ['first', 'second']) {
      await cluster.apply(
        Array.from({ length: 50 }, (_, index) => doc(`v1 ConfigMap lost-${index}`)).join(''),
      );
      const before = await version();
      await cluster.stop();
      await cluster.start({ secrets, snapshotFile: checkedFile(await bump(stored)) });
      expect(await cluster.get('/api/v1/namespaces/default/secrets/kept', 'data')).toEqual({ a: 'Yg==' });
      expect(await cluster.get(CONFIG_MAPS, 'items')).toEqual([]);
      const after = await version();
      await cluster.apply(doc(`v1 ConfigMap ${round}`));
      expect(await watch(before)).toContain('"code":410');
      expect(await watch(after)).toContain(`"name":"${round}"`);
    }
  },
  START_TIMEOUT_MS,
);

test('the revision survives a restart, reaches new members, and never follows a clock backwards', async () => {
  const now = new Date();
  const twice = await bump(inChunks(await bump(stored, now)), new Date(0));
  const first = await seat('first');
  await (await engine.recover(first, checkedFile(twice))).stop('kill');
  const restarted = await engine.restart(first);
  const joined = await engine.join(await seat('second'), restarted);
  await until('the learner has caught up', () => restarted.promote(joined.memberId).then(() => true));
  const revision = await until('the new member serves', () => joined.store.put('/new', 'a'));
  expect(revision).toBeGreaterThan(now.getTime() * 1000 + 1e9);
  expect((await restarted.store.get('/new'))?.modRevision).toBe(revision);
});

test('data pages are untouched, whatever the chunk size', async () => {
  const now = new Date();
  const bumped = await bump(stored, now);
  const data = [2 * decodeMeta(original).pageSize, original.length - 32] as const;
  expect(bumped.subarray(...data).equals(original.subarray(...data))).toBe(true);
  expect((await bump(inChunks(original, 61), now)).equals(bumped)).toBe(true);
});

test('a damaged backup gets no valid hash', async () => {
  const damaged = Buffer.concat([original.subarray(0, -32), Buffer.alloc(32)]);
  await expect(
    bump(() => checkSnapshot(inChunks(damaged)(), { bytes: 0, sha256: '' })),
  ).rejects.toMatchObject({ code: 'SNAPSHOT_BROKEN' });
});

test('pages that change between two reads are rejected', async () => {
  const changing = Buffer.from(original);
  const { snapshot } = await bumpRevision(inChunks(changing), new Date());
  const { root, pageSize } = decodeMeta(original);
  changing.write('changed', root * pageSize + 100);
  await expect(buffer(snapshot)).rejects.toMatchObject({ code: 'BACKUP_CHANGED' });
});

test('an unknown layout is restored unchanged', async () => {
  const { root, pageSize } = decodeMeta(original);
  const rootFields = [8, 10, 12, 20].map((offset) => root * pageSize + offset);
  for (const at of [20, pageSize + 20, ...rootFields]) {
    const unknown = Buffer.from(original).fill(0xff, at, at + 2);
    const { snapshot, skipped } = await bumpRevision(inChunks(unknown), new Date());
    expect([skipped, (await buffer(snapshot)).equals(unknown)]).toEqual([expect.any(String), true]);
  }
});

test('a snapshot is restorable only after Kubernetes has written to it', async () => {
  const empty = { ...name, id: 'b2' };
  await archive.write(empty, key, (await engine.bootstrap(await seat('empty'))).snapshot(), signal);
  await expect(archive.verify(empty, key)).rejects.toMatchObject({ code: 'SNAPSHOT_EMPTY' });
  await expect(archive.verify(name, key)).resolves.toHaveLength(64);
});
