/** Runs commands as a user does: on the Docker host, or on a workstation in the LAN. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export const ROOT = join(__dirname, '../../..');
export const HOST = '192.0.2.1';
export const LAN = '192.0.2.2';
/** Only ends what hangs. The first build of the image takes several minutes. */
export const WAIT_MS = 15 * 60_000;

/** A directory that is also the user's home. */
export class Shell {
  readonly dir: string;

  constructor(
    name: string,
    private readonly where: 'host' | 'lan',
  ) {
    if (!existsSync('/run/netns/host')) {
      throw new Error('This suite needs its own namespaces. Run it with: npm run test:compose');
    }
    this.dir = mkdtempSync(`/run/tmp/${name}-`);
  }

  /** Returns the standard output. Rejects with all output if a command fails. */
  run(script: string, env: NodeJS.ProcessEnv = {}): Promise<string> {
    const [program = '', ...args] = this.command(script);
    return new Promise((resolve, reject) => {
      const options = { ...this.options(env), timeout: WAIT_MS, maxBuffer: 2 ** 28 };
      execFile(program, args, options, (error, stdout, stderr) =>
        error === null
          ? resolve(stdout.trim())
          : reject(new Error(`${script}\n${(stdout + stderr).slice(-4000)}`)),
      ).stdin?.end();
    });
  }

  /** Starts a program whose output goes to NAME.log. */
  start(name: string, command: string, env: NodeJS.ProcessEnv = {}): ChildProcess {
    const [program = '', ...args] = this.command(`exec ${command}`);
    const log = openSync(join(this.dir, `${name}.log`), 'a');
    return spawn(program, args, { ...this.options(env), stdio: ['ignore', log, log] });
  }

  read(file: string): string {
    return readFileSync(join(this.dir, file), 'utf8');
  }

  private command(script: string): string[] {
    return [...(this.where === 'host' ? ['nsenter', '--net=/run/netns/host'] : []), 'bash', '-ec', script];
  }

  private options(env: NodeJS.ProcessEnv): { cwd: string; env: NodeJS.ProcessEnv } {
    const { PATH, DOCKER_CONFIG, TMPDIR } = process.env;
    return { cwd: this.dir, env: { PATH, DOCKER_CONFIG, TMPDIR, HOME: this.dir, ...env } };
  }
}

/** The shell code blocks in a section of the manual. */
export function commandsOf(page: string, heading: string): string[] {
  const text = readFileSync(join(ROOT, page), 'utf8');
  const section = text.split(/^#{2,} /m).find((one) => one.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...section.matchAll(/^```sh\n(.*?)^```/gms)].map(([, block = '']) => block);
  if (blocks.length === 0) {
    throw new Error(`${page} has no commands under "${heading}".`);
  }
  return blocks;
}
