/** A cluster's settings, its pause and the start of a CA rotation. */
import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import type { Answered, TestApi } from '../support/api';

let api: TestApi;
let operator: string;
let sync: AcmeApi['sync'];
let get: AcmeApi['get'];
beforeAll(async () => {
  ({ api, operator, sync, get } = await startAcmeApi());
});
afterAll(() => api.close());

const post = (path: string, body: object = {}): Promise<Answered> =>
  api.send('POST', `tenants/acme/clusters/${path}`, { token: operator, body });
const audited = async (name: string): Promise<unknown[]> =>
  (
    await api.sql.query(
      `SELECT action, detail->>'reason' AS reason FROM audit_events WHERE object = $1 AND action ~ 'pause|resume' ORDER BY seq`,
      [`cluster/${name}`],
    )
  ).rows.map(({ action, reason }) => [action, reason]);

test('a viewer reads the settings that the template sets, and the defaults of the others', async () => {
  const features = 'features:\n  auditLog: changes\n  authorizedNetworks: [203.0.113.0/24]\n---';
  await sync(managed('tuned').replace('---', features));
  const token = await api.token('acme', 'viewer');
  expect((await api.send('GET', 'tenants/acme/clusters/tuned/settings', { token })).body).toEqual({
    auditLog: 'changes',
    workloadIdentity: false,
    issuer: null,
    authorizedNetworks: ['203.0.113.0/24'],
    lastWriter: null,
    syncedFrom: null,
  });
});

test('a CA rotation starts once, and not while a config rollout is halted', async () => {
  await sync(managed('leaky'));
  const ask = (): Promise<Answered> =>
    api.send('POST', 'tenants/acme/clusters/leaky:rotate-ca', {
      token: operator,
      body: { reason: 'a kubeconfig leaked' },
    });
  const become = (columns: string) => api.sql.query(`UPDATE clusters SET ${columns} WHERE name = 'leaky'`);
  expect((await ask()).body).toMatchObject({ status: 409, code: 'CLUSTER_NOT_READY' });
  const halt = {
    type: 'ConfigUpToDate',
    status: 'False',
    reason: 'ConfigRejected',
    message: '',
    lastTransitionTime: '',
  };
  await become(`bootstrapped_at = now(), conditions = '${JSON.stringify([halt])}'`);
  expect((await ask()).body).toMatchObject({ status: 409, code: 'UPGRADE_RUNNING' });
  await become("conditions = '[]'");
  const withIdentity = (query: string): Promise<Answered> =>
    api.send('POST', `tenants/acme/clusters/leaky:rotate-ca${query}`, {
      token: operator,
      body: { reason: 'theft', replaceDiscoveryIdentity: true },
    });
  const preview = await withIdentity('?dryRun=true');
  expect(preview.status).toBe(200);
  expect(preview.body.consequences).toEqual(
    expect.arrayContaining([
      {
        topic: 'Credentials',
        what: expect.stringMatching(/^Ends .*bootstrap tokens.*the discovery identity/),
        destructive: true,
      },
      {
        topic: 'Unchanged',
        what: expect.stringMatching(/^Keeps .*service-account tokens/),
        destructive: false,
      },
      {
        topic: 'Traffic',
        what: expect.stringMatching(/^Pods' traffic .* is interrupted/),
        destructive: true,
      },
    ]),
  );
  const move = {
    providerId: api.tenantIds.acme,
    to: 'other',
    by: 'ops',
    at: new Date(),
    reason: '',
    state: 'waiting',
  };
  await become(`move = '${JSON.stringify(move)}'`);
  for (const query of ['?dryRun=true', '']) {
    expect((await withIdentity(query)).body).toMatchObject({
      status: 409,
      code: 'DISCOVERY_IDENTITY_NEEDED',
      detail: expect.stringContaining('being moved'),
    });
  }
  await become('move = NULL');
  const { status, body } = await ask();
  const again = await ask();
  expect([status, body.kind, body.state]).toEqual([202, 'rotate-ca', 'Pending']);
  expect(again.body).toMatchObject({ status: 409, code: 'CA_ROTATION_RUNNING' });
  const { rows } = await api.sql.query(
    `SELECT ca_rotation ->> 'reason' AS asked, (SELECT detail ->> 'reason' FROM audit_events WHERE action = 'cluster.rotate-ca') AS audited
       FROM clusters WHERE name = 'leaky'`,
  );
  expect(rows).toEqual([{ asked: 'a kubeconfig leaked', audited: 'a kubeconfig leaked' }]);
});

test('a new signing key is refused before Talos 1.14 and beside another release, and is otherwise recorded', async () => {
  await sync(managed('signed'));
  const runs = (talosVersion: string) =>
    api.sql.query(
      `UPDATE clusters SET bootstrapped_at = now(), spec = jsonb_set(spec, '{talosVersion}', to_jsonb($1::text)) WHERE name = 'signed'`,
      [talosVersion],
    );
  const ask = (query = ''): Promise<Answered> =>
    post(`signed:rotate-ca${query}`, { reason: 'lost', replaceSigningKey: true });
  await runs('1.13.9');
  for (const query of ['?dryRun=true', '']) {
    expect((await ask(query)).body).toMatchObject({
      status: 409,
      code: 'SIGNING_KEY_NEEDS_TALOS',
      detail: expect.stringContaining('Talos 1.13.9'),
    });
  }
  await runs('1.14.7');
  // The cluster has no API server to ask.
  expect((await ask('?dryRun=true')).body.consequences).toContainEqual({
    topic: 'Token Secrets',
    what: expect.stringContaining('kubectl get secrets'),
    destructive: true,
  });
  expect((await ask()).status).toBe(202);
  const { rows } = await api.sql.query(
    `SELECT ca_rotation -> 'replaceSigningKey' AS asked FROM clusters WHERE name = 'signed'`,
  );
  expect(rows).toEqual([{ asked: true }]);
});

test('pause and resume are idempotent, audited, and enqueue a reconcile', async () => {
  await sync(managed('held'));
  expect((await get('clusters/held')).body.pause).toBeNull();
  expect((await post('held:pause', { reason: ' ' })).status).toBe(422);
  const first = await post('held:pause', { reason: 'audit' });
  expect(first.body.pause).toEqual({
    by: expect.stringMatching(/^token:operator/),
    at: expect.any(String),
    reason: 'audit',
  });
  expect((await post('held:pause', { reason: 'audit' })).body).toEqual(first.body);
  expect((await post('held:pause', { reason: 'longer audit' })).body.pause.reason).toBe('longer audit');
  expect((await sync(managed('held'))).body.warnings).toContainEqual(
    expect.objectContaining({ code: 'CLUSTER_PAUSED', reason: expect.stringContaining('longer audit') }),
  );
  expect((await post('held:resume?dryRun=true')).body.consequences).toHaveLength(1);
  expect((await get('clusters/held')).body.pause.reason).toBe('longer audit');
  expect((await post('held:resume')).body.pause).toBeNull();
  expect((await post('held:resume')).status).toBe(200);
  expect(await audited('held')).toEqual([
    ['cluster.pause', 'audit'],
    ['cluster.pause', 'longer audit'],
    ['cluster.resume', null],
  ]);
  const hints = await api.sql.query(`SELECT 1 FROM outbox WHERE hint_key = 'cluster:' || $1`, [
    first.body.id,
  ]);
  expect(hints.rows).toHaveLength(4);
  expect((await post('none:pause', { reason: 'x' })).body.code).toBe('CLUSTER_NOT_FOUND');
});
