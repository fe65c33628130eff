/** The work behind a long response ends when its client disconnects. */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import { AuditTrail } from '../../src/modules/audit/audit-trail';
import { VerifyAuditHandler } from '../../src/modules/audit/verify-audit.query';
import { Authenticator } from '../../src/modules/access/authenticator';
import { ScrapeClusterHandler } from '../../src/modules/monitoring/prometheus.query';
import { createTestApi, type TestApi } from '../support/api';

let api: TestApi;
let admin: string;
beforeAll(async () => {
  api = await createTestApi();
  admin = await api.token('acme', 'admin');
  await api.app.listen(0, '127.0.0.1');
});
afterEach(() => jest.restoreAllMocks());
afterAll(() => api.close());

/** Sends a request, and disconnects while the server authenticates it. */
function getAndLeave(path: string): void {
  const server = api.app.getHttpServer();
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const arrived = once(server, 'request') as Promise<[unknown, ServerResponse]>;
  const authenticator = api.app.get(Authenticator, { strict: false });
  const authenticate = authenticator.authenticate.bind(authenticator);
  jest.spyOn(authenticator, 'authenticate').mockImplementationOnce(async (...args) => {
    const [, response] = await arrived;
    client.destroy();
    await new Promise((resolve) => response.once('close', resolve));
    return authenticate(...args);
  });
  client.write(
    `GET /api/v1/tenants/acme/${path} HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${admin}\r\n\r\n`,
  );
}

test('a scrape whose client left during authentication is already aborted when it starts', async () => {
  const isAborted = new Promise((resolve) =>
    jest.spyOn(ScrapeClusterHandler.prototype, 'execute').mockImplementation(({ ended }) => {
      resolve(ended.aborted);
      return Promise.resolve([]);
    }),
  );
  getAndLeave('clusters/shop/prometheus');
  expect(await isAborted).toBe(true);
});

test('an audit verification whose client has left reads no rows', async () => {
  const readPage = jest.spyOn(api.app.get(AuditTrail, { strict: false }), 'after');
  const handler = api.app.get(VerifyAuditHandler, { strict: false });
  const execute = handler.execute.bind(handler);
  const ended = new Promise((resolve) =>
    jest.spyOn(handler, 'execute').mockImplementation((query) => execute(query).finally(() => resolve(true))),
  );
  getAndLeave('audit:verify');
  await ended;
  expect(readPage).not.toHaveBeenCalled();
});
