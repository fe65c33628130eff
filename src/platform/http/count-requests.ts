/** Request metrics for the API's error budget (monitoring/alerts.yaml). */
import type { FastifyInstance, FastifyRequest } from 'fastify';
import type { Metrics } from '../metrics/metrics';

declare module 'fastify' {
  interface FastifyContextConfig {
    /** The route waits for a cluster's machine, so its duration says little about Quorate. */
    readonly relays?: boolean;
  }
}

/** Watches are not timed, because their duration depends on the client. */
const WATCH = /\/watch$/;

const errorCodes = new WeakMap<FastifyRequest, string>();

/** Labels a request's count with the code of its server error, by which the alerts tell whose failure it is. */
export function noteServerError(request: FastifyRequest, code: string): void {
  errorCodes.set(request, code);
}

/** Call before registering routes: a hook applies only to later ones. */
export function countRequests(fastify: FastifyInstance, metrics: Metrics): void {
  const answered = metrics.counter('http_requests_total', 'Completed HTTP requests.', [
    'method',
    'route',
    'status',
    'code',
  ]);
  const seconds = metrics.histogram('http_request_duration_seconds', 'Duration of an HTTP request.', [
    'method',
    'relayed',
  ]);
  fastify.addHook('onResponse', (request, reply, done) => {
    const { method } = request;
    const { url, config } = request.routeOptions;
    // Use the route pattern, because paths contain tenant and cluster names. The router doubles colons.
    const route = url?.replaceAll('::', ':') ?? 'none';
    const code = errorCodes.get(request);
    answered.inc({ method, route, status: String(reply.statusCode), ...(code !== undefined && { code }) });
    if (!WATCH.test(route)) {
      seconds.observe(
        { method, ...(config.relays === true && { relayed: 'true' }) },
        reply.elapsedTime / 1000,
      );
    }
    done();
  });
}
