import type { IncomingMessage } from 'node:http';
import { parseJson } from '../../platform/plumbing/parse-json';
import { CliError } from '../cli-error';
import { exitCodeOfStatus, EXIT } from '../exit-codes';
import type { Violation } from './api-types';

interface Problem {
  readonly title?: string;
  readonly detail?: string;
  readonly code?: string;
  readonly help?: string;
  readonly requestId?: string;
  readonly retryAfterMs?: number;
  readonly errors?: readonly Violation[];
}

/** Formats a violation as `file:line:column path reason`, which terminals make clickable, then the remedy. */
export function violationLine({ file, line, column, path, field, reason, remedy }: Violation): string {
  const place = [file, line, column].filter((part) => part !== undefined).join(':');
  const where = [place, field ?? path].filter((part) => part !== '').join(' ');
  const fix = remedy === '' ? '' : ` -> ${remedy}`;
  return `${where === '' ? '' : `${where}: `}${reason}${fix}`;
}

/** Only the first errors are shown, since later ones often follow from them. JSON output has all. */
const SHOWN = 10;

function violationLines(errors: readonly Violation[]): string[] {
  const rest = errors.length - SHOWN;
  return [
    ...errors.slice(0, rest > 1 ? SHOWN : undefined).map(violationLine),
    ...(rest > 1 ? [`and ${rest} more; use -o json to list all`] : []),
  ];
}

export class ApiError extends CliError {
  constructor(
    readonly status: number,
    readonly problem: Problem,
  ) {
    const {
      title = `the server returned HTTP ${status}`,
      detail,
      code,
      errors = [],
      help,
      requestId,
    } = problem;
    super(`${title}${code === undefined ? '' : ` [${code}]`}`, {
      exitCode: exitCodeOfStatus(status),
      why:
        errors.length > 0 ? violationLines(errors) : detail === undefined || detail === title ? [] : [detail],
      ...(help === undefined || help === '' ? {} : { next: help }),
      ...(requestId === undefined ? {} : { requestId }),
    });
  }

  /** Fills in the cluster's name where the server's advice has the placeholder NAME. */
  about(cluster: string | undefined): ApiError {
    const { help } = this.problem;
    const placeholder =
      /(?<=quorate (?:cluster [a-z -]+|backup cancel-restore|template history|fleet control-plane) |--cluster )NAME\b/g;
    return cluster === undefined || help === undefined
      ? this
      : new ApiError(this.status, { ...this.problem, help: help.replace(placeholder, () => cluster) });
  }

  /** The server refuses every token in the same words, but the CLI knows where its own came from. */
  forToken(remedy: string | undefined): ApiError {
    return remedy === undefined || this.problem.code !== 'TOKEN_INVALID'
      ? this
      : new ApiError(this.status, { ...this.problem, help: remedy });
  }

  /** Returns the error with other violations in place of its own. */
  restate(change: (errors: readonly Violation[]) => readonly Violation[]): ApiError {
    const { errors } = this.problem;
    return errors === undefined
      ? this
      : new ApiError(this.status, { ...this.problem, errors: change(errors) });
  }

  override document(): Readonly<Record<string, unknown>> {
    return { ...super.document(), ...this.problem };
  }
}

/** A reverse proxy answers with these while the server behind it restarts or is overloaded. */
export const isBusyStatus = (status: number | undefined): boolean =>
  status === 429 || status === 502 || status === 503 || status === 504;

export class BusyProxyError extends ApiError {
  constructor(
    status: number,
    readonly retryAfter: string | undefined,
    request: Pick<Problem, 'requestId'>,
  ) {
    super(status, {
      title: 'the server is unavailable',
      detail: `a proxy in front of it answered with HTTP ${status}`,
      help: 'try again later',
      ...request,
    });
  }
}

/** Undefined if the body is from a proxy or another program on that port. Some of those send JSON too. */
function parseProblem(body: string): Problem | undefined {
  const parsed = parseJson(body) as Problem | null | undefined;
  return typeof parsed?.code === 'string' && typeof parsed.title === 'string' ? parsed : undefined;
}

const NOT_QUORATE: Problem = {
  detail: 'the response is not from a Quorate server',
  help: 'check the endpoint',
};

export function toApiError(
  { statusCode: status = 0, headers }: Pick<IncomingMessage, 'statusCode' | 'headers'>,
  body: string,
): ApiError {
  const requestId = headers['x-request-id'];
  const request = typeof requestId === 'string' ? { requestId } : {};
  const problem = parseProblem(body);
  return problem === undefined && isBusyStatus(status)
    ? new BusyProxyError(status, headers['retry-after'], request)
    : new ApiError(status, { ...request, ...(problem ?? NOT_QUORATE) });
}

/** Whether the error looks like a server restart or overload. */
export const isTransient = (error: unknown): error is CliError =>
  error instanceof CliError &&
  (error.exitCode === EXIT.unreachable ||
    error.exitCode === EXIT.limited ||
    (error instanceof ApiError && error.status >= 500));
