/** Lets a cluster whose stored spec is damaged be shown, so that it does not fail its tenant's whole list. */
import { z } from 'zod';
import type { ClusterOverview } from './cluster-rows';

const WithSource = z.object({ source: z.object({ kind: z.string() }) });
const ShownFields = z.object({
  talosVersion: z.string(),
  kubernetesVersion: z.string(),
  controlPlane: WithSource,
  features: z.object({}),
  workers: z.array(WithSource),
});

const NOTHING_KNOWN: ClusterOverview['spec'] = {
  talosVersion: 'unknown',
  kubernetesVersion: 'unknown',
  labels: {},
  controlPlane: { source: { kind: 'machines', machineIds: [] } },
  features: { backupIntervalSeconds: 0 },
  workers: [],
};

export function withReadableSpec(row: ClusterOverview): ClusterOverview {
  if (ShownFields.safeParse(row.spec).success) {
    return row;
  }
  return {
    ...row,
    spec: NOTHING_KNOWN,
    verdict: {
      status: 'unknown',
      reason: 'SpecUnreadable',
      message: 'The stored spec of the cluster cannot be read, so it is not reconciled.',
      actor: 'platform',
      next: 'A platform operator must repair its record.',
    },
  };
}
