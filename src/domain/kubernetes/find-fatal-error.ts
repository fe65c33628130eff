/** Finds the error with which a Kubernetes component exited. Tenants see nothing else of a managed machine's log. */
import { hideIpAddresses } from '../shared/hide-ip-addresses';

/** Flag errors come before logging is set up, as `Error: ...`. Later ones are logged as `"command failed" err="..."`. */
const FATAL = /(?:^|std(?:out|err) F )Error: (.+)$|"command failed" err="(.+)"$/gm;

export function findFatalError(log: string): string | undefined {
  const [, plain, quoted] = [...log.matchAll(FATAL)].at(-1) ?? [];
  const error = plain ?? quoted?.replaceAll('\\"', '"');
  return error === undefined ? undefined : hideIpAddresses(error);
}

/** Unlike other errors, a flag error recurs on every start. */
export const hasFlagError = (log: string): boolean => [...log.matchAll(FATAL)].at(-1)?.[1] !== undefined;
