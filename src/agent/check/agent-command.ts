/** Runs the agent under test in its own process group, so that stopping it also stops its child processes. */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';

const STOP_MS = 15_000;

export interface RunningAgent {
  /** How the agent exited; undefined while it runs, or if the check stopped it. */
  readonly ended: string | undefined;
  kill(): Promise<void>;
  stop(): Promise<void>;
}

export interface AgentCommand {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly logFile: string;
}

export class AgentProcess implements RunningAgent {
  ended: string | undefined;
  private isStopping = false;
  private readonly child: ChildProcess;
  private readonly exited: Promise<void>;

  constructor({ command, args, env, logFile }: AgentCommand) {
    const log = openSync(logFile, 'a', 0o600);
    this.child = spawn(command, args, { env, detached: true, stdio: ['ignore', log, log] });
    closeSync(log);
    this.exited = new Promise((resolve) => {
      const end = (how: string) => (): void => {
        this.ended ??= this.isStopping ? undefined : how;
        resolve();
      };
      this.child.once('error', (error) => end(`the command could not be started: ${error.message}`)());
      this.child.once('exit', (code, signal) =>
        end(`the command exited unexpectedly (${code ?? signal ?? ''})`)(),
      );
    });
  }

  kill(): Promise<void> {
    this.sendSignal('SIGKILL');
    return this.exited;
  }

  async stop(): Promise<void> {
    this.sendSignal('SIGTERM');
    const late = setTimeout(() => this.sendSignal('SIGKILL'), STOP_MS);
    await this.exited;
    clearTimeout(late);
    this.sendSignal('SIGKILL'); // also kill leftover children of the agent's shell
  }

  private sendSignal(signal: NodeJS.Signals): void {
    this.isStopping = true;
    try {
      if (this.child.pid !== undefined) {
        process.kill(-this.child.pid, signal);
      }
    } catch {
      // The process group is already empty.
    }
  }
}
