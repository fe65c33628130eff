/** The last word before an upgrade is sent to a machine: judged by what it runs now, not by what was planned. */
import { DomainError } from '../shared/errors';
import { compareVersions, readVersion } from './parse-version';

export interface UpgradeCall {
  /** What the machine runs now, without v; undefined when it has not told. */
  readonly observed: string | undefined;
  /** Without v. */
  readonly target: string;
  readonly managed: boolean;
}

/** @throws DomainError `refused`: a managed machine never goes down, and none is sent anywhere from an unknown version. */
export function refuseIllegalUpgrade({ observed, target, managed }: UpgradeCall): void {
  if (observed === undefined || readVersion(observed) === undefined) {
    throw new DomainError(
      'refused',
      'VERSION_OBSERVED_UNKNOWN',
      'the machine has not reported its Talos version',
      { help: 'Wait until it is reachable.' },
    );
  }
  if (managed && compareVersions(target, observed) < 0) {
    throw new DomainError('refused', 'DOWNGRADE_REFUSED', `Talos ${observed} to ${target} is a downgrade`, {
      help: 'Managed clusters cannot be downgraded; restore a backup into a new cluster instead.',
    });
  }
}

/** The same for a part of Kubernetes: `observed` is what runs, or what its config says. */
export function refuseIllegalComponent({
  observed,
  target,
  managed,
}: UpgradeCall & { observed: string }): void {
  if (managed && compareVersions(target, observed) < 0) {
    const message = `Kubernetes ${observed} to ${target} is a downgrade`;
    throw new DomainError('refused', 'DOWNGRADE_REFUSED', message, {
      help: 'Managed clusters cannot be downgraded; restore a backup into a new cluster instead.',
    });
  }
}
