/** A Talos release that has failed on a new machine stays away from the only member, also while its provider is offline. */
import { Installation, READY_MS, until } from './support/installation';
import { addProvider, installation, refsAt, sh, startSites, sync } from './support/sites-fixture';

jest.setTimeout(6 * READY_MS);

startSites(() => Installation.start());

const SITE = 'rack-2';
const PENDING = `SELECT FROM machine_requests WHERE phase = 'Pending' AND deprovision_requested_at IS NULL`;
const untilRequested = (): Promise<true> =>
  until(
    'a machine is requested',
    READY_MS,
    async () => (await installation.sql(PENDING)).length > 0 || undefined,
  );
const versions = (): Promise<object[]> => installation.sql('SELECT talos_version FROM cluster_machines');

test('a retry while the provider is offline waits, and upgrades on a new machine when it returns', async () => {
  const [agent] = await Promise.all([addProvider(SITE), sync('shop', 'xs', { talos: 'v1.13.8' })]);
  await sh(`quorate fleet move shop --tenant demo --to ${SITE} --reason test --yes --wait --timeout 8m`);
  const [old] = await refsAt(SITE);

  // The pause keeps the config from the new machine until it has its fault.
  await agent.stop();
  const upgrade = sync('shop', 'xs').catch((error: unknown) => (error as Error).message);
  await untilRequested();
  await sh('quorate cluster pause shop --reason test');
  agent.start();
  const successor = await until('a new machine exists', READY_MS, async () =>
    (await refsAt(SITE)).find((ref) => ref !== old),
  );
  await installation.simulator('PUT', '/faults', { machine: successor, kind: 'fail-install' });
  await sh('quorate cluster resume shop');
  expect(await upgrade).toContain('could not install Talos');
  await until('the new machine is gone', READY_MS, async () => (await refsAt(SITE)).length === 1);

  await agent.stop();
  await sh('quorate cluster rollout retry shop');
  await untilRequested();
  // The wait for room counts from the request or from the provider's last heartbeat, whichever is later.
  await installation.sql(`UPDATE machine_requests SET created_at = created_at - interval '11 minutes'`);
  await installation.sql(
    `UPDATE providers SET last_heartbeat_at = last_heartbeat_at - interval '11 minutes' WHERE name = '${SITE}'`,
  );
  await until('the wait is reported', READY_MS, async () =>
    (await sh('quorate cluster explain shop')).includes('so only a new machine may bring it'),
  );
  expect(await installation.sql(`SELECT FROM step_journal WHERE type = 'UpgradeTalos'`)).toEqual([]);
  expect(await versions()).toContainEqual({ talos_version: expect.stringContaining('1.13.8') });

  agent.start();
  await until('the old machine is gone', 2 * READY_MS, async () => !(await refsAt(SITE)).includes(old!));
  await until('one machine is left', READY_MS, async () => (await versions()).length === 1);
  expect(await versions()).toEqual([{ talos_version: expect.stringContaining('1.13.9') }]);
});
