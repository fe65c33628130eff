/** Which API tokens get a warning before they expire, and who hears of it. */
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { DAY_MS } from '../../src/domain/shared/units';
import { NotificationRepository } from '../../src/modules/notifications/notification.repository';
import { queueNotifications } from '../../src/modules/notifications/queue-notifications';
import { TokenWarningRepository } from '../../src/modules/notifications/token-warning.repository';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../support/api';

let api: TestApi;
let token: string;

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  const admins = {
    acme: token,
    globex: await api.token('globex', 'admin'),
    platform: await api.token('platform', 'platform-admin'),
  };
  for (const [tenant, admin] of Object.entries(admins)) {
    await api.send('POST', `tenants/${tenant}/webhooks`, {
      token: admin,
      body: { name: 'pager', url: 'https://ops.test/' },
    });
  }
});
afterAll(() => api.close());

async function post(path: string, body: object): Promise<Answered> {
  const answer = await api.send('POST', `tenants/acme/${path}`, { token, body });
  expect(answer.status).toBeLessThan(300);
  return answer;
}

const lasting = (days: number): object => ({ role: 'viewer', ttlSeconds: days * 86_400 });

/** Runs the job on three workers, and returns the new warnings as `RECEIVER TOKEN`. */
async function warningsAfter(days: number): Promise<string[]> {
  const prisma = api.app.get(SystemPrisma);
  const now = new Date(Date.now() + days * DAY_MS);
  await Promise.all([1, 2, 3].map(() => new TokenWarningRepository(prisma).warn(now)));
  await api.publish();
  await queueNotifications(new NotificationRepository(prisma));
  const { rows } = await api.sql.query<{ warning: string }>(
    `DELETE FROM webhook_deliveries d USING tenants t WHERE t.id = d.tenant_id AND notification ->> 'type' = 'token.expiring'
     RETURNING concat_ws(' ', t.name, substring(notification #>> '{data,detail}' FROM 'token (\\S+) expires')) AS warning`,
  );
  return rows.map(({ warning }) => warning);
}

test('a token for 30 days warns only its tenant, once in its last week, also if it is rotated', async () => {
  await post('tokens', { name: 'deploy', ...lasting(30) });
  expect([await warningsAfter(22), await warningsAfter(24)]).toEqual([[], ['acme deploy']]);
  await post('tokens/deploy:rotate', {});
  expect(await warningsAfter(25)).toEqual([]);
});

test('a token for a week, a revoked one and a login get no warning', async () => {
  await post('tokens', { name: 'week', ...lasting(7) });
  await post('tokens', { name: 'revoked', ...lasting(8) });
  await post('tokens', { name: 'login', ...lasting(8) });
  await api.send('DELETE', 'tenants/acme/tokens/revoked', { token });
  await api.sql.query(`UPDATE api_tokens SET subject = 'idp:ann@acme.test' WHERE name = 'login'`);
  expect(await warningsAfter(2)).toEqual([]);
});

test('an old token that is reissued for two days gets no warning, and one for 60 days gets another', async () => {
  await post('tokens', { name: 'old', ...lasting(8) });
  expect(await warningsAfter(2)).toEqual(['acme old']);
  await api.sql.query(`UPDATE api_tokens SET created_at = now() - interval '1 year' WHERE name = 'old'`);
  await post('tokens/old:reissue', lasting(2));
  expect(await warningsAfter(1)).toEqual([]);
  await post('tokens/old:reissue', lasting(60));
  expect(await warningsAfter(54)).toEqual(['acme old']);
});

test("the warning is among the tenant's events, but not for a token that is limited to a cluster", async () => {
  await post('templates:sync', { template: managedTemplate('shop') });
  const { body } = await post('tokens', { name: 'scoped', clusters: ['shop'], ...lasting(8) });
  await warningsAfter(2);
  const ofAdmin = await api.send('GET', 'tenants/acme/events', { token });
  const ofScoped = await api.send('GET', 'tenants/acme/events', { token: body.token });
  expect(ofAdmin.text).toContain('TokenExpiring');
  expect([ofScoped.status, ofScoped.text.includes('TokenExpiring')]).toEqual([200, false]);
});
