/** Watches that wake together share database reads. Each must still get only what its own token may see. */
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { EventStream } from '../support/event-stream';
import { logInJob } from '../support/job-login';

let api: TestApi;
beforeAll(async () => {
  api = await createTestApi();
  await api.app.listen(0, '127.0.0.1');
});
afterAll(() => api.close());

test('concurrent watches keep their own tenant, cluster scope, role and revocation', async () => {
  const admins = { acme: await api.token('acme', 'admin'), globex: await api.token('globex', 'admin') };
  for (const [tenant, name] of [
    ['acme', 'a'],
    ['acme', 'b'],
    ['globex', 'c'],
  ] as const) {
    await api.send('POST', `tenants/${tenant}/templates:sync`, {
      token: admins[tenant],
      body: { template: managedTemplate(name) },
    });
  }
  const createViewer = async (name: string, clusters?: string[]): Promise<string> =>
    (
      await api.send('POST', 'tenants/acme/tokens', {
        token: admins.acme,
        body: { name, role: 'viewer', clusters },
      })
    ).body.token as string;
  // Nothing is published yet, so all watches start at the same sequence number.
  const open = async (tenant: string, token: string) => {
    const stream = new EventStream(
      `${await api.app.getUrl()}/api/v1/tenants/${tenant}/watch?begin=now&kinds=Cluster`,
    );
    await stream.open(token);
    await stream.next();
    const visible = (await api.send('GET', `tenants/${tenant}/clusters`, { token })).body.items as object[];
    return { stream, visible };
  };
  const watches = [
    await open('acme', admins.acme),
    await open('globex', admins.globex),
    await open('acme', await createViewer('all')),
    await open('acme', await createViewer('only-a', ['a'])),
    await open('acme', await createViewer('only-b', ['b'])),
  ];
  const revoked = await open('acme', await createViewer('revoked'));
  await api.send('DELETE', 'tenants/acme/tokens/revoked', { token: admins.acme });
  await api.publish();

  expect(watches.map(({ visible }) => visible.length)).toEqual([2, 1, 2, 1, 1]);
  for (const { stream, visible } of watches) {
    for (const cluster of visible) {
      expect((await stream.next())?.data.object).toEqual(cluster);
    }
    stream.close();
  }
  expect((await revoked.stream.next())?.data).toMatchObject({
    type: 'ERROR',
    object: { code: 'TOKEN_INVALID' },
  });
});

test("a job's watch has only the clusters of its prefix, and ends with its member", async () => {
  const token = await api.token('acme', 'admin');
  for (const name of ['prod', 'pr-7']) {
    await api.send('POST', 'tenants/acme/templates:sync', {
      token,
      body: { template: managedTemplate(name) },
    });
  }
  const job = await logInJob(api, 'acme', { role: 'viewer', clusters: ['pr-*'], preview: true });
  const watchOf = async (tenant: string): Promise<EventStream> =>
    new EventStream(`${await api.app.getUrl()}/api/v1/tenants/${tenant}/watch?kinds=Cluster`);
  expect((await (await watchOf('globex')).open(job.login)).status).toBe(404);
  expect((await (await watchOf('acme')).open(job.idToken)).status).toBe(401);
  const stream = await watchOf('acme');
  await stream.open(job.login);
  const listed = await stream.until(({ data }) => data.type === 'BOOKMARK');
  expect(listed.slice(0, -1).map(({ data }) => data.object.name)).toEqual(['pr-7']);
  await job.remove();
  await api.publish();
  const rest = await stream.until(({ data }) => data.type === 'ERROR');
  expect(JSON.stringify(rest)).not.toContain('"prod"');
});
