/** The quick test of a move, with a real etcd behind a simulated API. real-moves.spec.ts has the others. */
import { Installation, READY_MS, until } from './support/installation';
import {
  addProvider,
  installation,
  lostWrites,
  sh,
  startSites,
  startWriter,
  sync,
} from './support/sites-fixture';

jest.setTimeout(3 * READY_MS);

startSites(() => Installation.start({ SIMULATOR_ETCD: 'real' }));

test('a control plane of one machine moves to another provider, keeps every acknowledged write and takes new ones', async () => {
  await Promise.all([addProvider('rack-2'), sync('shop', 'xs')]);
  const writer = await startWriter();
  const moreWrites = (): Promise<true> => {
    const wanted = writer.acknowledged.size + 10;
    return until('ten more writes', READY_MS, () => writer.acknowledged.size >= wanted || undefined);
  };
  await moreWrites();

  await sh('quorate fleet move shop --tenant demo --to rack-2 --reason retired --yes --wait --timeout 8m');

  expect(await installation.cloudMachines('platform')).toEqual([]);
  expect(await installation.cloudMachines('rack-2')).toMatchObject([{ stage: 'running' }]);
  await moreWrites();
  expect(await lostWrites(writer)).toEqual([]);
});
