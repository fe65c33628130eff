/** A worker without a data disk, with a budget and a claimed local volume, on a real Kubernetes server. */
import { guardedPod } from '../support/guarded-pod';
import { eventually, installation, sh, startShop } from './support/autoscaling-fixture';
import { claimVolume } from './support/claim-volume';
import { inPool, workers } from './support/pool-fixture';

const events = (): Promise<string> => sh('quorate events --cluster shop --limit 500 -o json');

startShop('---\nkind: Workers\nname: db\nmachineClass: { name: small, size: 1 }\n');

test('a scale-down to zero waits for a budget beyond five minutes, and ends when the budget is gone', async () => {
  const [node = ''] = await inPool('db');
  await claimVolume(node, 'orders');
  await sh('kubectl create -f pod; kubectl wait --for condition=Ready pod/guarded', {
    pod: guardedPod(node),
  });
  await sh('quorate cluster pool scale shop db 0 --yes');

  await eventually('the removal is stuck on the budget', async () => {
    // Each attempt writes the drain's record back, so this may have to be repeated.
    await installation.sql(
      `UPDATE machines SET drain = jsonb_set(drain, '{startedAt}', '"2020-01-01T00:00:00.000Z"') WHERE drain IS NOT NULL`,
    );
    const stuck = await sh('quorate stuck');
    expect(stuck).toMatch(/its removal waits.*default\/guarded/);
    expect(stuck).toContain(`force-delete shop ${node}`);
  });
  expect(await workers()).toHaveLength(1);
  expect(await events()).not.toMatch(/DrainGivenUp|LocalVolumesWiped/);

  await sh('kubectl delete pdb guarded');
  await eventually('the worker is gone', async () => expect(await workers()).toHaveLength(0));
  expect(await events()).toContain(`${node}: wiping its local volumes: orders`);
});
