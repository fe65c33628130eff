/** The quick test of autoscaling, with grpcurl in place of cluster-autoscaler. autoscaling.spec.ts has the others. */
import { AutoscalerClient } from './support/autoscaler-client';
import {
  BATCH,
  FIXED,
  installation,
  named,
  nodes,
  startShop,
  target,
  untilTwoInstancesHaveNodes,
} from './support/autoscaling-fixture';

startShop(FIXED + BATCH);

test("the pool grows from zero, and only its Nodes get the instances' IDs", async () => {
  const autoscaler = await AutoscalerClient.of(installation, 'shop');
  expect(await target(autoscaler)).toBe(0);
  await autoscaler.call('NodeGroupIncreaseSize', { id: 'batch', delta: 2 });
  expect(await target(autoscaler)).toBe(2);
  await untilTwoInstancesHaveNodes(autoscaler);
  const [inPool] = await nodes();
  const [fixed] = await nodes('!pool');
  expect(fixed!.spec.providerID).toBeUndefined();
  expect(await autoscaler.call('NodeGroupForNode', { node: named(inPool!) })).toMatchObject({
    nodeGroup: { id: 'batch' },
  });
  expect(await autoscaler.call('NodeGroupForNode', { node: named(fixed!) })).toEqual({ nodeGroup: null });
  await expect(autoscaler.call('NodeGroupDecreaseTargetSize', { id: 'batch', delta: -1 })).rejects.toThrow(
    '0 machine requests that can be cancelled',
  );
});
