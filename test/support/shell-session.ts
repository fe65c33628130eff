/** One Bash process that runs a guide's blocks in turn, so that its variables and functions last. */
import { spawn } from 'node:child_process';
import { dirname } from 'node:path';
import { createInterface } from 'node:readline';

const END = '--- end of block ---';

export interface ShellSession {
  /** Returns the lines that the commands print. Throws if one of them fails. */
  run(commands: string): Promise<string[]>;
  close(): Promise<void>;
}

/** The shell gets only these variables and the PATH, so no proxy setting applies. */
export function openShell(variables: Readonly<Record<string, string>>): ShellSession {
  const env = { PATH: `${dirname(process.execPath)}:${process.env['PATH']}`, ...variables };
  const shell = spawn('bash', ['-euo', 'pipefail'], { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const closed = new Promise((resolve) => shell.once('close', resolve));
  const output = createInterface(shell.stdout)[Symbol.asyncIterator]();
  return {
    async run(commands) {
      shell.stdin.write(`${commands}\necho '${END}'\n`);
      const lines: string[] = [];
      for (let next = await output.next(); next.done !== true; next = await output.next()) {
        if (next.value === END) {
          return lines;
        }
        lines.push(next.value);
      }
      throw new Error(`these commands failed:\n${commands}\n${lines.join('\n')}`);
    },
    async close() {
      shell.stdin.destroy();
      await closed;
    },
  };
}
