/** An upgrade's plan gives each machine one action, and its texts agree with that. */
import { createTestApi, type Answered, type TestApi } from '../support/api';

let api: TestApi;
let token: string;
const post = (path: string, body: object): Promise<Answered> =>
  api.send('POST', `tenants/acme/${path}`, { token, body });

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  await post('clusters', { name: 'shop', talosVersion: '1.13.9', kubernetesVersion: '1.34.3' });
  await api.sql.query(`
    INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, talos_version)
    SELECT id, tenant_id, id, 'control-planes', 'cp', 'control-plane', true, 'Running', '1.13.9' FROM clusters`);
});
afterAll(() => api.close());

async function plan(versions: object): Promise<{ machines: unknown; text: string }> {
  const { body } = await post('clusters/shop/upgrade:plan', { ...versions, allowUnprotected: true });
  return { machines: body.machines, text: JSON.stringify(body.consequences) };
}

const PATCH = { talosVersion: '1.13.11' };

test.each([
  [PATCH, 'replace', 'a new machine replaces', /without a reboot|reboots once/],
  [{ talosVersion: '1.14.7' }, 'reboot', 'reboots once', /without a reboot|new machine/],
  [{ talosVersion: '1.14.7', kubernetesVersion: '1.34.5' }, 'reboot', 'reboots once', /no machine reboots/],
  [{ kubernetesVersion: '1.34.5' }, 'restart-components', 'no machine reboots', /reboots once/],
  [{}, 'none', '[]', /reboot/],
])('an upgrade to %j gives the only machine the action %s', async (versions, action, said, unsaid) => {
  const { machines, text } = await plan(versions);
  expect(machines).toMatchObject([{ name: 'cp', action, reboots: action === 'reboot' }]);
  expect(text).toContain(said);
  expect(text).not.toMatch(unsaid);
});

test.each([
  ['keep', 'reboot', 'the Kubernetes API is unavailable'],
  ['lock', 'skip', 'cp: not upgraded until unlocked'],
])('with the mark %s, a patch release gives it the action %s', async (mark, action, said) => {
  expect((await post(`clusters/shop/machines/cp:${mark}`, { reason: 'test' })).status).toBe(200);
  const { machines, text } = await plan(PATCH);
  await post(`clusters/shop/machines/cp:un${mark}`, {});
  expect(machines).toMatchObject([{ action }]);
  expect(text).toContain(said);
  expect(text).not.toContain('new machine');
});

test('a plan without versions gives the action of the upgrade in progress', async () => {
  await post('clusters/shop/upgrade:start', { ...PATCH, allowUnprotected: true });
  expect((await plan({})).machines).toMatchObject([{ action: 'replace' }]);
});
