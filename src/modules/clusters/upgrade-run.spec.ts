import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import type { ClusterRow } from './cluster-rows';
import { holdAfterSync } from './upgrade-run';

const wanted = { talosVersion: '1.13.9', kubernetesVersion: '1.35.4' };
const abort = {
  kind: 'aborted',
  by: 'token:ann',
  at: '2026-06-01T11:55:00.000Z',
  reason: 'wrong',
  ...wanted,
};

test.each([
  [
    'a return leaves an open Kubernetes upgrade aborted',
    'False',
    { talosVersion: '1.13.7' },
    { ...abort, talosVersion: '1.13.7' },
  ],
  ['a return ends the abort if no Kubernetes upgrade is open', 'True', { talosVersion: '1.13.7' }, null],
  [
    'a return of both versions ends the abort',
    'False',
    { talosVersion: '1.13.7', kubernetesVersion: '1.34.3' },
    null,
  ],
  ['a newer Talos release ends the abort', 'False', { talosVersion: '1.13.10' }, null],
  [
    'another Kubernetes version leaves the Talos upgrade aborted',
    'False',
    { kubernetesVersion: '1.35.5' },
    abort,
  ],
])('%s', (_, status, versions, hold) => {
  const conditions = [
    { type: 'TalosUpToDate', status: 'False' },
    { type: 'KubernetesUpToDate', status },
  ];
  const existing = { spec: wanted, upgradeHold: abort, conditions } as unknown as ClusterRow;
  expect(holdAfterSync(existing, { ...wanted, ...versions } as ClusterSpec)).toEqual(hold);
});
