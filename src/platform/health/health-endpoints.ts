/** /healthz, /readyz and /metrics, served by the API and by the health server of other roles. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { createServer, type Server } from 'node:http';
import type { Config } from '../config/config';
import type { HealthRegistry } from './health-registry';

export interface HealthResponse {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

export interface HealthSources {
  readonly health: HealthRegistry;
  readonly metrics: () => Promise<string>;
  readonly mayReadMetrics: (authorization: string | undefined) => boolean;
}

/** Metrics cover all tenants, so a tenant-facing listener requires a token. */
export function readersOfMetrics(config: Config): HealthSources['mayReadMetrics'] {
  const { METRICS_TOKEN: token } = config.values;
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  return (authorization = '') =>
    token === undefined
      ? !config.has('api')
      : timingSafeEqual(digest(authorization), digest(`Bearer ${token}`));
}

export const HEALTH_PATHS = ['/healthz', '/readyz', '/metrics'] as const;
export type HealthPath = (typeof HEALTH_PATHS)[number];

const isHealthPath = (path: string): path is HealthPath => (HEALTH_PATHS as readonly string[]).includes(path);

const json = (status: number, value: unknown): HealthResponse => ({
  status,
  contentType: 'application/json; charset=utf-8',
  body: `${JSON.stringify(value)}\n`,
});

/** The response to an API request while the server cannot start. Clients retry it, unlike a 404. */
export const STARTING = json(503, { status: 'waiting for the database' });

export async function answerHealth(
  path: HealthPath,
  { health, metrics, mayReadMetrics }: HealthSources,
  authorization: string | undefined,
): Promise<HealthResponse> {
  switch (path) {
    case '/healthz':
      return json(200, { status: 'ok' }); // responding at all proves liveness
    case '/readyz': {
      const readiness = await health.readiness();
      return json(readiness.ready ? 200 : 503, readiness);
    }
    case '/metrics':
      if (!mayReadMetrics(authorization)) {
        return json(401, { status: "send this process's METRICS_TOKEN as a bearer token" });
      }
      return { status: 200, contentType: 'text/plain; version=0.0.4; charset=utf-8', body: await metrics() };
  }
}

/**
 * Creates the health and metrics server for a process that does not serve the API. The caller starts it. Other paths get
 * `otherwise`.
 */
export function createHealthServer(
  sources: HealthSources,
  otherwise = json(404, { status: 'not found' }),
): Server {
  return createServer((request, response) => {
    // Do not parse this as a URL: an unauthenticated client may send anything.
    const [path = ''] = (request.url ?? '').split('?');
    const known = request.method === 'GET' && isHealthPath(path);
    const answer = known
      ? answerHealth(path, sources, request.headers.authorization)
      : Promise.resolve(otherwise);
    answer
      .catch(() => json(500, { status: 'failed' }))
      .then(({ status, contentType, body }) => {
        response.writeHead(status, { 'content-type': contentType, 'cache-control': 'no-store' }).end(body);
      })
      .catch(() => response.destroy());
  });
}
