/** What the API answers, and how soon: what its error budget is counted by (monitoring/alerts.yaml). */
import type { FastifyInstance } from 'fastify';
import type { Metrics } from '../metrics/metrics';

/** It lasts for as long as somebody looks. */
const WATCH = /\/watch$/;

/** Before any route is there: a hook is only of those that follow. */
export function countRequests(fastify: FastifyInstance, metrics: Metrics): void {
  const answered = metrics.counter('http_requests_total', 'Completed HTTP requests.', [
    'method',
    'route',
    'status',
  ]);
  const seconds = metrics.histogram('http_request_duration_seconds', 'Duration of an HTTP request.', [
    'method',
  ]);
  fastify.addHook('onResponse', (request, reply, done) => {
    const { method } = request;
    // The pattern, never the path: that has names of tenants and clusters. The router writes a colon as two.
    const route = request.routeOptions.url?.replaceAll('::', ':') ?? 'none';
    answered.inc({ method, route, status: String(reply.statusCode) });
    if (!WATCH.test(route)) {
      seconds.observe({ method }, reply.elapsedTime / 1000);
    }
    done();
  });
}
