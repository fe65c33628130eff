/** One of a lost site's three machines still answers. */
import { READY_MS, until } from './support/installation';
import {
  abandonedRequests,
  agent,
  declareLost,
  keptDisks,
  setFault,
  startRack,
  statusOf,
  untilShopIsRestored,
  write,
} from './support/lost-site-fixture';
import { connectToShop, installation, machinesAt, refsAt, sh, sync } from './support/sites-fixture';

startRack();

test('the survivor is shut down with its disk, and the whole cluster is restored at the other provider', async () => {
  await sync('shop', 'm');
  const client = await connectToShop();
  await write(client, 'backed-up');
  await sh('quorate backup create shop --wait; quorate provider alias default embedded');
  const [survivor, ...dead] = await refsAt('rack-1');
  await agent.stop();
  await setFault(dead, 'die');

  await untilShopIsRestored(await declareLost());

  expect(await installation.cloudMachines('rack-1')).toContainEqual(
    expect.objectContaining({ ref: survivor, state: 'stopped' }),
  );
  expect(await sh('quorate cluster events shop')).not.toContain('MachineReset');
  expect(await abandonedRequests()).toHaveLength(3);
  await until('the other provider serves', READY_MS, async () => {
    expect([await machinesAt('platform'), await statusOf(client, 'backed-up')]).toEqual([[3], 200]);
    return true;
  });

  agent.start();
  await until('the old machines are gone', READY_MS, async () => {
    expect(await abandonedRequests()).toEqual([]);
    return true;
  });
  expect(keptDisks()).toHaveLength(3);
  await sh('quorate provider delete rack-1');
});
