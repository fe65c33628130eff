import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';

const template = (name: string, talos: string, kubernetes = '1.34.1', more = ''): string =>
  `kind: Cluster\nname: ${name}\nkubernetes: {version: v${kubernetes}}\ntalos: {version: v${talos}}\n${more}` +
  '---\nkind: ControlPlane\nmanaged: {enabled: true, size: xs}\n';
const WAIVER = '?allowUnprotected=true';

let api: TestApi;
let token: string;
beforeAll(async () => {
  api = await createTestApi({ BACKUPS: 'on' });
  token = await api.token('acme', 'operator');
});
afterAll(() => api.close());

const sync = (text: string, query = ''): Promise<Answered> =>
  api.send('POST', `tenants/acme/templates:sync${query}`, { token, body: { template: text } });

/** Records what a worker does at its start. */
async function startWorker(store: 'with a store' | 'without a store'): Promise<void> {
  await api.sql.query('UPDATE journal_check SET incarnation = CASE WHEN $1 THEN database_incarnation() END', [
    store === 'with a store',
  ]);
}
beforeEach(() => startWorker('with a store'));

describe('without a backup store', () => {
  test('a new managed cluster is refused with the settings that help', async () => {
    await startWorker('without a store');
    const { body } = await sync(managedTemplate('lone'));
    expect(body).toMatchObject({
      code: 'TEMPLATE_INVALID',
      errors: [{ code: 'BACKUP_STORE_MISSING', remedy: expect.stringContaining('BACKUPS=off') }],
    });
  });

  test('a stored managed cluster still syncs and is deleted', async () => {
    expect((await sync(template('stored', '1.13.8'))).status).toBe(202);
    await startWorker('without a store');
    expect((await sync(template('stored', '1.13.8', '1.34.1', 'labels: {a: b}\n'))).status).toBe(202);
    expect((await api.send('DELETE', 'tenants/acme/clusters/stored', { token })).status).toBe(202);
  });
});

describe('the waiver of an upgrade', () => {
  async function waivedOperations(name: string): Promise<string[]> {
    const { rows } = await api.sql.query<{ kind: string }>(
      `SELECT kind FROM operations WHERE cluster_name = $1 AND waives_backup AND finished_at IS NULL`,
      [name],
    );
    return rows.map(({ kind }) => kind);
  }

  async function upgradeUnprotected(name: string): Promise<void> {
    await sync(template(name, '1.13.8'));
    await sync(template(name, '1.13.9'), WAIVER);
    expect(await waivedOperations(name)).toEqual(['upgrade']);
  }

  async function finish(name: string): Promise<void> {
    await api.sql.query(
      `UPDATE operations SET state = 'Succeeded', finished_at = now() WHERE cluster_name = $1`,
      [name],
    );
    await api.sql.query('UPDATE clusters SET observed_generation = generation WHERE name = $1', [name]);
  }

  test('a label that is added meanwhile takes it over, and one that is added later does not', async () => {
    await upgradeUnprotected('labelled');
    await sync(template('labelled', '1.13.9', '1.34.1', 'labels: {a: b}\n'));
    expect(await waivedOperations('labelled')).toEqual(['update']);
    await finish('labelled');
    await sync(template('labelled', '1.13.9', '1.34.1', 'labels: {a: c}\n'));
    expect(await waivedOperations('labelled')).toEqual([]);
  });

  test('another Kubernetes version ends it', async () => {
    await upgradeUnprotected('further');
    expect((await sync(template('further', '1.13.9', '1.34.2'))).status).toBe(202);
    expect(await waivedOperations('further')).toEqual([]);
  });

  test('an unchanged sync gives it to an upgrade that waits, and to nothing in a settled cluster', async () => {
    await sync(template('waiting', '1.13.8'));
    await sync(template('waiting', '1.13.9'));
    await sync(template('waiting', '1.13.9'), WAIVER);
    expect(await waivedOperations('waiting')).toEqual(['upgrade']);
    await finish('waiting');
    await sync(template('waiting', '1.13.9'), WAIVER);
    expect(await waivedOperations('waiting')).toEqual([]);
  });
});
