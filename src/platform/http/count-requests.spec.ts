import { Metrics } from '../metrics/metrics';
import { countRequests } from './count-requests';
import { createFastifyAdapter } from './fastify-adapter';

test('requests are counted by route pattern, without tenant or cluster names', async () => {
  const metrics = new Metrics();
  const fastify = createFastifyAdapter().getInstance();
  countRequests(fastify, metrics);
  fastify.get('/tenants/:tenant/clusters', async () => ({}));
  fastify.get('/tenants/:tenant/broken', () => Promise.reject(new Error('no')));
  fastify.get('/tenants/:tenant/clusters::summary', async () => ({}));
  fastify.get('/tenants/:tenant/watch', async () => '');
  for (const path of ['clusters', 'clusters', 'broken', 'clusters:summary', 'watch', 'unknown']) {
    await fastify.inject(`/tenants/acme/${path}?search=shop`);
  }

  const text = await metrics.registry.metrics();
  expect(text).not.toMatch(/acme|shop/);
  expect(text.split('\n').filter((line) => /^quorate_http.*(total|count)\{/.test(line))).toEqual([
    'quorate_http_requests_total{method="GET",route="/tenants/:tenant/clusters",status="200"} 2',
    'quorate_http_requests_total{method="GET",route="/tenants/:tenant/broken",status="500"} 1',
    'quorate_http_requests_total{method="GET",route="/tenants/:tenant/clusters:summary",status="200"} 1',
    'quorate_http_requests_total{method="GET",route="/tenants/:tenant/watch",status="200"} 1',
    'quorate_http_requests_total{method="GET",route="none",status="404"} 1',
    'quorate_http_request_duration_seconds_count{method="GET"} 5',
  ]);
});
