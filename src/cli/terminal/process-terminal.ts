import { setTimeout as delay } from 'node:timers/promises';
import type { Terminal } from './terminal';
import { printable } from '../output/plain-text';

const INTERRUPTED = 130;

async function readStdin(limit = Number.POSITIVE_INFINITY): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > limit) {
      break;
    }
  }
  return Buffer.concat(chunks);
}

async function ask(question: string, hidden = false): Promise<string> {
  const { createInterface } = await import('node:readline');
  const { Writable } = await import('node:stream');
  // readline echoes input to its output, so discard that output for a hidden answer.
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const output = hidden ? nowhere : process.stderr;
  const lines = createInterface({ input: process.stdin, output, terminal: true, prompt: '' });
  process.stderr.write(printable(question));
  return new Promise((resolve) => {
    let answer: string | undefined;
    lines.once('line', (line) => {
      answer = line.trim();
      lines.close();
    });
    lines.once('SIGINT', () => process.exit(INTERRUPTED));
    // Ctrl-D closes the prompt without an answer.
    lines.once('close', () => {
      if (hidden || answer === undefined) {
        process.stderr.write('\n');
      }
      resolve(answer ?? '');
    });
  });
}

function onInterrupt(callback: () => void): () => void {
  let asked = false;
  const listener = (): void => {
    if (asked) {
      process.exit(INTERRUPTED);
    }
    asked = true;
    process.stderr.write('\n'); // start a new line after the terminal's ^C
    callback();
  };
  process.on('SIGINT', listener);
  return () => process.off('SIGINT', listener);
}

export function processTerminal(): Terminal {
  // `quorate cluster list | head` closes the pipe early, which is no error.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => process.exit(error.code === 'EPIPE' ? 0 : 1));
  return {
    env: process.env,
    cwd: process.cwd(),
    stdinIsTty: process.stdin.isTTY,
    stdoutIsTty: process.stdout.isTTY,
    stderrIsTty: process.stderr.isTTY,
    callerId: process.ppid,
    // Either stdout or stderr may be a pipe, which has no size.
    get columns() {
      return process.stdout.columns || process.stderr.columns || 80;
    },
    get rows() {
      return process.stdout.rows || process.stderr.rows || 24;
    },
    out: (text) => void process.stdout.write(printable(text)),
    err: (text) => void process.stderr.write(printable(text)),
    readStdin,
    ask,
    now: () => Date.now(),
    pause: (ms, signal) => delay(ms, undefined, signal && { signal }).catch(() => undefined),
    onInterrupt,
  };
}
