import { version } from '../../../package.json';
import { isUnknownToServer, VERSION_HEADER } from '../../../src/domain/shared/version-mismatch';
import type { components } from '../generated/api';

type Problem = components['schemas']['Problem'];
export type Violation = components['schemas']['Violation'];

/** The server's default file name for a template. */
const TEMPLATE = 'template.yaml';

/** The referenced file that contains the violation. Undefined for the template itself. */
export const fileOf = ({ file }: Violation): string | undefined => (file === TEMPLATE ? undefined : file);

export { formatViolation } from '../../../src/domain/shared/display-labels';

/** The request field that a violation is about, such as `name` for `/firstAdmin/name`. Undefined for a template's. */
export const fieldOf = ({ code, path }: Violation): string | undefined =>
  code === 'FIELD_INVALID' && path.startsWith('/')
    ? path.split('/').findLast((part) => !/^\d+$/.test(part))
    : undefined;

/** Names of the missing resources that violations with this code report. */
export const missingOf = (violations: readonly Violation[], code: string): readonly string[] => [
  ...new Set(violations.flatMap((one) => (one.code === code ? (one.missing ?? []) : []))),
];

/** An API error response, or a client-side failure in the same format. */
export class ApiProblem extends Error {
  /** For a read, what it was of, such as `machine classes`. */
  subject?: string;
  /** Set for a write whose outcome is unknown. `once` means that sending it again cannot act twice. */
  doubt?: 'once' | 'unguarded';

  constructor(readonly problem: Partial<Problem> & Pick<Problem, 'title' | 'code' | 'help'>) {
    super(problem.detail ?? problem.title);
  }

  get status(): number {
    return this.problem.status ?? 0;
  }

  get violations(): readonly Violation[] {
    return this.problem.errors ?? [];
  }
}

/** The version of the last server of another release that has answered since the page loaded. */
let otherVersion: string | undefined;

function otherVersionOf({ headers }: Response): string | undefined {
  const named = headers.get(VERSION_HEADER);
  return named === null || named === version ? undefined : named;
}

export function noteServerVersion(response: Response): void {
  otherVersion = otherVersionOf(response) ?? otherVersion;
}

const versionMismatch = (serverVersion: string, detail: string): ApiProblem =>
  new ApiProblem({
    title: `This console is version ${version}, but the server is version ${serverVersion}`,
    detail,
    code: 'VERSION_MISMATCH',
    help: 'Your clusters keep running. Reload the page. If Quorate is being upgraded, try again once every server is.',
    retryable: true,
  });

export async function problemOf(response: Response): Promise<ApiProblem> {
  const isProblem = response.headers.get('content-type')?.startsWith('application/problem+json') === true;
  if (isProblem) {
    const problem = (await response.json()) as Problem;
    const other = otherVersionOf(response);
    return other !== undefined && isUnknownToServer(problem)
      ? versionMismatch(other, 'The server does not know this request.')
      : new ApiProblem(problem);
  }
  return new ApiProblem({
    title: `A proxy returned HTTP ${response.status}`,
    code: 'NOT_FROM_QUORATE',
    status: response.status,
    // Proxies return these while the server restarts.
    retryable: response.status >= 502 && response.status <= 504,
    help: 'Try again. If the error persists, check the logs of the proxy in front of Quorate.',
  });
}

export const unreachable = (): ApiProblem =>
  new ApiProblem({
    title: 'Cannot connect to Quorate',
    code: 'UNREACHABLE',
    help: 'Your clusters keep running. Check your network connection.',
    retryable: true,
  });

export function asProblem(error: unknown): ApiProblem {
  if (error instanceof ApiProblem) {
    return error;
  }
  // Reading a field that an answer lacks throws a TypeError.
  if (error instanceof TypeError && otherVersion !== undefined) {
    return versionMismatch(
      otherVersion,
      `The server's answer lacks what the console needs: ${error.message}`,
    );
  }
  return new ApiProblem({
    title: 'Unexpected console error',
    detail: error instanceof Error ? error.message : String(error),
    code: 'CONSOLE_FAULT',
    help: 'Reload the page. If the error persists, report it to your platform operator.',
  });
}

/** The server has understood the request and said no, so that sending it again changes nothing. */
export function isRefusal(error: unknown): boolean {
  const { status, problem } = asProblem(error);
  return status >= 400 && status < 500 && problem.retryable === false && problem.code !== 'NOT_FROM_QUORATE';
}
