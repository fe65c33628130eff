/** A terminal in memory: what went where, and a clock that moves only when somebody waits. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ExitCode } from '../../src/cli/exit-codes';
import { runCli } from '../../src/cli/run-cli';
import type { Terminal } from '../../src/cli/terminal/terminal';
import { printable, type Verbatim } from '../../src/cli/output/plain-text';

export class FakeTerminal implements Terminal {
  readonly cwd = mkdtempSync(path.join(tmpdir(), 'quorate-cli-'));
  env: Record<string, string | undefined> = { XDG_CONFIG_HOME: path.join(this.cwd, 'config') };
  stdinIsTty = false;
  stdoutIsTty = false;
  stderrIsTty = false;
  callerId = 1;
  columns = 80;
  rows = 24;
  stdout = '';
  stderr = '';
  stdin = '';
  /** Answers to questions, in order. */
  answers: string[] = [];
  questions: string[] = [];
  private time = Date.parse('2026-06-01T12:00:00Z');
  private readonly interrupts = new Set<() => void>();

  out(text: string | Verbatim): void {
    this.stdout += printable(text);
  }

  err(text: string | Verbatim): void {
    this.stderr += printable(text);
  }

  readStdin(): Promise<Buffer> {
    return Promise.resolve(Buffer.from(this.stdin));
  }

  ask(question: string): Promise<string> {
    this.questions.push(question);
    return Promise.resolve(this.answers.shift() ?? '');
  }

  now(): number {
    return this.time;
  }

  /** Lets the server speak meanwhile. */
  async pause(ms: number): Promise<void> {
    this.time += ms;
    await new Promise(setImmediate);
  }

  onInterrupt(callback: () => void): () => void {
    this.interrupts.add(callback);
    return () => this.interrupts.delete(callback);
  }

  pressCtrlC(): void {
    this.interrupts.forEach((callback) => callback());
  }

  /** Forgets what earlier runs wrote. */
  run(...args: string[]): Promise<ExitCode> {
    this.stdout = '';
    this.stderr = '';
    return runCli(args, { terminal: this, version: '1.2.3' });
  }

  remove(): void {
    rmSync(this.cwd, { recursive: true, force: true });
  }
}
