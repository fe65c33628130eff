import { managed, startAcmeApi, type AcmeApi } from '../support/acme-api';
import type { Answered, TestApi } from '../support/api';

describe("a cluster's rollout", () => {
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

  /** Stores the status that a reconcile of the latest template would write. */
  function reconcileTo(name: string, reason: string, status = 'False'): Promise<unknown> {
    const conditions = [{ type: 'TalosUpToDate', status, reason, message: '', lastTransitionTime: '' }];
    return api.sql.query(
      `WITH begun AS (UPDATE operations SET state = 'Running' WHERE cluster_name = $1 AND state = 'Pending')
       UPDATE clusters SET observed_generation = generation, conditions = $2 WHERE name = $1`,
      [name, JSON.stringify(conditions)],
    );
  }

  const conditionsOf = async (name: string): Promise<unknown> =>
    (await get(`clusters/${name}/upgrade`)).body.conditions;
  const unchecked = [{ status: 'Unknown', reason: 'NotReconciled' }];

  test('upgrade:retry is accepted only for a halted upgrade', async () => {
    const first = await sync(managed('halted'));
    const retry = (): Promise<Answered> =>
      api.send('POST', 'tenants/acme/clusters/halted/upgrade:retry', { token: operator, body: {} });
    expect((await retry()).body).toMatchObject({ status: 409, code: 'NOTHING_TO_RETRY' });
    await api.sql.query(
      `UPDATE clusters SET conditions = '[{"type": "TalosUpToDate", "status": "False", "reason": "RolledBack", "message": "", "lastTransitionTime": ""}]' WHERE name = 'halted'`,
    );
    const answer = await retry();
    expect(answer.body).toMatchObject({ kind: 'upgrade', state: 'Pending', cluster: 'halted' });
    expect((await get(`operations/${first.body.id}`)).body.message).toBe('superseded by upgrade retry');
    const [row] = (await api.sql.query(`SELECT upgrade_retried_at AS at FROM clusters WHERE name = 'halted'`))
      .rows;
    expect(row).toEqual({ at: expect.any(Date) });
  });

  test('a retry ends the state Halted at once, and a reconcile that fails again brings it back', async () => {
    const stateOf = async (): Promise<string> => (await get('clusters/again/upgrade')).body.state as string;
    const fail = async (): Promise<void> => {
      await reconcileTo('again', 'RolledBack');
      await api.sql.query(
        `UPDATE operations SET state = 'Failed', finished_at = now() WHERE cluster_name = 'again'`,
      );
    };
    await sync(managed('again'));
    await fail();
    expect(await stateOf()).toBe('Halted');
    await post('again/upgrade:retry');
    expect(await stateOf()).toBe('Running');
    expect(await conditionsOf('again')).toMatchObject(unchecked);
    expect((await post('again/upgrade:pause', { reason: 'sale' })).body.state).toBe('Paused');
    await fail();
    expect(await stateOf()).toBe('Halted');
  });

  test('an upgrade can be paused, resumed, aborted and retried', async () => {
    await sync(managed('rolling'));
    await reconcileTo('rolling', 'AllAtVersion', 'True');
    const stateOf = async (): Promise<string> => (await get('clusters/rolling/upgrade')).body.state as string;
    expect(await stateOf()).toBe('Idle');
    expect((await post('rolling/upgrade:abort', { reason: 'x' })).body.code).toBe('NOTHING_TO_ABORT');
    expect((await post('rolling/upgrade:pause', { reason: 'sale' })).body).toMatchObject({
      state: 'Paused',
      talosVersion: '1.8.2',
      hold: { reason: 'sale' },
    });
    await post('rolling/upgrade:pause', { reason: 'sale' });
    expect((await post('rolling/upgrade:resume')).body).toMatchObject({ state: 'Idle', hold: null });
    await reconcileTo('rolling', 'Upgrading');
    expect(await stateOf()).toBe('Running');
    expect((await post('rolling/upgrade:abort', { reason: 'wrong' })).body.state).toBe('Aborted');
    expect((await post('rolling/upgrade:abort', { reason: 'again' })).body.hold.reason).toBe('wrong');
    expect((await post('rolling/upgrade:resume')).body.code).toBe('UPGRADE_ABORTED');
    expect((await post('rolling/upgrade:retry')).body.kind).toBe('upgrade');
    expect(await stateOf()).toBe('Running');
    await post('rolling/upgrade:abort', { reason: 'wrong' });
    expect((await sync(managed('rolling').replace('v1.8.2', 'v1.8.3'))).status).toBe(202);
    expect(await stateOf()).toBe('Running');
    const audited = await api.sql.query({
      text: `SELECT action, detail->>'reason' FROM audit_events WHERE object = 'cluster/rolling' AND action ~ '-upgrade$' ORDER BY seq`,
      rowMode: 'array',
    });
    expect(audited.rows).toEqual([
      ['cluster.pause-upgrade', 'sale'],
      ['cluster.resume-upgrade', null],
      ['cluster.abort-upgrade', 'wrong'],
      ['cluster.retry-upgrade', null],
      ['cluster.abort-upgrade', 'wrong'],
    ]);
  });

  test.each([
    ['AllAtVersion', 'True', 'Unknown'],
    ['Upgrading', 'False', 'Unknown'],
    ['RolledBack', 'False', 'False'],
  ])('after a sync, a condition that was %s (%s) is %s', async (reason, before, after) => {
    const name = reason.toLowerCase();
    await sync(managed(name));
    await reconcileTo(name, reason, before);
    expect(await conditionsOf(name)).toMatchObject([{ status: before, reason }]);
    await sync(managed(name).replace('v1.8.2', 'v1.8.3'));
    expect(await conditionsOf(name)).toMatchObject([{ status: after }]);
  });

  test.each([
    ['pause', 'resume', 'Paused'],
    ['pause', 'abort', 'Paused'],
    ['abort', 'retry', 'Aborted'],
  ])('after %s and %s, a condition that still says %s is Unknown', async (first, second, reason) => {
    const name = `${first}-${second}`;
    await sync(managed(name));
    await post(`${name}/upgrade:${first}`, { reason: 'sale' });
    await reconcileTo(name, reason);
    expect(await conditionsOf(name)).toMatchObject([{ status: 'False', reason }]);
    await post(`${name}/upgrade:${second}`, second === 'abort' ? { reason: 'wrong' } : {});
    expect(await conditionsOf(name)).toMatchObject(unchecked);
  });

  test('a running rollout names the pause of its cluster until that ends', async () => {
    await sync(managed('held'));
    await post('held:pause', { reason: 'audit' });
    expect((await get('clusters/held/upgrade')).body).toMatchObject({
      state: 'Running',
      hold: null,
      clusterPause: { reason: 'audit' },
    });
    await post('held:resume');
    expect((await get('clusters/held/upgrade')).body.clusterPause).toBeNull();
  });
});
