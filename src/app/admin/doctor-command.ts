import type { Command } from 'commander';
import { isDatabaseFull, isDatabaseReadOnly } from '../../platform/unwritable-database';
import { redisOptions } from '../../infrastructure/bullmq/redis-url';
import { ConfigError, loadConfig } from '../../platform/config/config';
import { drillMode } from '../../platform/drill-mode';
import { within } from '../../platform/within';
import { reasonOf } from '../../reconcile/runtime/reason-of';
import { doctorChecks, type Check } from './doctor-checks';

const CHECK_LIMIT_MS = 30_000;

export function declareDoctor(program: Command, env: NodeJS.ProcessEnv, say: (line: string) => void): void {
  program
    .command('doctor')
    .description(
      'Check the database, queue, workers, providers, backup store, issuers, DNS names, secrets and CAs',
    )
    .action(() => runChecks(doctorChecks(env), say));
  program
    .command('check-settings')
    .description('Check the settings as a server does when it starts, without connecting to anything')
    .action(() => {
      const { QUEUE_URL } = loadConfig(env).values;
      if (QUEUE_URL !== undefined) {
        redisOptions(QUEUE_URL);
      }
      say('The settings are valid.');
    });
}

/** Runs all checks, then rejects if any failed. */
export async function runChecks(checks: readonly Check[], say: (line: string) => void): Promise<void> {
  const passed = new Set<string>();
  for (const { name, needs, fix, run, warns, notInDrill } of checks) {
    if (notInDrill === true && drillMode.isOn) {
      passed.add(name);
      say(`skip  ${name}: not used in a recovery drill`);
      continue;
    }
    if (needs !== undefined && !passed.has(needs)) {
      say(`skip  ${name}: needs ${needs}`);
      continue;
    }
    try {
      const result = await within(CHECK_LIMIT_MS, run());
      passed.add(name);
      say(warns === true && typeof result === 'string' ? `warn  ${name}: ${result}` : `ok    ${name}`);
    } catch (error) {
      say(
        `FAIL  ${name}: ${error instanceof ConfigError ? error.message : `${reasonOf(error)}\n      ${fixForRefusedWrite(error) ?? fix}`}`,
      );
    }
  }
  if (passed.size < checks.length) {
    throw new Error(`${checks.length - passed.size} of ${checks.length} checks did not pass`);
  }
}

function fixForRefusedWrite(error: unknown): string | undefined {
  if (isDatabaseFull(error)) {
    return "The database's disk is full. Enlarge it or free space on it; Quorate then recovers by itself.";
  }
  if (isDatabaseReadOnly(error)) {
    return 'The database is read-only. Quorate recovers by itself when it accepts writes.';
  }
  const { code } = (error ?? {}) as NodeJS.ErrnoException;
  return code === 'ENOSPC' || code === 'EDQUOT'
    ? 'The disk of BACKUP_DIR is full. Enlarge it or free space on it.'
    : undefined;
}
