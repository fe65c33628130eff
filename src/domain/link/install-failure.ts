/** Finds a failed installation or image pull in a machine's kernel log, which is the only place where Talos reports it. */

export interface LoggedFailure {
  /** `pull`: Talos keeps trying to pull an image. `install`: it has given up the installation, and reboots. */
  readonly kind: 'pull' | 'install';
  /** Talos's error. It can name hosts and addresses of the machine's network. */
  readonly message: string;
}

export interface InstallFailure extends LoggedFailure {
  readonly at: Date;
  /** The machine is not the cluster's tenant's, whichever class its pool has now. It is derived, not stored. */
  readonly ofPlatform?: boolean;
}

const MAX_MESSAGE = 700;

const STARTED_OR_DONE = /task install \(\d+\/\d+\): (?:starting|done)/;
const FAILED = /task install \(\d+\/\d+\): failed: (.*)/;
const PULL_ERROR = /(failed to pull image ".*)/;
/** The installer's own last words. Talos reports only its exit code. */
const INSTALLER_ERROR = /^\S* ?Error: (.*)/;

/** Whether a line can change the result of `findLoggedFailure`. */
export const concernsInstallation = (line: string): boolean =>
  [STARTED_OR_DONE, FAILED, PULL_ERROR].some((pattern) => pattern.test(line));

export const isPullError = ({ message }: LoggedFailure): boolean => PULL_ERROR.test(message);

/** Returns the failure since the latest installation began or succeeded. */
export function findLoggedFailure(log: string): LoggedFailure | undefined {
  const all = log.split('\n');
  const lines = all.slice(all.findLastIndex((line) => STARTED_OR_DONE.test(line)) + 1);
  const last = (pattern: RegExp): string | undefined =>
    pattern.exec(lines.findLast((line) => pattern.test(line)) ?? '')?.[1];
  const failed = last(FAILED);
  const pull = last(PULL_ERROR);
  if (failed === undefined) {
    return pull === undefined ? undefined : { kind: 'pull', message: shorten(pull) };
  }
  // The errors of a pull follow on lines of their own.
  const cause = /error\(s\) occurred/.test(failed) ? pull : last(INSTALLER_ERROR);
  return { kind: 'install', message: shorten(cause ?? failed) };
}

/** A registry's redirect has a signature in its query. */
const shorten = (message: string): string =>
  message.replace(/(https?:\/\/[^\s"?]+)\?[^\s"]+/g, '$1').slice(0, MAX_MESSAGE);
