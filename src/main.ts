/** The server: reads the configuration and runs the roles that it names. */
import 'reflect-metadata';
import { AppModule } from './app/app.module';
import { runServer } from './app/main-lifecycle';
import { ConfigError, loadConfig } from './platform/config/config';
import { CONSOLE_DIR, serveConsole } from './platform/http/console';
import { countRequests } from './platform/http/count-requests';
import { Metrics } from './platform/metrics/metrics';
import { createFastifyAdapter } from './platform/http/fastify-adapter';
import { startWatchdog } from './platform/lifecycle/watchdog';
import { awaitDatabase } from './app/await-database';

/** Wrong configuration: sysexits' EX_CONFIG, so that a supervisor can tell it from a crash. */
const EX_CONFIG = 78;

async function main(): Promise<void> {
  // The supervisor of the embedded default is gone, however it ended.
  process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));
  const config = loadConfig(process.env);
  startWatchdog();
  const metrics = new Metrics();
  metrics.collectProcess();
  await runServer({
    config,
    prepare: (warn) => awaitDatabase(config.values, warn),
    module: () => AppModule.forRoles(config, metrics),
    adapter: () => createFastifyAdapter({ trustedProxies: config.values.TRUSTED_PROXIES }),
    configureHttp: (app) => {
      const fastify = app.getHttpAdapter().getInstance();
      countRequests(fastify, metrics);
      serveConsole(fastify, {
        dir: CONSOLE_DIR,
        isSecure: config.values.PUBLIC_URL.startsWith('https:'),
      });
    },
    metrics: () => metrics.registry.metrics(),
  });
}

main().catch((error: unknown) => {
  const known = error instanceof ConfigError;
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  process.stderr.write(`quorate: ${known ? error.message : text}\n`);
  process.exit(known ? EX_CONFIG : 1);
});
