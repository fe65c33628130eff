import { Logger, type DynamicModule, type INestApplicationContext, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { DRILL_NOTICE } from '../domain/backups/recovery-drill';
import { findBlockedUrls } from '../platform/config/blocked-urls';
import type { Config } from '../platform/config/config';
import { drillMode } from '../platform/drill-mode';
import {
  answerHealth,
  createHealthServer,
  HEALTH_PATHS,
  readersOfMetrics,
  type HealthSources,
} from '../platform/health/health-endpoints';
import { HealthRegistry, type HealthCheck } from '../platform/health/health-registry';
import { Lifecycle, type Part } from '../platform/lifecycle/lifecycle';
import type { Target } from '../platform/network/machine-dialer';
import { listenOn } from '../platform/plumbing/sockets';
import { createJsonLogger } from '../platform/logging/json-logger';
import { NestJsonLogger } from '../platform/logging/nest-logger';

/** The shutdown deadline: longer than any step waits, and within a container runtime's usual 30 s. */
const STOP_DEADLINE_MS = 15_000;
/** Requests in flight get this long to finish before their connections are closed. */
const DRAIN_MS = 3000;
/** The limit is high because each watch holds a connection. */
const MAX_CONNECTIONS = 20_000;

export interface ServerParts {
  readonly config: Config;
  /** Is called after `prepare`, which finds out whether the database is a recovery drill. */
  readonly module: () => Type | DynamicModule;
  /** Sets request limits and IDs; defaults to plain Fastify. */
  readonly adapter?: () => FastifyAdapter;
  /** Configures the API's prefix, filters and hooks. */
  readonly configureHttp?: (app: NestFastifyApplication) => void | Promise<void>;
  /** Runs before the modules are created. May return a further readiness check. */
  readonly prepare?: (warn: (message: string) => void) => Promise<HealthCheck | undefined>;
  readonly metrics: () => Promise<string>;
}

/** Resolves once the process serves. If a part fails to start, stops the others and rejects. */
export async function runServer(parts: ServerParts): Promise<void> {
  const logger = new NestJsonLogger(createJsonLogger({ level: parts.config.values.LOG_LEVEL }));
  Logger.overrideLogger(logger);
  exitOnCrash(logger);
  for (const problem of findBlockedUrls(parts.config.values)) {
    logger.warn(problem, 'Main');
  }
  const pending = await parts.prepare?.((message) => logger.warn(message, 'Main'));
  announceOrAwaitDrill(logger);
  const app = await createApplication(parts);
  const lifecycle = app.get(Lifecycle);
  const health = app.get(HealthRegistry);
  if (pending !== undefined) {
    health.register('schema', pending);
  }
  const mayReadMetrics = readersOfMetrics(parts.config);
  lifecycle.register(httpPart(app, parts, { health, metrics: parts.metrics, mayReadMetrics }));
  const stop = stopper(app, lifecycle, health, logger);
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => void stop(signal));
  }
  try {
    await app.init();
    await lifecycle.start();
  } catch (error) {
    await lifecycle.stop();
    await app.close();
    throw error;
  }
  health.setServing(true);
  logger.log(
    'serving',
    { roles: parts.config.values.ROLES, httpPort: parts.config.values.HTTP_PORT },
    'Main',
  );
}

async function createApplication({
  config,
  module,
  adapter,
  configureHttp,
}: ServerParts): Promise<INestApplicationContext> {
  const options = { abortOnError: false, bufferLogs: false };
  if (!config.has('api')) {
    return NestFactory.createApplicationContext(module(), options);
  }
  const fastify = adapter?.() ?? new FastifyAdapter();
  const app = await NestFactory.create<NestFastifyApplication>(module(), fastify, options);
  await configureHttp?.(app);
  return app;
}

const isHttp = (app: INestApplicationContext): app is NestFastifyApplication => 'getHttpAdapter' in app;

function httpPart(app: INestApplicationContext, { config }: ServerParts, sources: HealthSources): Part {
  const { HTTP_PORT: port, LISTEN_HOST: host } = config.values;
  return isHttp(app) ? apiPart(app, { port, host }, sources) : healthPart({ port, host }, sources);
}

function apiPart(app: NestFastifyApplication, { port, host }: Target, sources: HealthSources): Part {
  const fastify = app.getHttpAdapter().getInstance();
  // Health routes bypass Nest's router, so they have no prefix, authentication or request log.
  for (const path of HEALTH_PATHS) {
    fastify.get(path, async ({ headers }, reply) => {
      const { status, contentType, body } = await answerHealth(path, sources, headers.authorization);
      return reply
        .code(status)
        .header('content-type', contentType)
        .header('cache-control', 'no-store')
        .send(body);
    });
  }
  return {
    name: 'http',
    stage: 'http',
    async start() {
      fastify.server.maxConnections = MAX_CONNECTIONS;
      await app.listen(port, host);
    },
    async stop() {
      const cut = setTimeout(() => fastify.server.closeAllConnections(), DRAIN_MS);
      await fastify.close();
      clearTimeout(cut);
    },
  };
}

function healthPart({ port, host }: Target, sources: HealthSources): Part {
  const server = createHealthServer(sources);
  return {
    name: 'health server',
    stage: 'http',
    start: async () => {
      await listenOn(server, { port, host });
    },
    stop: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

function stopper(
  app: INestApplicationContext,
  lifecycle: Lifecycle,
  health: HealthRegistry,
  logger: NestJsonLogger,
) {
  let stopping = false;
  return async (signal: string): Promise<void> => {
    if (stopping) {
      return;
    }
    stopping = true;
    logger.log('stopping', { signal }, 'Main');
    health.setServing(false);
    const deadline = setTimeout(() => {
      logger.fatal(`shutdown timed out after ${String(STOP_DEADLINE_MS / 1000)} s`, 'Main');
      process.exit(1);
    }, STOP_DEADLINE_MS);
    await lifecycle.stop();
    await app.close();
    clearTimeout(deadline);
    logger.log('stopped', 'Main');
    process.exit(0);
  };
}

/**
 * A process that started with all its roles exits as soon as its database turns out to be a recovery drill. An orderly stop
 * would let those roles read the drill's records.
 */
function announceOrAwaitDrill(logger: NestJsonLogger): void {
  if (drillMode.isOn) {
    logger.warn(DRILL_NOTICE, 'Main');
    return;
  }
  drillMode.onEnter(() => {
    logger.fatal('the database has become a recovery drill; start this process again to serve it', 'Main');
    process.exit(1);
  });
}

/** Exits on an uncaught error. Another process continues from the database state. */
function exitOnCrash(logger: NestJsonLogger): void {
  const die = (what: string) => (error: unknown) => {
    logger.fatal(what, error, 'Main');
    process.exit(1);
  };
  process.on('uncaughtException', die('uncaught exception'));
  process.on('unhandledRejection', die('unhandled rejection'));
}
