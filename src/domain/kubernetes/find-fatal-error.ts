/** Finds the error with which a Kubernetes component exited. Tenants see nothing else of a managed machine's log. */
import { hideIpAddresses } from '../shared/hide-ip-addresses';

/** Flag parsing errors come before logging is set up, as `Error: ...`. Later ones are logged as `"command failed" err="..."`. */
const FATAL = /(?:^|std(?:out|err) F )Error: (.+)$|"command failed" err="(.+)"$/gm;

export function findFatalError(log: string): string | undefined {
  const [, plain, quoted] = [...log.matchAll(FATAL)].at(-1) ?? [];
  const error = plain ?? quoted?.replaceAll('\\"', '"');
  return error === undefined ? undefined : hideIpAddresses(error);
}

/** Errors of flags that parse but fail validation. Other errors, such as an etcd timeout, may be temporary. */
const INVALID_FLAG =
  /feature gate|(?:^|[\s["'])--[a-z]|plugin .* is unknown|runtime-config|unknown api groups|has not been registered/;

/** Whether the component exited on a bad flag, which it will do on every start. */
export function hasFlagError(log: string): boolean {
  const [, plain, quoted = ''] = [...log.matchAll(FATAL)].at(-1) ?? [];
  return plain !== undefined || INVALID_FLAG.test(quoted);
}
