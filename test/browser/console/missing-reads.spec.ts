/** Walks every route with each of its reads failing in turn, and with all of them delayed. */
import type { Page } from 'playwright-core';
import { READY_MS, until } from '../../e2e/support/installation';
import { FAILED_READ, guessesOf } from '../support/missing-reads';
import { fillIn, routePatterns } from '../support/pages';
import { enter, installation, order, startConsole } from './fixture';

startConsole();

let examples: Record<string, string>;
let ownMachine: string;

async function call<T>(path: string, body?: object, token?: string): Promise<T> {
  const answer = await installation.api(path, body && { method: 'POST', body: JSON.stringify(body) }, token);
  expect([path, answer.status < 300 ? 'ok' : answer.body]).toEqual([path, 'ok']);
  return answer.body as T;
}
const asOperator = <T>(path: string, body?: object): Promise<T> =>
  call<T>(path, body, installation.quickstart.operatorToken);
const first = async (path: string): Promise<{ id: string; name: string }> =>
  (await call<{ items: [{ id: string; name: string }] }>(path)).items[0];

beforeAll(async () => {
  const own = { name: 'own', provider: 'simulated', cpus: 2, memoryBytes: 2 ** 32, diskBytes: 2 ** 35 };
  await call('/tenants/demo/machine-classes', own);
  await order('shop', '---\nkind: Workers\nmachineClass: { name: own, size: 1 }\n');
  // No machine has this ID, so the cluster needs attention.
  await order('lab', '---\nkind: Workers\nmachines: [00000000-0000-4000-8000-000000000001]\n');
  await call('/tenants/demo/invitations', { name: 'ann', role: 'viewer' });
  await call('/tenants/demo/webhooks', { name: 'pager', url: 'http://127.0.0.1:9/', enabled: false });
  await until('shop is Ready and has a backup', READY_MS, async () => {
    const { state, backup } = await call<{ state: string; backup: { newestId: string | null } }>(
      '/tenants/demo/clusters/shop',
    );
    return state === 'Ready' && backup.newestId !== null;
  });
  const sessions = '/tenants/demo/support-sessions';
  const { id: past } = await asOperator<{ id: string }>(sessions, {
    clusters: ['shop'],
    reason: 'a past ticket',
  });
  await installation.api(`${sessions}/${past}`, { method: 'DELETE' });
  await asOperator(sessions, { clusters: ['shop'], reason: 'an open ticket' });
  await call('/tenants/demo/clusters/shop:pause', { reason: 'so that no upgrade begins' });
  await call('/tenants/demo/clusters/lab:pause', { reason: 'so that no upgrade begins' });
  const { id: upgrade } = await asOperator<{ id: string }>('/fleet/upgrades', {
    kubernetesVersion: '1.36.8',
    reason: 'a fix',
  });
  ownMachine = (await first('/tenants/demo/machines')).id;
  const { name: machine } = await first('/tenants/demo/clusters/shop/machines');
  examples = { tenant: 'demo', account: 'demo', cluster: 'shop', provider: 'embedded', machine, upgrade };
}, READY_MS);

const signIn = (pattern: string): Promise<Page> =>
  enter(pattern.startsWith('/platform') ? installation.quickstart.operatorToken : undefined, FAILED_READ);

// The manual's pages are files, and read nothing from the API but its description.
test.each(routePatterns().filter((pattern) => /^\/(platform|t\/)/.test(pattern)))(
  '%s claims nothing that it has not read, and names each failure',
  async (pattern) => {
    const path = fillIn(
      pattern.replace(':tenant/machines/:machine', `:tenant/machines/${ownMachine}`),
      examples,
    );
    expect(await guessesOf(await signIn(pattern), installation.quickstart.url + path)).toEqual([]);
  },
);
