/** The entry point of `quorate`. It loads no command for `--version`, to keep that fast. */
import { clientVersion } from './package-files';
import type * as runner from './run-cli';
import type * as terminal from './terminal/process-terminal';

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
