import type { AddressInfo } from 'node:net';
import { NOT_PROBED } from '../../src/domain/planner/model/verdict';
import { createTestApi, type TestApi } from '../support/api';
import { EventStream, type ReceivedFrame } from '../support/event-stream';

const template = (name: string, label = 'a'): string => `kind: Cluster
name: ${name}
labels:
  l: ${label}
kubernetes:
  version: v1.31.1
talos:
  version: v1.8.2
---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: xs
`;

describe('watch', () => {
  let api: TestApi;
  let base: string;
  let token: string;
  const streams: EventStream[] = [];
  beforeAll(async () => {
    api = await createTestApi();
    await api.app.listen(0, '127.0.0.1');
    base = `http://127.0.0.1:${(api.app.getHttpServer().address() as AddressInfo).port}/api/v1`;
    token = await api.token('acme', 'operator');
  });
  afterEach(() => streams.splice(0).forEach((stream) => stream.close()));
  afterAll(() => api.close());

  const watch = (query = '', tenant = 'acme'): EventStream => {
    const stream = new EventStream(`${base}/tenants/${tenant}/watch${query}`);
    streams.push(stream);
    return stream;
  };
  const sync = async (
    name: string,
    label?: string,
    tenant: 'acme' | 'globex' = 'acme',
    as = token,
  ): Promise<void> => {
    const answer = await api.send('POST', `tenants/${tenant}/templates:sync`, {
      token: as,
      body: { template: template(name, label) },
    });
    expect(answer.status).toBe(202);
    await api.publish();
  };
  const isBookmark = (frame: ReceivedFrame): boolean => frame.event === 'BOOKMARK';
  const about =
    (type: string, kind: string) =>
    (frame: ReceivedFrame): boolean =>
      frame.event === type && frame.data.kind === kind;

  describe('after a change of a setting', () => {
    const webhook = { name: 'pager', url: 'https://ops.example.com/quorate' };
    const announced = async (): Promise<number> =>
      (await api.sql.query(`SELECT FROM outbox WHERE kind = 'Tenant'`)).rows.length;

    test('sends the tenant, and changes the revision that only operators see, who still may not watch', async () => {
      const staff = await api.token('platform', 'platform-admin');
      const revision = async (as: string): Promise<unknown> =>
        (await api.send('GET', 'freeze', { token: as })).body['revisions']?.settings;
      const before = await revision(staff);
      expect(await revision(staff)).toBe(before);
      const stream = watch('?begin=now');
      await stream.open(token);
      await stream.until(isBookmark);

      await api.send('PATCH', 'tenants/acme/quota', { token: staff, body: { clusters: 99 } });
      await api.publish();
      const frames = await stream.until(about('MODIFIED', 'Tenant'));
      expect(frames.at(-1)?.data.object).toEqual((await api.send('GET', 'tenants/acme', { token })).body);
      expect(await revision(staff)).not.toBe(before);
      expect(await revision(token)).toBeUndefined();
      expect((await api.send('GET', 'tenants/acme/watch', { token: staff })).status).toBeGreaterThanOrEqual(
        403,
      );
    });

    test('the revision of the clusters changes with a new cluster or verdict, and not with its message', async () => {
      const staff = await api.token('platform', 'platform-admin');
      const seen: unknown[] = [];
      const look = async (): Promise<unknown> =>
        seen.push((await api.send('GET', 'freeze', { token: staff })).body['revisions'].clusters);
      await look();
      await sync('counted', 'a', 'globex', await api.token('globex', 'operator'));
      await look();
      for (const message of ['one', 'two']) {
        const verdict = { ...NOT_PROBED, status: 'unavailable', message };
        await api.sql.query(`UPDATE clusters SET verdict = $1 WHERE name = 'counted'`, [verdict]);
        await look();
      }
      await api.sql.query(`DELETE FROM clusters WHERE name = 'counted'`);
      expect(seen.map((one) => seen.indexOf(one))).toEqual([0, 1, 2, 2]);
    });

    test('an auditor, who may not view the fleet, gets no revision of the clusters', async () => {
      const { body } = await api.send('GET', 'freeze', {
        token: await api.token('platform', 'platform-auditor'),
      });
      expect(body['revisions']).toEqual({ settings: expect.any(String) });
    });

    test.each([
      ['PATCH', 'fleet/quota-defaults', { clusters: 400 }, ['acme', 'globex', 'platform']],
      ['PATCH', 'tenants/globex/quota', { clusters: 400 }, ['globex']],
      ['PUT', 'version-policies/tenants/globex', {}, ['globex']],
      ['POST', 'tenants/platform/webhooks', webhook, ['platform']],
    ] as const)('%s %s with %j is announced to %j', async (method, path, body, tenants) => {
      const staff = await api.token('platform', 'platform-admin');
      await api.sql.query(`DELETE FROM outbox WHERE kind = 'Tenant'`);
      expect((await api.send(method, path, { token: staff, body })).status).toBeLessThan(300);
      const { rows } = await api.sql.query(
        `SELECT t.name FROM outbox o JOIN tenants t ON t.id = o.tenant_id WHERE o.kind = 'Tenant' ORDER BY 1`,
      );
      expect(rows).toEqual(tenants.map((name) => ({ name })));
    });

    test('a read, a dry run and a refused request announce nothing', async () => {
      const admin = await api.token('acme', 'admin');
      await api.send('POST', 'tenants/acme/tokens', { token: admin, body: { name: 'ann', role: 'viewer' } });
      const before = await announced();
      const statuses = [
        await api.send('GET', 'tenants/acme/webhooks', { token: admin }),
        await api.send('POST', 'tenants/acme/access:revoke?dryRun=true', {
          token: admin,
          body: { person: 'ann' },
        }),
        await api.send('POST', 'tenants/acme/webhooks', { token: admin, body: webhook }),
        await api.send('POST', 'tenants/acme/webhooks', { token: admin, body: webhook }),
      ].map(({ status }) => status);
      expect([statuses, await announced()]).toEqual([[200, 200, 201, 409], before + 1]);
    });
  });

  test('sends the current objects, then each change as a GET shows it', async () => {
    await sync('present');
    const stream = watch('?kinds=Cluster,Operation');
    const response = await stream.open(token);
    expect(response.headers.get('content-type')).toBe('text/event-stream');
    const start = await stream.until(isBookmark);
    expect(start.map((f) => [f.event, f.data.kind, f.data.object?.name ?? f.data.object?.cluster])).toEqual([
      ['ADDED', 'Cluster', 'present'],
      ['ADDED', 'Operation', 'present'],
      ['BOOKMARK', undefined, undefined],
    ]);
    await sync('present', 'b');
    const frames = await stream.until(about('MODIFIED', 'Cluster'));
    const shown = await api.send('GET', 'tenants/acme/clusters/present', { token });
    expect(frames.at(-1)?.data.object).toEqual(shown.body);
  });

  test('with begin=now, sends only later changes', async () => {
    await sync('read-before');
    const stream = watch('?kinds=Cluster&begin=now');
    await stream.open(token);
    expect((await stream.until(isBookmark)).map((f) => f.event)).toEqual(['BOOKMARK']);
    await sync('read-before', 'b');
    const frames = await stream.until(about('MODIFIED', 'Cluster'));
    expect(frames.map((f) => f.data.object?.name)).toEqual(['read-before']);
  });

  test('with sinceSeconds, replays only the changes in that period', async () => {
    await sync('long-read');
    await api.sql.query(`UPDATE outbox SET published_at = published_at - interval '1 minute'`);
    await sync('read-meanwhile');
    const stream = watch('?kinds=Cluster&begin=now&sinceSeconds=30');
    await stream.open(token);
    const frames = await stream.until(about('ADDED', 'Cluster'));
    expect(frames.map((f) => f.data.object?.name)).toEqual([undefined, 'read-meanwhile']);
  });

  test('merges several earlier changes of an object into one frame', async () => {
    await sync('quiet');
    await api.sql.query(`UPDATE outbox SET published_at = published_at - interval '1 minute'`);
    await sync('busy');
    for (const label of ['b', 'c', 'd']) {
      await sync('busy', label);
      await sync('quiet', label);
    }
    const stream = watch('?kinds=Cluster&begin=now&sinceSeconds=30');
    await stream.open(token);
    const frames = await stream.until(about('MODIFIED', 'Cluster'));
    expect(frames.map((f) => [f.event, f.data.object?.name])).toEqual([
      ['BOOKMARK', undefined],
      ['ADDED', 'busy'],
      ['MODIFIED', 'quiet'],
    ]);
  });

  test('resumes after the last frame that was seen, without a gap and without repeats', async () => {
    const first = watch('?kinds=Cluster');
    await first.open(token);
    await first.until(isBookmark);
    await sync('one');
    const seen = (await first.until(about('ADDED', 'Cluster'))).at(-1);
    first.close();
    await sync('two');
    await sync('three');
    const second = watch('?kinds=Cluster');
    await second.open(token, seen?.id);
    const names = [(await second.next())?.data.object.name, (await second.next())?.data.object.name];
    expect(names).toEqual(['two', 'three']);
  });

  test('reveals nothing of another tenant, and its tokens do not work there', async () => {
    const other = await api.token('globex', 'operator');
    const stream = watch('?kinds=Cluster');
    await stream.open(token);
    const bookmark = (await stream.until(isBookmark)).at(-1);
    await sync('of-globex', 'a', 'globex', other);
    await sync('of-acme');
    const frames = await stream.until(about('ADDED', 'Cluster'));
    expect(frames.map((f) => f.data.object.name)).toEqual(['of-acme']);
    expect(bookmark?.id).not.toMatch(/^\d+$/);
    const refused = await watch('', 'globex').open(other, bookmark?.id);
    expect([
      refused.status,
      (
        (
          await api.send('GET', 'tenants/globex/watch', {
            token: other,
            headers: { 'last-event-id': String(bookmark?.id) },
          })
        ).body as { code: string }
      ).code,
    ]).toEqual([400, 'RESUME_TOKEN_INVALID']);
  });

  test('answers 410 when the changes since then are no longer kept', async () => {
    const stream = watch('?kinds=Cluster');
    await stream.open(token);
    const id = (await stream.until(isBookmark)).at(-1)?.id;
    await sync('pruned');
    await stream.until(about('ADDED', 'Cluster'));
    await api.sql.query(`SELECT setval('outbox_pruned_seq', (SELECT max(seq) FROM outbox))`);
    const response = await watch('?kinds=Cluster').open(token, id);
    expect(response.status).toBe(410);
  });

  test('ends with an error frame when the token is revoked', async () => {
    const doomed = await api.token('acme', 'viewer');
    const stream = watch('?kinds=Cluster');
    await stream.open(doomed);
    await stream.until(isBookmark);
    await api.sql.query(`UPDATE api_tokens SET revoked_at = now() WHERE role = 'viewer'`);
    await sync('unseen');
    const last = (await stream.until((frame) => frame.event === 'ERROR')).at(-1);
    expect(last?.data.object).toMatchObject({ status: 401, code: 'TOKEN_INVALID' });
    expect(await stream.next()).toBeUndefined();
  });

  test('ends with an error frame when its token is limited to one cluster', async () => {
    const admin = await api.token('acme', 'admin');
    await sync('granted');
    const body = { name: 'narrowed', role: 'viewer' };
    const stream = watch('?kinds=Cluster');
    await stream.open((await api.send('POST', 'tenants/acme/tokens', { token: admin, body })).body.token);
    await stream.until(isBookmark);
    await api.send('PATCH', 'tenants/acme/tokens/narrowed', {
      token: admin,
      body: { clusters: ['granted'] },
    });
    await sync('withheld');
    const frames = await stream.until((frame) => frame.event === 'ERROR');
    expect(frames.at(-1)?.data.object).toMatchObject({ status: 403, code: 'FORBIDDEN' });
  });

  test('a viewer may not watch tokens, and an admin sees new ones without their secrets', async () => {
    const viewer = await api.token('acme', 'viewer');
    expect((await watch('?kinds=Token').open(viewer)).status).toBe(403);
    const admin = await api.token('acme', 'admin');
    const stream = watch('?kinds=Token');
    await stream.open(admin);
    await stream.until(isBookmark);
    const made = await api.send('POST', 'tenants/acme/tokens', {
      token: admin,
      body: { name: 'watched', role: 'viewer' },
    });
    await api.publish();
    const frame = (await stream.until(about('ADDED', 'Token'))).at(-1);
    expect(frame?.data.object.name).toBe('watched');
    expect(JSON.stringify(frame?.data)).not.toContain(made.body.token);
  });

  test('responds to a HEAD request at once', async () => {
    const headers = { authorization: `Bearer ${token}` };
    const signal = AbortSignal.timeout(5_000);
    const { status } = await fetch(`${base}/tenants/acme/watch`, { method: 'HEAD', headers, signal });
    expect(status).toBe(200);
  });

  test('limits one token to twenty watches', async () => {
    const busy = await api.token('acme', 'viewer');
    const responses = [];
    for (let i = 0; i < 21; i += 1) {
      responses.push(await watch('?kinds=Cluster').open(busy));
    }
    expect(responses.map((r) => r.status)).toEqual([...Array.from({ length: 20 }, () => 200), 429]);
  });
});
