/** When the support of a cluster's minor versions ends. */
import { kubernetesSupportEndsOn } from '../versions/kubernetes-releases';
import { isNewestMinor, supportEndedOn } from '../versions/release';
import { DAY_MS } from '../shared/units';
import { minorOf, minorsUp } from '../versions/parse-version';
import { PART_NAMES, VERSION_PARTS, type VersionPart } from '../versions/resolve-versions';
import type { AskedVersions, VersionContext, VersionPair } from '../versions/version-verdict';

const WARNING_DAYS = 60;

/** As YYYY-MM-DD. A Talos minor version has a date once the next one is released, and then the policy's grace period. */
export function supportEndsOn(
  part: VersionPart,
  version: string,
  { catalogue, policy }: VersionContext,
): string | undefined {
  if (part === 'kubernetesVersion') {
    return kubernetesSupportEndsOn(version);
  }
  const succeededOn = supportEndedOn(catalogue, version);
  return (
    succeededOn &&
    new Date(Date.parse(succeededOn) + policy.supportGraceDays * DAY_MS).toISOString().slice(0, 10)
  );
}

export interface SupportWarning {
  /** Such as `Talos 1.12`. */
  readonly minor: string;
  readonly message: string;
}

export interface PendingUpgrades {
  /** The parts whose version some machine does not run yet. */
  readonly unfinished: readonly VersionPart[];
  /** The targets of the fleet upgrades that have yet to reach the cluster. */
  readonly planned: readonly AskedVersions[];
}

function adviseOnUpgrade(
  part: VersionPart,
  version: string,
  { unfinished, planned }: PendingUpgrades,
  { catalogue }: VersionContext,
): string {
  if (part === 'talosVersion' && isNewestMinor(catalogue, version)) {
    return 'the platform does not offer the next minor version yet';
  }
  const target = planned.flatMap((one) => one[part] ?? []).find((one) => (minorsUp(version, one) ?? 0) > 0);
  if (target !== undefined) {
    return `the platform will upgrade the cluster to ${target}`;
  }
  return unfinished.includes(part)
    ? `the upgrade to ${version} has not finished, and a minor upgrade must follow it`
    : 'upgrade to the next minor version';
}

export function warnOfSupport(
  versions: VersionPair,
  context: VersionContext,
  pending: PendingUpgrades = { unfinished: [], planned: [] },
): SupportWarning[] {
  return VERSION_PARTS.flatMap((part) => {
    const endsOn = supportEndsOn(part, versions[part], context);
    const leftMs = endsOn === undefined ? Infinity : Date.parse(endsOn) - context.now.getTime();
    const minor = `${PART_NAMES[part]} ${minorOf(versions[part])}`;
    const message = `support for ${minor} ${leftMs > 0 ? 'ends' : 'ended'} on ${endsOn}; ${adviseOnUpgrade(part, versions[part], pending, context)}`;
    return leftMs <= WARNING_DAYS * DAY_MS ? [{ minor, message }] : [];
  });
}
