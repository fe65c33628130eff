/** When the platform may begin a planned upgrade of a cluster, and how the tenant is told. */
import { formatTime } from '../shared/format-time';
import { PART_NAMES, VERSION_PARTS } from '../versions/resolve-versions';
import type { VersionPair } from '../versions/version-verdict';
import { firstOpen, type MaintenanceWindow } from '../clusters/maintenance-window';

/** Times are ISO 8601. */
export interface UpgradeTiming {
  readonly window?: MaintenanceWindow | undefined;
  readonly postponedUntil?: string | undefined;
  /** The end of the notice that a cluster without a window gets of an automatic upgrade. */
  readonly noticeUntil?: string | undefined;
}

/** The upgrade may begin later than this, if the clusters of earlier stages are not done. */
export const earliestStart = ({ window }: UpgradeTiming, now: Date): Date => firstOpen(window, now);

/** A patch release also waits for the tenant's postponement, and for the end of its notice. */
export function earliestPatchStart({ window, postponedUntil, noticeUntil }: UpgradeTiming, now: Date): Date {
  const limits = [postponedUntil, window === undefined ? noticeUntil : undefined];
  const from = Math.max(now.getTime(), ...limits.map((time) => (time === undefined ? 0 : Date.parse(time))));
  return firstOpen(window, new Date(from));
}

export const describeStart = (start: Date, now: Date): string =>
  start > now ? `at ${formatTime(start)} at the earliest` : 'when its turn comes';

export function describeTargets(versions: Partial<VersionPair>): string {
  const targets = VERSION_PARTS.flatMap((part) =>
    versions[part] === undefined ? [] : `${PART_NAMES[part]} ${versions[part]}`,
  );
  return targets.join(' and ');
}

export const describeUpgrade = (versions: Partial<VersionPair>, start: Date, now: Date): string =>
  `the platform will upgrade the cluster to ${describeTargets(versions)} ${describeStart(start, now)}`;
