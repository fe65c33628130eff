import type { LoggerService } from '@nestjs/common';
import type { JsonLogger } from './json-logger';

type Method = 'info' | 'error' | 'warn' | 'debug' | 'trace' | 'fatal';

/** Nest loggers that list every module and route at startup. */
const INVENTORY: readonly unknown[] = ['InstanceLoader', 'RoutesResolver', 'RouterExplorer'];

/** The backend of Nest's `Logger`. It also accepts fields and errors: `logger.warn('lease lost', { key })`. */
export class NestJsonLogger implements LoggerService {
  constructor(private readonly logger: JsonLogger) {}

  log(message: unknown, ...rest: unknown[]): void {
    this.write(INVENTORY.includes(rest.at(-1)) ? 'debug' : 'info', message, rest);
  }

  error(message: unknown, ...rest: unknown[]): void {
    this.write('error', message, rest);
  }

  warn(message: unknown, ...rest: unknown[]): void {
    this.write('warn', message, rest);
  }

  debug(message: unknown, ...rest: unknown[]): void {
    this.write('debug', message, rest);
  }

  verbose(message: unknown, ...rest: unknown[]): void {
    this.write('trace', message, rest);
  }

  fatal(message: unknown, ...rest: unknown[]): void {
    this.write('fatal', message, rest);
  }

  private write(method: Method, message: unknown, rest: unknown[]): void {
    const fields: Record<string, unknown> = {};
    const given = [...rest];
    // Nest appends the logger's name as the last argument.
    if (typeof given.at(-1) === 'string') {
      fields['context'] = given.pop();
    }
    for (const value of [message, ...given]) {
      addField(fields, value);
    }
    this.logger[method](fields, textOf(message));
  }
}

function addField(fields: Record<string, unknown>, value: unknown): void {
  if (value instanceof Error) {
    fields['err'] = value;
  } else if (typeof value === 'object' && value !== null) {
    Object.assign(fields, value);
  }
}

function textOf(message: unknown): string {
  if (typeof message === 'string') {
    return message;
  }
  return message instanceof Error ? message.message : '';
}
