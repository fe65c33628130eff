import { EXIT, nameOfExitCode, type ExitCode } from './exit-codes';

export interface CliErrorOptions {
  readonly exitCode?: ExitCode;
  /** The causes of the error, one per line. */
  readonly why?: readonly string[];
  /** What to do next: a sentence or a command. */
  readonly next?: string;
  readonly requestId?: string;
  /** The failure that this error rewords. */
  readonly cause?: CliError;
}

export class CliError extends Error {
  constructor(
    message: string,
    readonly options: CliErrorOptions = {},
  ) {
    super(message);
    this.name = 'CliError';
  }

  get exitCode(): ExitCode {
    return this.options.exitCode ?? EXIT.failed;
  }

  lines(): string[] {
    const { why = [], next, requestId } = this.options;
    const id = requestId === undefined ? '' : `request ${requestId}`;
    const last = next === undefined ? id : `Next: ${next}${id === '' ? '' : `  (${id})`}`;
    const what = this.exitCode === EXIT.interrupted ? this.message : `Error: ${this.message}`;
    return [what, ...why.map((line) => `  ${line}`), ...(last === '' ? [] : [last])];
  }

  /** The error in the API's problem format, also for local errors. */
  document(): Readonly<Record<string, unknown>> {
    const { why = [], next, requestId } = this.options;
    return {
      title: this.message,
      code: nameOfExitCode(this.exitCode),
      ...(why.length === 0 ? {} : { detail: why.join('\n') }),
      ...(next === undefined ? {} : { help: next }),
      ...(requestId === undefined ? {} : { requestId }),
      exitCode: this.exitCode,
    };
  }
}

/** Ends the command silently with an exit code that is a result, not a failure. */
export class CliExit extends Error {
  constructor(readonly exitCode: ExitCode) {
    super(nameOfExitCode(exitCode));
    this.name = 'CliExit';
  }
}

export function usageError(message: string, next?: string): CliError {
  return new CliError(message, { exitCode: EXIT.usage, ...(next === undefined ? {} : { next }) });
}
