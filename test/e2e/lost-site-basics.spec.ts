/** The quick test of a lost site, with a control plane of one machine. lost-site.spec.ts has the others. */
import { READY_MS, until } from './support/installation';
import {
  abandonedRequests,
  agent,
  declareLost,
  keptDisks,
  loseRack,
  startRack,
  statusOf,
  untilShopIsRestored,
  write,
} from './support/lost-site-fixture';
import { connectToShop, installation, refsAt, sh, sync } from './support/sites-fixture';

startRack();

test("a lost site's cluster is restored at another provider, and the returning agent keeps the abandoned machine's disk", async () => {
  await sync('shop', 'xs');
  const client = await connectToShop();
  await write(client, 'backed-up');
  await sh('quorate backup create shop --wait');
  await write(client, 'too-late');
  const lost = await refsAt('rack-1');
  expect(lost).toHaveLength(1);
  await loseRack();

  await sh('quorate provider alias default embedded');
  await untilShopIsRestored(await declareLost());

  await until('the backup is served', READY_MS, async () => {
    expect([await statusOf(client, 'backed-up'), await statusOf(client, 'too-late')]).toEqual([200, 404]);
    return true;
  });
  expect(await installation.cloudMachines('platform')).toMatchObject([{ stage: 'running' }]);
  expect(await refsAt('rack-1')).toEqual(lost);
  expect((await abandonedRequests()).map(({ ref }) => ref)).toEqual(lost);

  agent.start();
  await until('the old machine is gone', READY_MS, async () => {
    expect([await refsAt('rack-1'), await abandonedRequests()]).toEqual([[], []]);
    return true;
  });
  expect(keptDisks()).toHaveLength(1);
});
