/** How the request metrics count a cluster's failing machine. monitoring/alerts.test.yaml tests the alerts on them. */
import { RestCheckApi } from '../../src/infrastructure/kubernetes/checks/rest-check-api';
import { wholeLines } from '../../src/infrastructure/monitoring/read-exposition';
import { CheckApis } from '../../src/modules/checks/check-api';
import { ControlPlaneRepository } from '../../src/modules/monitoring/control-plane.repository';
import { ControlPlaneScraper } from '../../src/modules/monitoring/control-planes';
import { newId } from '../../src/platform/ids';
import { Metrics } from '../../src/platform/metrics/metrics';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { freePort } from '../support/free-port';

const SHOP = 'tenants/acme/clusters/shop';
const SCRAPE = `${SHOP}/prometheus?component=etcd&machine=cp-1`;
let api: TestApi;
let token: string;

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('acme', 'admin');
  await api.send('POST', 'tenants/acme/templates:sync', {
    token,
    body: { template: managedTemplate('shop') },
  });
  await api.sql.query(`UPDATE clusters SET state = 'Ready', bootstrapped_at = now()`);
});
afterAll(() => api.close());

beforeEach(async () => {
  const planes = api.app.get(ControlPlaneRepository);
  const { rows } = await api.sql.query('SELECT id FROM clusters');
  const [plane] = await planes.find([rows[0].id]);
  const closed = `127.0.0.1:${await freePort()}`;
  const machine = { hostname: 'cp-1', nodeName: 'cp-1', talosEndpoint: closed, kubernetesEndpoint: closed };
  jest.spyOn(planes, 'find').mockResolvedValue([{ ...plane!, machines: [machine] }]);
  api.app.get(Metrics).registry.resetMetrics();
});
afterEach(() => jest.restoreAllMocks());

/** The labels of the one request that was sent, in the counter and in the histogram. */
async function labelsOfRequest(): Promise<object> {
  const { registry } = api.app.get(Metrics);
  const labels = async (name: string) =>
    (await registry.getSingleMetric(name)!.get()).values[0]?.labels ?? {};
  const { status, code } = await labels('quorate_http_requests_total');
  const { relayed } = await labels('quorate_http_request_duration_seconds');
  return { status, code, relayed };
}
const MACHINE_FAILED = { status: '503', code: 'COMPONENT_UNAVAILABLE', relayed: 'true' };

test.each([
  ['GET', SCRAPE, MACHINE_FAILED],
  ['POST', `${SHOP}/checks`, MACHINE_FAILED],
  ['POST', `${SHOP}/checks/CHECK:advance`, MACHINE_FAILED],
  ['DELETE', `${SHOP}/checks/CHECK`, MACHINE_FAILED],
  ['GET', `${SHOP}/logs`, { status: '200', relayed: 'true' }],
  ['GET', SHOP, { status: '200' }],
] as const)('%s %s with an unreachable machine is counted as %j', async (method, path, expected) => {
  await api.send(method, path.replace('CHECK', newId()), { token, ...(method === 'POST' && { body: {} }) });
  expect(await labelsOfRequest()).toEqual(expected);
});

test.each(['identity', 'gzip'])(
  "a scrape in the encoding %s that ends within its first line is the machine's failure",
  async (encoding) => {
    const body = (async function* () {
      yield Buffer.from('etcd_server_has_lea');
    })();
    jest.spyOn(api.app.get(ControlPlaneScraper), 'openMetrics').mockResolvedValue(wholeLines(body));
    const answer = await api.send('GET', SCRAPE, { token, headers: { 'accept-encoding': encoding } });
    expect([answer.body.code, answer.headers['content-encoding']]).toEqual([
      'COMPONENT_UNAVAILABLE',
      undefined,
    ]);
    expect(await labelsOfRequest()).toEqual(MACHINE_FAILED);
  },
);

test("a check whose API server lists the Nodes as garbage is the machine's failure", async () => {
  const garbled = Object.assign(new RestCheckApi(undefined as never, Infinity), {
    send: async () => ({ status: 200, body: '<html>' }),
  });
  jest.spyOn(api.app.get(CheckApis), 'open').mockResolvedValue(garbled);
  await api.send('POST', `${SHOP}/checks`, { token, body: {} });
  expect(await labelsOfRequest()).toEqual(MACHINE_FAILED);
});

test("Quorate's own failure during a scrape is counted as INTERNAL", async () => {
  jest.spyOn(api.app.get(ControlPlaneRepository), 'find').mockRejectedValue(new Error('a bug'));
  await api.send('GET', SCRAPE, { token });
  expect(await labelsOfRequest()).toEqual({ status: '500', code: 'INTERNAL', relayed: 'true' });
});
