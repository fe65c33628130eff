/** Runs an agent as the whole process: settings, logging, signals and exit codes. */
import { warnOfNode } from '../../platform/node-fixes';
import { Agent } from './agent';
import { AgentLog } from './agent-log';
import {
  readAgentSettings,
  Reader,
  SettingsError,
  type AgentSettings,
  type Environment,
} from './agent-settings';
import { fetchCa } from './fetch-ca';
import { ProviderError, type BaseProvider } from './infra-provider';

/** The exit code for invalid configuration (sysexits), so that a supervisor can distinguish it from a crash. */
const EX_CONFIG = 78;

export interface AgentDefinition {
  readonly kind: string;
  /** The agent's version, shown to operators. */
  readonly softwareVersion: string;
  /** The interval between inventories. The default is one minute. */
  readonly inventoryMs?: number;
  /** Throw a `ProviderError` to report invalid configuration. */
  readonly createProvider: (settings: AgentSettings, log: AgentLog) => BaseProvider | Promise<BaseProvider>;
}

/** Reads the AGENT_* variables of `env`, and serves requests until SIGINT or SIGTERM. */
export function runAgent(env: Environment, definition: AgentDefinition): void {
  const start = async (): Promise<void> => startAgent(readAgentSettings(new Reader(env)), definition);
  start().catch(reportStartFailure);
}

export async function startAgent(
  settings: AgentSettings,
  { kind, softwareVersion, inventoryMs, createProvider }: AgentDefinition,
): Promise<void> {
  const { name, endpoint, site, caUrl, caFile } = settings;
  const log = new AgentLog((line) => process.stdout.write(line), { agent: name }, settings.logLevel);
  const flaws = warnOfNode(process.versions.node);
  if (flaws !== undefined) {
    // The simulated provider has no credentials to lose.
    log[kind === 'simulated' ? 'info' : 'warn'](flaws);
  }
  const stopping = new AbortController();
  const agent = new Agent({
    ...settings,
    provider: await createProvider(settings, log),
    inventoryMs,
    softwareVersion,
    kind,
    log,
  });
  const stop = (): void => {
    log.info('stopping');
    stopping.abort();
    agent.stop().then(
      () => process.exit(0),
      (error: unknown) => {
        log.error('could not stop cleanly', {
          reason: error instanceof Error ? error.message : String(error),
        });
        process.exit(1);
      },
    );
  };
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, stop);
  }
  // Stop when the supervisor exits, for any reason.
  process.once('disconnect', stop);
  log.info('started', { provider: kind, endpoint, site });
  if (caUrl !== undefined) {
    await fetchCa({ caUrl, caFile, log, signal: stopping.signal });
  }
  if (!stopping.signal.aborted) {
    agent.start();
  }
}

export function reportStartFailure(error: unknown): void {
  const known = error instanceof SettingsError || error instanceof ProviderError;
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  process.stderr.write(`${known ? error.message : text}\n`);
  process.exitCode = known ? EX_CONFIG : 1;
}
