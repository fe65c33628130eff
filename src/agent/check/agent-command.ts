/** The agent that is checked, as a process group of its own: what a shell or `npm` started in between ends with it. */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';

const STOP_MS = 15_000;

export interface RunningAgent {
  /** How it ended by itself; undefined while it runs, or when it was told to end. */
  readonly ended: string | undefined;
  /** At once, without a last word. */
  kill(): Promise<void>;
  /** With the time that it needs for one. */
  stop(): Promise<void>;
}

export interface AgentCommand {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  /** Gets what it prints, after what is there. */
  readonly logFile: string;
}

export class AgentProcess implements RunningAgent {
  ended: string | undefined;
  private isTold = false;
  private readonly child: ChildProcess;
  private readonly exited: Promise<void>;

  constructor({ command, args, env, logFile }: AgentCommand) {
    const log = openSync(logFile, 'a', 0o600);
    this.child = spawn(command, args, { env, detached: true, stdio: ['ignore', log, log] });
    closeSync(log);
    this.exited = new Promise((resolve) => {
      const end = (how: string) => (): void => {
        this.ended ??= this.isTold ? undefined : how;
        resolve();
      };
      this.child.once('error', (error) => end(`the command could not be started: ${error.message}`)());
      this.child.once('exit', (code, signal) =>
        end(`the command exited unexpectedly (${code ?? signal ?? ''})`)(),
      );
    });
  }

  kill(): Promise<void> {
    this.tell('SIGKILL');
    return this.exited;
  }

  async stop(): Promise<void> {
    this.tell('SIGTERM');
    const late = setTimeout(() => this.tell('SIGKILL'), STOP_MS);
    await this.exited;
    clearTimeout(late);
    this.tell('SIGKILL'); // what its shell left behind
  }

  private tell(signal: NodeJS.Signals): void {
    this.isTold = true;
    try {
      if (this.child.pid !== undefined) {
        process.kill(-this.child.pid, signal);
      }
    } catch {
      // Nobody is left in the group.
    }
  }
}
