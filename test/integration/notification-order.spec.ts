/** The order of a webhook's notifications and the ends of incidents. Time passes only by backdating the deliveries. */
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { deleteClusterRows, recordEvent } from '../../src/database/statements/write-cluster-state';
import {
  NotificationRepository,
  type AttemptResult,
} from '../../src/modules/notifications/notification.repository';
import { queueNotifications } from '../../src/modules/notifications/queue-notifications';
import { WebhookDeliveries } from '../../src/modules/notifications/webhook-deliveries';
import { WebhookSecrets } from '../../src/modules/notifications/webhook-secrets';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';

const ACCEPTED: AttemptResult = { responseStatus: 200, error: null };
const BUSY: AttemptResult = { responseStatus: 503, error: 'the receiver returned HTTP 503' };
const DOWN = 'shop is down';
const RECOVERED = 'shop is available again';
const RESTORED = 'shop was restored from a backup';

let api: TestApi;
let token: string;
let repository: NotificationRepository;
const clusterIds: Record<string, string> = {};
let answer: (summary: string) => AttemptResult;
/** The summaries that the Slack channel has accepted, and those of all requests. */
let channel: string[];
let requests: string[];

const call = (method: 'GET' | 'POST' | 'DELETE', path: string, body?: object): Promise<Answered> =>
  api.send(method, `tenants/acme/${path}`, { token, body });

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  repository = new NotificationRepository(api.app.get(SystemPrisma));
  for (const name of ['shop', 'blog', 'brief']) {
    await call('POST', 'templates:sync', { template: managedTemplate(name) });
    clusterIds[name] = (await call('GET', `clusters/${name}`)).body.id;
  }
  await call('POST', 'webhooks', { name: 'chat', format: 'slack', url: 'https://chat.test/' });
});
beforeEach(async () => {
  await api.sql.query('DELETE FROM webhook_deliveries');
  answer = () => BUSY;
  channel = [];
  requests = [];
});
afterAll(() => api.close());

function receive(body: string): AttemptResult {
  const summary = (JSON.parse(body) as { text: string }).text.replace(/^Cluster acme\/| \(delayed .*/g, '');
  const result = answer(summary);
  requests.push(summary);
  if (result.error === null) {
    channel.push(summary);
  }
  return result;
}

/** Runs the job until it has nothing to send. */
async function deliver(): Promise<void> {
  await api.publish();
  await queueNotifications(repository);
  for (let run = 0; run < 50; run += 1) {
    const before = requests.length;
    const deliveries = new WebhookDeliveries({
      repository,
      secrets: api.app.get(WebhookSecrets),
      sender: { send: ({ body }) => Promise.resolve(receive(body)) },
      onAttempt: () => undefined,
      onDropped: () => undefined,
      onError: (error) => {
        throw error;
      },
    });
    await deliveries.startDue();
    await deliveries.settled();
    if (requests.length === before) {
      return;
    }
  }
  throw new Error('the job keeps sending');
}

async function raise(reason: string, cluster = 'shop'): Promise<void> {
  const owner = { tenantId: api.tenantIds.acme, id: clusterIds[cluster] ?? '' };
  await recordEvent(api.app.get(SystemPrisma), owner, { type: 'Warning', reason, message: 'why' });
  await deliver();
}

async function pass(...periods: readonly number[]): Promise<void> {
  for (const seconds of periods) {
    const columns = ['created_at', 'last_attempt_at', 'next_attempt_at', 'claimed_until'];
    const changes = columns.map((column) => `${column} = ${column} - $1 * interval '1 second'`);
    await api.sql.query(`UPDATE webhook_deliveries SET ${changes.join()}`, [seconds]);
    await deliver();
  }
}

/** Raises an event whose first four attempts fail, so that the next is half an hour away. */
async function raiseInOutage(reason: string, cluster?: string): Promise<void> {
  await raise(reason, cluster);
  await pass(30, 5, 60, 300);
}

const refusing =
  (...refused: readonly string[]) =>
  (summary: string): AttemptResult =>
    refused.includes(summary) ? BUSY : ACCEPTED;

const oldest = async (): Promise<Answered['body']> =>
  (await call('GET', 'webhooks/chat/deliveries')).body.items.at(-1);

test('a cluster that goes down and recovers during an outage of Slack is last said to be available', async () => {
  await raise('ClusterUnreachable');
  await pass(5, 60, 25);
  await raise('ClusterUnavailable');
  await pass(30, 5, 65);
  answer = () => ACCEPTED;
  await raise('ClusterRecovered');
  const atOnce = [...channel];
  await pass(360, 36_000);
  expect(atOnce).toEqual(['shop does not respond to probes', DOWN, RECOVERED]);
  expect(channel).toEqual(atOnce);
});

test('a receiver that returns only after the recovery gets the outage first, although its retry is not due', async () => {
  await raiseInOutage('ClusterUnavailable');
  await raise('ClusterRecovered');
  await pass(30, 5);
  answer = () => ACCEPTED;
  await pass(60);
  expect(channel).toEqual([DOWN, RECOVERED]);
});

test('ten new messages each retry a pending one, which keeps its schedule and its remaining attempts', async () => {
  await raiseInOutage('ClusterUnavailable');
  const before = await oldest();
  for (let count = 0; count < 10; count += 1) {
    await raise('Restored');
  }
  expect(await oldest()).toMatchObject({
    state: 'Pending',
    attempts: Number(before.attempts) + 10,
    nextAttemptAt: before.nextAttemptAt,
  });
  await pass(1800);
  const { nextAttemptAt, lastAttemptAt } = await oldest();
  expect(Math.round((Date.parse(nextAttemptAt) - Date.parse(lastAttemptAt)) / 3_600_000)).toBe(2);
});

test("a message that keeps failing delays its cluster's next one by 30 seconds, no other cluster's, and still arrives", async () => {
  answer = refusing(DOWN);
  await raiseInOutage('ClusterUnavailable');
  await raise('Restored');
  await raise('ClusterRecovered', 'blog');
  expect(channel.splice(0)).toEqual(['blog is available again']);
  await pass(30);
  answer = () => ACCEPTED;
  await pass(1800);
  expect(channel).toEqual([RESTORED, DOWN]);
});

test('a new message also retries a pending one behind another that keeps failing', async () => {
  await raiseInOutage('ClusterUnavailable');
  await raiseInOutage('Restored');
  answer = refusing(DOWN);
  await raise('WorkersLost');
  expect(channel).toEqual([RESTORED]);
});

test("a delivered end drops its incident's overtaken messages, but not another incident's or a later outage", async () => {
  await raiseInOutage('ClusterUnavailable');
  await raise('WorkersLost');
  await raise('ClusterRecovered');
  await raise('ClusterAtRisk');
  await pass(30, 5);
  expect(await oldest()).toMatchObject({ state: 'Pending' });
  answer = (summary) => (summary === RECOVERED ? ACCEPTED : BUSY);
  await pass(60);
  answer = () => ACCEPTED;
  await pass(36_000);
  expect(channel).toEqual([RECOVERED, 'shop has lost workers', 'shop is at risk']);
  expect(await oldest()).toMatchObject({ state: 'Failed', error: expect.stringContaining('dropped') });
});

test('after a Retry-After of ten minutes, nothing is sent for that long, and then everything in order', async () => {
  await raiseInOutage('ClusterUnavailable');
  await raise('ClusterRecovered');
  answer = () => ({ ...BUSY, pauseMs: 600_000 });
  await pass(30);
  answer = () => ACCEPTED;
  await pass(300);
  expect(channel).toEqual([]);
  await pass(300);
  expect(channel).toEqual([DOWN, RECOVERED]);
});

test('a cluster that is deleted while it is down ends that incident, except for a webhook that lists its types', async () => {
  const events = ['cluster.recovered', 'workers.recovered'];
  await call('POST', 'webhooks', { name: 'listed', format: 'slack', url: 'https://chat.test/', events });
  answer = refusing('brief is down');
  await raise('BackupMissed', 'brief');
  await raise('BackupRecovered', 'brief');
  await raiseInOutage('ClusterUnavailable', 'brief');
  await call('DELETE', 'clusters/brief');
  const cluster = { id: clusterIds['brief'], tenantId: api.tenantIds.acme } as Parameters<
    typeof deleteClusterRows
  >[1];
  await api.app
    .get(SystemPrisma)
    .$transaction((tx) => deleteClusterRows(tx, cluster, `cluster:${cluster.id}`));
  answer = () => ACCEPTED;
  await deliver();
  await call('DELETE', 'webhooks/listed');
  expect(channel).toEqual([
    'brief is overdue for a backup',
    'brief is no longer overdue for a backup',
    'brief is down',
    'brief was deleted, which ends the alert about its availability',
  ]);
});
