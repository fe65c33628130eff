import { Command } from 'commander';
import { declarePlatform } from '../../src/app/admin/platform-commands';

/** Runs `quorate-admin platform`, and returns its output. A failure is the last line. */
export async function platformAdmin(env: NodeJS.ProcessEnv, ...args: string[]): Promise<string[]> {
  const lines: string[] = [];
  const program = new Command().exitOverride();
  declarePlatform(program, env, (line) => lines.push(line));
  await program.parseAsync(['platform', ...args], { from: 'user' }).catch((error: unknown) => {
    lines.push(`failed: ${(error as Error).message}`);
  });
  return lines;
}
