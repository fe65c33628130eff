/** When a cluster gets the config fixes that restart its API server, and what the preview says about it. */
import { NEWEST_CONFIG_REVISION } from '../../src/domain/platform-config/config-revisions';
import { createTestApi, type TestApi } from '../support/api';

const LABEL = 'patches: [{name: p, inline: {machine: {nodeLabels: {team: orders}}}}]';
const RESTART = /API server restarts/;

let api: TestApi;
let token: string;

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'operator');
});
afterAll(() => api.close());

const template = (name: string, more = '', kubernetes = '1.36.1'): string => `kind: Cluster
name: ${name}
kubernetes: {version: v${kubernetes}}
talos: {version: v1.13.9}
${more}
---
kind: ControlPlane
managed: {enabled: true, provider: default, size: xs}
`;

async function send(action: 'sync' | 'preview', text: string): Promise<string> {
  const { status, body } = await api.send('POST', `tenants/acme/templates:${action}`, {
    token,
    body: { template: text },
  });
  expect({ status, body }).toMatchObject({ status: action === 'sync' ? 202 : 200 });
  return JSON.stringify(body);
}

async function revisionOf(name: string): Promise<unknown> {
  const { rows } = await api.sql.query('SELECT config_revision FROM clusters WHERE name = $1', [name]);
  return (rows[0] as { config_revision: unknown }).config_revision;
}

async function createAsOfPreviousRelease(name: string): Promise<void> {
  await send('sync', template(name));
  await api.sql.query('UPDATE clusters SET config_revision = 0, good_config_revision = 0 WHERE name = $1', [
    name,
  ]);
}

test('a new cluster has the newest fixes, so a node label restarts no API server', async () => {
  await send('sync', template('new'));
  expect(await revisionOf('new')).toBe(NEWEST_CONFIG_REVISION);
  expect(await send('preview', template('new', LABEL))).not.toMatch(RESTART);
});

test('a node label gives an older cluster the fixes, and the preview shows them and the restart', async () => {
  await createAsOfPreviousRelease('old');
  const preview = await send('preview', template('old', LABEL));
  expect(preview).toMatch(RESTART);
  expect(preview).toContain('authentication-tolerate-lookup-failure');
  await send('sync', template('old', LABEL));
  expect(await revisionOf('old')).toBe(NEWEST_CONFIG_REVISION);
});

test('after that change was rolled back, the preview of its correction shows the restart again', async () => {
  await createAsOfPreviousRelease('failed');
  await send('sync', template('failed', LABEL));
  const halt = { type: 'ConfigUpToDate', status: 'False', reason: 'ConfigRolledBack', message: '' };
  await api.sql.query(`UPDATE clusters SET conditions = $1 WHERE name = 'failed'`, [JSON.stringify([halt])]);
  expect(await send('preview', template('failed'))).toMatch(RESTART);
});

test.each([
  ['labels', 'labels: {team: orders}', '1.36.1'],
  ['versions', '', '1.36.2'],
])("a change of an older cluster's %s brings no fixes", async (name, more, kubernetes) => {
  await createAsOfPreviousRelease(name);
  expect(await send('preview', template(name, more, kubernetes))).not.toContain('tolerate-lookup-failure');
  await send('sync', template(name, more, kubernetes));
  expect(await revisionOf(name)).toBe(0);
});
