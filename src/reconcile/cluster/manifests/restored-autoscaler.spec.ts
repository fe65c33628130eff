import { aMachineRow, clusterRows } from '../../../../test/support/cluster-rows';
import { stepTools } from '../../../../test/support/step-tools';
import { autoscalerManifest } from '../../../domain/autoscaling/autoscaler-manifest';
import { step } from '../../../domain/planner/model/cluster-step';
import type { Lease } from '../../runtime/lease';
import { syncBootstrapManifests } from './execute-bootstrap-manifests';

test('a cluster without autoscaling loses every object of the autoscaler that its backup had', async () => {
  const objects = autoscalerManifest('1.34.3', false)
    .content.split('\n---\n')
    .map((text) => JSON.parse(text));
  const stored = new Set(
    objects.map(({ kind, metadata }) => `${kind} ${metadata.namespace} ${metadata.name}`),
  );
  const keyOf = ({ kind, namespace, name }: { kind: string; namespace?: string; name: string }) =>
    `${kind} ${namespace} ${name}`;
  const tools = stepTools({
    store: { changeCluster: async () => undefined },
    talos: { bootstrapManifests: async () => [] },
    kubernetes: {
      exists: async (_, ref) => stored.has(keyOf(ref)),
      delete: async (_, refs) => refs.forEach((ref) => stored.delete(keyOf(ref))),
      renew: async () => ({ kept: [], failures: [] }),
    },
  });
  const sync = step('SyncBootstrapManifests', 'demo', '', {
    talosVersion: '1.13.9',
    viaMachineId: 'm',
  }) as Parameters<typeof syncBootstrapManifests>[1];
  expect(stored.size).toBe(5);
  await syncBootstrapManifests(tools, sync, clusterRows({ machines: [aMachineRow('m')] }), {} as Lease);
  expect([...stored]).toEqual([]);
});
