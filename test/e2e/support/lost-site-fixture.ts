/** The site `rack-1` has the control plane of `shop`, and loses its power and its agent. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { KubeconfigClient } from '../../support/kubeconfig-client';
import { Installation, READY_MS, until } from './installation';
import type { SiteAgent } from './site-agent';
import { addProvider, installation, refsAt, sh, startSites } from './sites-fixture';
import { CONFIG_MAPS } from './writer';

export const REASON = 'rack-1 is flooded';
const declaration = (to: string): string =>
  `quorate provider declare-lost rack-1 --to ${to} --reason '${REASON}'`;
export const DECLARE = declaration('embedded');
export let agent: SiteAgent;

/** New clusters go to `rack-1`. */
export function startRack(start = (): Promise<Installation> => Installation.start()): void {
  jest.setTimeout(3 * READY_MS);
  startSites(start);
  beforeAll(async () => {
    agent = await addProvider('rack-1');
    await sh('quorate provider alias default rack-1');
  });
}

export const write = (client: KubeconfigClient, name: string): Promise<true> =>
  until(`${name} is written`, READY_MS, async () => {
    const answer = await client.call('POST', CONFIG_MAPS, { metadata: { name } });
    return answer?.status === 201 || answer?.status === 409 || undefined;
  });

export const statusOf = async (client: KubeconfigClient, name: string): Promise<number | undefined> =>
  (await client.call('GET', `${CONFIG_MAPS}/${name}`))?.status;

export const setFault = (refs: readonly string[], kind: 'die' | 'none'): Promise<unknown> =>
  Promise.all(refs.map((machine) => installation.simulator('PUT', '/faults', { machine, kind })));

export async function loseRack(): Promise<void> {
  await agent.stop();
  await setFault(await refsAt('rack-1'), 'die');
}

/** Returns the ID of the rollout that restores the site's clusters. */
export async function declareLost(to = 'embedded'): Promise<string> {
  const answer = await sh(`${declaration(to)} --machines-are-off --confirm rack-1 -o json`);
  return (JSON.parse(answer) as { id: string }).id;
}

export async function untilShopIsRestored(rollout: string): Promise<void> {
  await until('shop is restored', READY_MS, async () => {
    const { body } = await installation.api(
      `/fleet/upgrades/${rollout}/clusters`,
      {},
      installation.quickstart.operatorToken,
    );
    const { items } = body as { items: object[] };
    const lostWrites = { from: expect.any(String), until: expect.any(String) };
    expect(items).toContainEqual(
      expect.objectContaining({ name: 'demo/shop', state: 'Done', label: 'Restored', lostWrites }),
    );
    return true;
  });
}

export const abandonedRequests = (): Promise<{ ref: string }[]> =>
  installation.sql('SELECT provider_machine_ref AS ref FROM machine_requests WHERE abandoned_at IS NOT NULL');

export const keptDisks = (): string[] => readdirSync(join(installation.dir, 'simulator/kept-disks'));
