/** Takes a snapshot on one simulated machine, and restores it on another as a new cluster. */
import type { SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import {
  newSecrets,
  renderConfig,
  startDataCenter,
  TALOS_VERSION,
  TalosCaller,
  temporaryDirectory,
  until,
} from './simulated-cloud';

export async function expectRecovery(etcd: 'modelled' | 'real'): Promise<void> {
  const state = temporaryDirectory();
  const secrets = await newSecrets();
  const cloud = await startDataCenter(state.dir, { etcd });
  const nodes: TalosCaller[] = [];
  const begin = async (ref: string): Promise<TalosCaller> => {
    const { machine } = await cloud.put(ref, { talosVersion: TALOS_VERSION });
    await until('maintenance', async () => cloud.find(ref)?.state === 'maintenance');
    const insecure = TalosCaller.insecure(machine);
    await insecure.apply(renderConfig(secrets, ref, { discoveryEndpoint: cloud.discoveryEndpoint }));
    insecure.close();
    const node = await TalosCaller.secure(machine, secrets);
    nodes.push(node);
    await until('etcd begins', async () =>
      ['Preparing', 'Running'].includes((await node.services()).etcd ?? ''),
    );
    return node;
  };
  const runs = (node: TalosCaller): Promise<boolean> =>
    until('it runs', async () => (await node.status()).stage === 'running', 60_000);
  try {
    const first = await begin('first');
    await first.bootstrap();
    await runs(first);
    const store = storeOf(cloud, 'first');
    for (let n = 0; n < 50; n += 1) {
      await store.put(`/kept/${n}`, `value ${n}`);
    }
    const snapshot = await first.snapshot();
    expect(snapshot.length % 512).toBe(32);
    await store.put('/kept/later', 'lost');
    await cloud.remove('first');

    const second = await begin('second');
    await expect(second.bootstrap(true)).rejects.toThrow('no snapshot was uploaded');
    const broken = Buffer.from(snapshot);
    broken[1000] = (broken[1000] ?? 0) ^ 1;
    await second.recover(broken);
    await expect(second.bootstrap(true)).rejects.toThrow('expected sha256');
    await second.recover(snapshot);
    await second.bootstrap(true);
    await runs(second);
    const restored = storeOf(cloud, 'second');
    expect((await restored.list('/kept/')).items).toHaveLength(50);
    expect((await second.members()).map(({ hostname }) => hostname)).toEqual(['second']);

    await restored.put('/kept/new', 'written after');
    expect((await restored.get('/kept/new'))?.value).toBe('written after');
    await second.reboot();
    await until(
      'it is back',
      async () => (await storeOf(cloud, 'second').list('/kept/')).items.length === 51,
      60_000,
    );

    await runs(await begin('third'));
    expect((await storeOf(cloud, 'third').list('/kept/')).items).toHaveLength(51);
  } finally {
    nodes.forEach((node) => node.close());
    await cloud.stop();
    state.remove();
  }
}

/** Straight into its etcd: no Kubernetes in between. */
function storeOf(cloud: SimulatedDataCenter, ref: string) {
  return cloud.memberOf(ref).store;
}
