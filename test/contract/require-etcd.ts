import { findEtcd } from '../../src/simulator/etcd/real-etcd';

export function requireEtcd(): string {
  const binary = findEtcd(process.env['ETCD_BIN']);
  if (binary === undefined) {
    throw new Error('This test needs etcd: put it on PATH, or set ETCD_BIN.');
  }
  return binary;
}
