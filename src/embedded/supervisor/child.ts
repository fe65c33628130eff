/** A supervised process. It logs to a file, and restarts with backoff. */
import { spawn, type ChildProcess } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { backoffMs } from '../../domain/shared/backoff';
import { parseJson } from '../../platform/plumbing/parse-json';
import { log } from '../messages';

const MAX_BACKOFF_MS = 30_000;
/** The backoff resets after this much uptime. */
const STEADY_MS = 60_000;
/** The stop deadline exceeds the server's own 15 s shutdown deadline. */
const STOP_DEADLINE_MS = 20_000;
const WARN = 40;

interface ChildOptions {
  readonly name: string;
  readonly script: string;
  readonly env: NodeJS.ProcessEnv;
  readonly logs: string;
  /** Called whenever the child starts or exits. */
  readonly onChange: () => void;
}

interface LogEntry {
  readonly notice?: unknown;
  readonly level?: unknown;
  readonly context?: string;
  readonly msg?: string;
  /** Agents log the cause here. */
  readonly reason?: string;
  readonly err?: { readonly message?: string };
}

export class Child {
  readonly name: string;
  readonly logFile: string;
  private logFd: number | undefined;
  private process: ChildProcess | undefined;
  private stopping = false;
  private failures = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly options: ChildOptions) {
    const { name, logs } = options;
    this.name = name;
    this.logFile = path.join(logs, `${name}.log`);
    if (fs.existsSync(this.logFile)) {
      fs.renameSync(this.logFile, `${this.logFile}.1`);
    }
    this.logFd = fs.openSync(this.logFile, 'a', 0o600);
  }

  get pid(): number | undefined {
    return this.process?.pid;
  }

  start(): void {
    const startedAt = Date.now();
    const child = spawn(process.execPath, ['--enable-source-maps', this.options.script], {
      env: this.options.env,
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'], // The child exits when the IPC channel closes.
      detached: true, // Ctrl-C must not reach the child: the supervisor stops children in order.
    });
    this.process = child;

    for (const stream of [child.stdout, child.stderr].filter((pipe) => pipe !== null)) {
      createInterface({ input: stream }).on('line', (line) => this.record(line));
    }
    child.once('error', (error) => this.record(`cannot start: ${error.message}`));
    // SIGKILL comes from outside, so it does not increase the backoff.
    child.once('exit', (code, signal) =>
      this.exited(String(code ?? signal), Date.now() - startedAt, signal === 'SIGKILL'),
    );
    this.options.onChange();
  }

  private record(line: string): void {
    try {
      if (this.logFd !== undefined) {
        fs.writeSync(this.logFd, `${line}\n`);
      }
    } catch {
      // Ignore log write errors: a full disk must not stop the installation.
    }
    const short = formatLogLine(line);
    if (short !== undefined && !this.stopping) {
      console.error(`  ${this.name}: ${short}`);
    }
  }

  private exited(status: string, uptimeMs: number, killed: boolean): void {
    this.process = undefined;
    this.options.onChange();
    if (this.stopping) {
      return;
    }
    if (!killed) {
      this.failures = uptimeMs > STEADY_MS ? 1 : this.failures + 1;
    }
    const wait = killed ? 1000 : backoffMs(this.failures - 1, 1000, MAX_BACKOFF_MS);
    log(`${this.name} exited (${status}); restarting in ${wait / 1000} s, log: ${this.logFile}`);
    this.timer = setTimeout(() => this.start(), wait);
  }

  async stop(): Promise<void> {
    this.stopping = true;
    clearTimeout(this.timer);
    const child = this.process;
    if (child !== undefined) {
      const gone = new Promise((resolve) => child.once('exit', resolve));
      child.kill('SIGTERM');
      const hard = setTimeout(() => child.kill('SIGKILL'), STOP_DEADLINE_MS);
      await gone;
      clearTimeout(hard);
    }
    if (this.logFd !== undefined) {
      fs.closeSync(this.logFd);
    }
    this.logFd = undefined;
  }

  tail(lines = 5): string {
    const text = fs.readFileSync(this.logFile, 'utf8').trimEnd();
    return text
      .split('\n')
      .slice(-lines)
      .map((line) => formatLogLine(line, 0) ?? line)
      .join('\n');
  }
}

/** Formats a JSON log line for the terminal. Returns undefined below `level`, and for other text. */
export function formatLogLine(line: string, level = WARN): string | undefined {
  const entry = parseJson(line) as LogEntry | null | undefined;
  if (typeof entry?.notice === 'string') {
    return entry.notice;
  }
  if (typeof entry?.level !== 'number' || entry.level < level) {
    return undefined;
  }
  const word = entry.level >= 50 ? 'error' : entry.level >= WARN ? 'warning' : 'info';
  const context = entry.context === undefined ? '' : ` ${entry.context}:`;
  return `${word}${context} ${entry.msg ?? ''}${formatCause(entry)}`;
}

function formatCause({ err, reason, msg }: LogEntry): string {
  const cause = err?.message ?? reason;
  return cause === undefined || cause === msg ? '' : ` (${cause})`;
}
