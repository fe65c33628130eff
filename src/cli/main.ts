/** The entry point of `quorate`. It loads no other module for `--version`, to keep that fast. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type * as runner from './run-cli';
import type * as terminal from './terminal/process-terminal';

function clientVersion(): string {
  const manifest = readFileSync(path.resolve(__dirname, '../../package.json'), 'utf8');
  return (JSON.parse(manifest) as { version: string }).version;
}

async function main(): Promise<void> {
  const args = process.argv.slice(2);
  const version = clientVersion();
  if (args.length === 1 && (args[0] === '--version' || args[0] === '-V')) {
    process.stdout.write(`${version}\n`);
    return;
  }
  const { runCli } = require('./run-cli') as typeof runner;
  const { processTerminal } = require('./terminal/process-terminal') as typeof terminal;
  // Set exitCode, because process.exit could truncate piped output.
  process.exitCode = await runCli(args, { terminal: processTerminal(), version });
}

void main();
