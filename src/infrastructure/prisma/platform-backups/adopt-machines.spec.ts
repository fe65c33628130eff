import { WorkerLags } from '../../../domain/shared/worker-lags';
import { adoptIntoItsCluster, type AdoptionTools } from './adopt-machines';

type Arguments = Parameters<typeof adoptIntoItsCluster>;

test('a machine whose probes time out because the command lags is left for its next run', async () => {
  const tools = {
    system: { machineRequestSet: { findMany: () => Promise.resolve([{ clusterId: 'c' }]) } },
    secrets: { has: () => Promise.resolve(true), load: () => Promise.resolve({}) },
    talos: { probe: () => Promise.reject(new WorkerLags()) },
  } as unknown as AdoptionTools;
  const clusters = [{ id: 'c', name: 'acme/shop' }] as unknown as Arguments[2];

  expect(await adoptIntoItsCluster(tools, {} as Arguments[1], clusters)).toMatch(/run this command again$/);
});
