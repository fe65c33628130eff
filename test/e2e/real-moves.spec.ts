/** A control plane of real API servers and etcd changes machines under constant writes: in an upgrade, a move and a drain. */
import { join } from 'node:path';
import { until } from './support/installation';
import { startRealInstallation, STEP_MS } from './support/real-installation';
import {
  addProvider,
  installation,
  lostWrites,
  machinesAt,
  refsAt,
  sh,
  startSites,
  startWriter,
  sync,
} from './support/sites-fixture';
import type { Writer } from './support/writer';

jest.setTimeout(STEP_MS);

const BAD_GATE = `patches:
  - name: gate
    inline: { cluster: { controllerManager: { extraArgs: { feature-gates: NoSuchGate=true } } } }`;

let writer: Writer;

async function killServerOnceAt(site: string): Promise<void> {
  await until(`a machine at ${site}`, STEP_MS, async () => (await machinesAt(site))[0] !== 0 || undefined);
  await installation.killAndAwaitRestart('server');
}

startSites(() => startRealInstallation());
beforeAll(async () => {
  await Promise.all([addProvider('rack-2'), addProvider('rack-3'), sync('shop', 'xs', { talos: 'v1.13.8' })]);
  writer = await startWriter();
  // The upgrade of an only member is refused before its first backup.
  const backedUp = `SELECT FROM clusters WHERE name = 'shop' AND backup ? 'newest'`;
  await until('a backup exists', STEP_MS, async () => (await installation.sql(backedUp)).length > 0);
});

test('a sync with a patch release and a flag that crashes the controller manager fails, and leaves working controllers', async () => {
  const [old] = await refsAt('platform');
  await expect(sync('shop', 'xs', { patches: BAD_GATE })).rejects.toThrow(/failed.*rolled back.*NoSuchGate/s);

  // Only the controller manager gives a new namespace its service account.
  await until('a namespace is created', STEP_MS, () => sh('kubectl create namespace later'));
  await until('the controllers work', STEP_MS, () => sh('kubectl get serviceaccount default -n later'));
  const operations = await installation.sql(`SELECT kind FROM operations WHERE state = 'Succeeded'`);
  expect(operations).toEqual([{ kind: 'create' }]);

  await sync('shop', 'xs');
  await until('the old machine is gone', STEP_MS, async () => !(await refsAt('platform')).includes(old!));
  expect(await installation.sql('SELECT talos_version FROM cluster_machines')).toEqual([
    { talos_version: expect.stringContaining('1.13.9') },
  ]);
  expect(await lostWrites(writer)).toEqual([]);
});

test('a control plane of one machine moves across a server kill, and keeps every acknowledged write', async () => {
  await Promise.all([
    sh('quorate fleet move shop --tenant demo --to rack-2 --reason retired --yes --wait --timeout 12m'),
    killServerOnceAt('rack-2'),
  ]);
  expect(await machinesAt('platform', 'rack-2')).toEqual([0, 1]);
  expect(await lostWrites(writer)).toEqual([]);
});

test('a moved control plane grows at its new provider, although its alias names the old one', async () => {
  const [old] = await refsAt('rack-2');
  await sync('shop', 'm');
  // A resize ends when the old machine is handed over to its provider.
  await until('the old machine is gone', STEP_MS, async () => !(await refsAt('rack-2')).includes(old!));
  expect(await machinesAt('platform', 'rack-2')).toEqual([0, 3]);
});

test('a drain moves three machines across a server kill, and keeps every acknowledged write', async () => {
  const id = await sh('quorate provider drain rack-2 --to rack-3 --reason retired -o json').then(
    (text) => (JSON.parse(text) as { id: string }).id,
  );
  await killServerOnceAt('rack-3');
  await until('the drain succeeds', STEP_MS, async () => {
    const { body } = await installation.api(
      `/fleet/upgrades/${id}`,
      {},
      installation.quickstart.operatorToken,
    );
    return (body as { state: string }).state === 'Succeeded' || undefined;
  });
  expect(await machinesAt('rack-2', 'rack-3')).toEqual([0, 3]);
  expect(await lostWrites(writer)).toEqual([]);
  expect(await installation.cli('template', 'diff', '-f', join(installation.dir, 'home/shop'))).toMatchObject(
    { code: 0, stdout: expect.not.stringMatching(/^[+-]/m) },
  );
});

test('the emptied providers are deleted, and Quorate starts again without them', async () => {
  await writer.stop();
  await sh(
    'quorate provider alias default rack-3; quorate provider delete rack-2; quorate provider delete embedded',
  );
  await installation.stop();
  await installation.boot();
  const providers = await sh('quorate provider list --tenant platform');
  expect(providers).toContain('rack-3');
  expect(providers).not.toMatch(/embedded|rack-2/);
});
