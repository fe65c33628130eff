import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { RealEtcd } from '../../src/simulator/etcd/real-etcd';
import { EtcdRestoreDrill } from '../../src/infrastructure/backup/etcd-restore-drill';
import { readSnapshotMinor } from '../../src/infrastructure/backup/etcd-versions';
import { requireEtcd } from './require-etcd';

const drill = EtcdRestoreDrill.find();
const binary = requireEtcd();

test('the restore drill passes for a real snapshot and fails for a truncated one', async () => {
  if (drill === undefined) {
    throw new Error('This test needs etcd and etcdutl (or etcdctl) on PATH.');
  }
  const dir = mkdtempSync(path.join(os.tmpdir(), 'quorate-drilled-'));
  const engine = new RealEtcd(binary);
  try {
    const seat = { name: 'one', dataDir: path.join(dir, 'data'), clientPort: 21297, peerPort: 21298 };
    const member = await engine.bootstrap(seat);
    for (let n = 0; n < 20; n += 1) {
      await member.store.put(`/kept/${n}`, 'value');
    }
    const parts: Buffer[] = [];
    for await (const part of member.snapshot()) {
      parts.push(part);
    }
    const { signal } = new AbortController();
    const stream = async function* (bytes: Buffer): AsyncGenerator<Uint8Array> {
      yield bytes;
    };
    const snapshot = Buffer.concat(parts);
    writeFileSync(path.join(dir, 'snapshot'), snapshot);
    expect(execFileSync('etcd', ['--version'], { encoding: 'utf8' })).toContain(
      `Version: 3.${await readSnapshotMinor(path.join(dir, 'snapshot'))}.`,
    );
    expect(await drill.run(stream(snapshot), signal)).toEqual({ keys: 20, revision: 21 });
    await expect(drill.run(stream(snapshot.subarray(0, 20_000)), signal)).rejects.toThrow();
  } finally {
    await engine.close();
    rmSync(dir, { recursive: true, force: true });
  }
});
