/** The final check before an upgrade is sent, against the machine's running version instead of the plan. */
import { DomainError } from '../shared/errors';
import { compareVersions, readVersion } from './parse-version';

export interface UpgradeCall {
  /** The running version, or undefined if unknown. Neither version has a `v` prefix. */
  readonly observed: string | undefined;
  readonly target: string;
  readonly managed: boolean;
}

/** @throws DomainError `refused` for a managed downgrade or an unknown running version. */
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

/** Refuses an illegal upgrade of a Kubernetes component. `observed` is its running or configured version. */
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

/** What Quorate has recorded about a machine's boot slots. */
export interface RollbackRecords {
  readonly upgrade:
    | { readonly target: string; readonly from?: string; readonly failure?: string }
    | undefined;
  readonly installerRun: { readonly bootId: string; readonly state: string } | undefined;
  readonly talosRollback: { readonly bootId: string } | undefined;
}

/**
 * Talos's Rollback is a downgrade that Talos does not check. It may only leave a release that has failed on the machine,
 * or undo an image that was installed in this boot, which keeps the running release.
 * @param running what the machine has just reported.
 */
export function refuseIllegalRollback(
  running: { readonly bootId?: string | undefined; readonly talosVersion?: string | undefined },
  plannedBootId: string,
  { upgrade, installerRun, talosRollback }: RollbackRecords,
): void {
  const { bootId, talosVersion } = running;
  if (bootId !== plannedBootId) {
    throw new DomainError('stale', 'MACHINE_REBOOTED', 'the machine has rebooted since its last probe');
  }
  const hasFailed =
    upgrade?.failure !== undefined && upgrade.from !== undefined && upgrade.target === talosVersion;
  const isAllowed = installerRun?.bootId === bootId ? installerRun.state === 'finished' : hasFailed;
  if (!isAllowed || talosRollback?.bootId === bootId) {
    const why = isAllowed ? 'has been sent in this boot already' : 'needs a recorded failure of that release';
    throw new DomainError(
      'refused',
      'DOWNGRADE_REFUSED',
      `a rollback from Talos ${talosVersion ?? ''} ${why}`,
    );
  }
}
