/** All I/O of the commands, so that tests can replace it. */
import type { Verbatim } from '../output/plain-text';

export interface Terminal {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  /** The ID of the parent process. */
  readonly callerId: number;
  readonly stdinIsTty: boolean;
  readonly stdoutIsTty: boolean;
  readonly stderrIsTty: boolean;
  readonly columns: number;
  readonly rows: number;
  /** Writes data to stdout. Like `err` and `ask`, it escapes control characters in strings. */
  out(text: string | Verbatim): void;
  /** Writes progress, warnings, errors and hints to stderr. */
  err(text: string | Verbatim): void;
  /** Reads stdin to its end, or until it exceeds `limit` bytes. */
  readStdin(limit?: number): Promise<Buffer>;
  /** Prompts on stderr, so that stdout holds only data. `hidden` turns off the echo. */
  ask(question: string, hidden?: boolean): Promise<string>;
  now(): number;
  /** Sleeps for `ms`, or until the signal is aborted. */
  pause(ms: number, signal?: AbortSignal): Promise<void>;
  /** Calls back on the first Ctrl-C; a second one exits. Returns an unsubscribe function. */
  onInterrupt(callback: () => void): () => void;
}

export function wantsColor(terminal: Terminal, isTty: boolean): boolean {
  const { NO_COLOR, TERM } = terminal.env;
  return isTty && (NO_COLOR ?? '') === '' && TERM !== 'dumb';
}
