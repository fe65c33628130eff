/** Exit codes, documented in `quorate --help`. A code never changes its meaning. */
export const EXIT = {
  ok: 0,
  failed: 1,
  usage: 2,
  denied: 3,
  notFound: 4,
  conflict: 5,
  limited: 6,
  timedOut: 7,
  operationFailed: 8,
  unreachable: 9,
  different: 20,
  interrupted: 130,
} as const;
export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** The error code, such as `TIMED_OUT`, for an error without an API code. */
export function nameOfExitCode(code: ExitCode): string {
  const [name = ''] = Object.entries(EXIT).find(([, value]) => value === code) ?? [];
  return name.replace(/[A-Z]/g, '_$&').toUpperCase();
}

export function exitCodeOfStatus(status: number): ExitCode {
  switch (status) {
    case 401:
    case 403:
      return EXIT.denied;
    case 404:
      return EXIT.notFound;
    case 409:
    case 410:
    case 412:
      return EXIT.conflict;
    case 429:
      return EXIT.limited;
    case 502:
    case 503:
    case 504:
      return EXIT.unreachable;
    default:
      return EXIT.failed;
  }
}
