/** Request metrics for the API's error budget (monitoring/alerts.yaml). */
import type { FastifyInstance } from 'fastify';
import type { Metrics } from '../metrics/metrics';

/** Watches are not timed, because their duration depends on the client. */
const WATCH = /\/watch$/;

/** Call before registering routes: a hook applies only to later ones. */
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
    // Use the route pattern, because paths contain tenant and cluster names. The router doubles colons.
    const route = request.routeOptions.url?.replaceAll('::', ':') ?? 'none';
    answered.inc({ method, route, status: String(reply.statusCode) });
    if (!WATCH.test(route)) {
      seconds.observe({ method }, reply.elapsedTime / 1000);
    }
    done();
  });
}
