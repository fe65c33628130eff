/** When the platform may begin a planned upgrade of a cluster, and how the tenant is told. */
import { formatTime } from '../shared/format-time';
import { PART_NAMES, VERSION_PARTS } from '../version/resolve-versions';
import type { VersionPair } from '../version/version-verdict';
import { firstOpen, type MaintenanceWindow } from './maintenance-window';

export interface PlannedUpgrade extends Partial<VersionPair> {
  /** The platform planned it by itself, for the clusters that follow the minor version. */
  readonly automatic?: boolean;
  readonly overridesWindow?: boolean;
  /** Set if the control plane moves to another provider, which its tenant is not told. */
  readonly drain?: object;
}

/** Times are ISO 8601. */
export interface UpgradeTiming {
  readonly window?: MaintenanceWindow | undefined;
  readonly postponedUntil?: string | undefined;
  /** The end of the notice that a cluster without a window gets of an automatic upgrade. */
  readonly noticeUntil?: string | undefined;
}

/** The upgrade may begin later than this, if the clusters of earlier stages are not done. */
export function earliestStart(
  { automatic, overridesWindow }: PlannedUpgrade,
  { window, postponedUntil, noticeUntil }: UpgradeTiming,
  now: Date,
): Date {
  const limits = automatic === true ? [postponedUntil, window === undefined ? noticeUntil : undefined] : [];
  const from = Math.max(now.getTime(), ...limits.map((time) => (time === undefined ? 0 : Date.parse(time))));
  return overridesWindow === true ? now : firstOpen(window, new Date(from));
}

export function describePlan(plan: PlannedUpgrade, start: Date, now: Date): string {
  const targets = VERSION_PARTS.flatMap((part) =>
    plan[part] === undefined ? [] : `${PART_NAMES[part]} ${plan[part]}`,
  );
  const when = start > now ? `at ${formatTime(start)} at the earliest` : 'when its turn comes';
  return plan.drain !== undefined
    ? `planned maintenance: the platform will replace the control plane's machines one at a time, ${when}`
    : `the platform will upgrade the cluster to ${targets.join(' and ')} ${when}`;
}
