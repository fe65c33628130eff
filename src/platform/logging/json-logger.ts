/** JSON lines on standard output: one object per line, without secrets. */
import pino, { type DestinationStream, type Logger } from 'pino';
import { redactSecrets } from './redact-secrets';

export type JsonLogger = Logger;

interface Options {
  readonly level: string;
  /** Defaults to stdout, written synchronously so that a crash does not lose the last line. */
  readonly destination?: DestinationStream;
}

export function createJsonLogger({ level, destination }: Options): JsonLogger {
  const options = {
    level,
    base: { pid: process.pid },
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: {
      log: (fields: Record<string, unknown>) => redactSecrets(fields) as Record<string, unknown>,
    },
  };
  return destination === undefined ? pino(options) : pino(options, destination);
}
