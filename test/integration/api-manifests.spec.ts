import { viewManifests, hashOf } from '../../src/reconcile/cluster/manifests/manifest-records';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';

const NAMESPACE = '{apiVersion: v1, kind: Namespace, metadata: {name: gitops}}';
const template = (name: string, mode?: string): string =>
  managedTemplate(name).replace(
    'kubernetes:',
    mode === undefined ? '$&' : `$&\n  manifests: [{name: gitops, mode: ${mode}, inline: ${NAMESPACE}}]`,
  );

let api: TestApi;
let token: string;
beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'operator');
});
afterAll(() => api.close());

const send = async (verb: string, text: string) =>
  (await api.send('POST', `tenants/acme/templates:${verb}`, { token, body: { template: text } })).body;
const stored = async (name: string) =>
  (
    await api.sql.query(`SELECT spec -> 'manifests' AS wanted, manifests FROM clusters WHERE name = $1`, [
      name,
    ])
  ).rows[0];

/** Creates a cluster whose manifest has been applied. */
async function applied(name: string, mode: string): Promise<void> {
  await send('sync', template(name, mode));
  const [{ content }] = (await stored(name)).wanted;
  const record = {
    mode,
    hash: hashOf(content),
    objects: [{ apiVersion: 'v1', kind: 'Namespace', name: 'gitops' }],
  };
  await api.sql.query('UPDATE clusters SET manifests = $2 WHERE name = $1', [name, { gitops: record }]);
}

test('a preview of the removal of a full manifest marks its namespace as destructive', async () => {
  await applied('removed', 'full');
  expect((await send('preview', template('removed'))).consequences).toEqual([
    { what: 'Namespace gitops deleted, with everything in it', destructive: true },
  ]);
});

test('a manifest that becomes one-time and is removed before any reconcile keeps its objects', async () => {
  await applied('handed', 'full');
  await send('sync', template('handed', 'one-time'));
  expect((await send('preview', template('handed'))).consequences).toEqual([]);
  await send('sync', template('handed'));
  expect(viewManifests([], (await stored('handed')).manifests)).toEqual([
    { name: 'gitops', mode: 'one-time', need: 'removal' },
  ]);
});

test('a one-time manifest that becomes full is applied again', async () => {
  await applied('taken', 'one-time');
  await send('sync', template('taken', 'full'));
  const { wanted, manifests } = await stored('taken');
  expect(viewManifests(wanted, manifests)).toMatchObject([{ need: 'application' }]);
});
