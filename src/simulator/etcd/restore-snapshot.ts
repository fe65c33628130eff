/**
 * Runs `snapshot restore` with `etcdutl` (etcd 3.5 and later) or `etcdctl`. The new log starts after the snapshot, so
 * members that join later receive all data.
 */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { peerUrl, type EtcdSeat } from './etcd-engine';

const canRestore = (tool: string): boolean => spawnSync(tool, ['snapshot', 'restore', '--help']).status === 0;

/** Restores a snapshot. Returns false if neither etcdutl nor etcdctl is installed. */
export function restoreSnapshot(etcd: string, seat: EtcdSeat, snapshotFile: string): boolean {
  const names = ['etcdutl', 'etcdctl'];
  const tool = [...names.map((name) => path.join(path.dirname(etcd), name)), ...names].find(canRestore);
  if (tool === undefined) {
    return false;
  }
  // The tool creates the directory itself.
  rmSync(seat.dataDir, { recursive: true, force: true });
  const url = peerUrl(seat);
  const args = [
    'snapshot',
    'restore',
    snapshotFile,
    '--data-dir',
    seat.dataDir,
    '--name',
    seat.name,
    '--initial-cluster',
    `${seat.name}=${url}`,
    '--initial-advertise-peer-urls',
    url,
  ];
  const { status, stderr } = spawnSync(tool, args, { encoding: 'utf8' });
  if (status !== 0) {
    throw new Error(`${tool} cannot restore the snapshot: ${stderr.slice(-500)}`);
  }
  return true;
}
