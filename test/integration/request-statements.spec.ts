/** SQL statements per API read, watch event and agent call. None may grow with the number of clients or objects. */
import { setTimeout } from 'node:timers/promises';
import { Authenticator } from '../../src/modules/access/authenticator';
import { newId } from '../../src/platform/ids';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { countStatements } from '../support/count-statements';
import { EventStream } from '../support/event-stream';
import {
  createProviderFixture,
  machine,
  type ProviderFixture,
  type TestAgent,
  type TestProvider,
} from '../support/provider-fixture';

/** Authentication, BEGIN, the tenant setting and COMMIT. */
const OVERHEAD = 4;

describe('the API', () => {
  let api: TestApi;
  let tokens: string[];
  beforeAll(async () => {
    api = await createTestApi();
    await api.app.listen(0, '127.0.0.1');
    tokens = [];
    while (tokens.length < 20) {
      const token = await api.token('acme', 'operator');
      const body = { template: managedTemplate(`cluster-${tokens.push(token)}`) };
      expect((await api.send('POST', 'tenants/acme/templates:sync', { token, body })).status).toBe(202);
    }
    await api.publish();
  });
  afterAll(() => api.close());

  const authenticateAll = (): Promise<unknown> =>
    Promise.all(tokens.map((token) => api.app.get(Authenticator, { strict: false }).authenticate(token)));
  // Recording a token's use costs a statement once a minute.
  beforeEach(() => api.sql.query(`UPDATE api_tokens SET last_used_at = now() + interval '1 hour'`));

  test.each(['clusters', 'clusters/cluster-1'])('reads %s with one query', async (path) => {
    const get = async (): Promise<void> => {
      expect((await api.send('GET', `tenants/acme/${path}`, { token: tokens[0] ?? '' })).status).toBe(200);
    };
    expect(await countStatements(get)).toBeLessThanOrEqual(OVERHEAD + 1);
  });

  test('authenticates concurrent requests with one statement', async () => {
    expect(await countStatements(authenticateAll)).toBe(1);
  });

  test('reads a change once for all watches', async () => {
    const url = `${await api.app.getUrl()}/api/v1/tenants/acme/watch?begin=now`;
    const streams = await Promise.all(
      tokens.map(async (token) => {
        const stream = new EventStream(url);
        await stream.open(token);
        await stream.next();
        return stream;
      }),
    );
    const change = async (): Promise<void> => {
      await api.sql.query(
        `INSERT INTO outbox (tenant_id, kind, object_id, change, seq, published_at)
         SELECT tenant_id, 'Cluster', id, 'updated', nextval('outbox_published_seq'), now() FROM clusters LIMIT 1;
         NOTIFY quorate_changes`,
      );
      await Promise.all(streams.map((stream) => stream.until(({ event }) => event === 'MODIFIED')));
    };
    // The first changes overlap with each watch's initial read.
    const counts = [];
    while (counts.length < 10) {
      await setTimeout(50);
      counts.push((await countStatements(change)) - 1);
    }
    streams.forEach((stream) => stream.close());
    expect(Math.min(...counts)).toBeLessThanOrEqual(OVERHEAD + 2);
  });
});

describe('an agent', () => {
  let world: ProviderFixture;
  let provider: TestProvider;
  let agent: TestAgent;
  beforeAll(async () => {
    world = await createProviderFixture();
    provider = await world.provider(await world.tenant('tenant'));
    agent = await world.join(provider);
  });
  afterAll(() => world.close());

  test('polls without a transaction while there is no work', async () => {
    await world.request(provider, { phase: 'Provisioned' });
    expect(await countStatements(() => agent.offered())).toBe(2);
    expect(
      await countStatements(() => agent.call('pollPowerOperations', { waitSeconds: 0, maxOperations: 1 })),
    ).toBe(2);
  });

  test('sends a heartbeat with one query, and one more when the provider becomes healthy', async () => {
    const heartbeat = (): Promise<number> =>
      countStatements(() => agent.call('heartbeat', { softwareVersion: '1', inFlight: 0 }));
    const first = await heartbeat();
    const second = await heartbeat();
    expect(second).toBeLessThanOrEqual(OVERHEAD + 1);
    expect(first).toBe(second + 1);
  });

  test('repeats an inventory of 200 machines with five queries', async () => {
    const machines = Array.from({ length: 200 }, (_, n) => machine(`vm-${n}`, newId()));
    const report = (): Promise<unknown> => agent.call('reportInventory', { machines });
    await report();
    expect(await countStatements(report)).toBeLessThanOrEqual(OVERHEAD + 5);
  });
});
