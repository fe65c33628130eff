/** Checks a Talos version change: one minor at a time, and no downgrades. */
import { findRelease, type ReleaseCatalogue } from './release';
import { nextStop } from './offer-talos';
import { compareVersions, isPrerelease, minorOf, minorsUp } from './parse-version';
import { wantsStaging } from './wants-staging';
import {
  atLeast,
  TALOS_PATH,
  type VersionChange,
  type VersionContext,
  type VersionFindings,
} from './version-verdict';

export function checkTalosStep(
  change: VersionChange,
  context: VersionContext,
  findings: VersionFindings,
): boolean {
  const from = change.from.talosVersion;
  const to = change.to.talosVersion;
  if (compareVersions(to, from) < 0) {
    refuseDowngrade(change, context, findings);
    return false;
  }
  const minors = minorsUp(from, to);
  if (minors === undefined || minors > 1) {
    const next = nextStop(from, change.from.kubernetesVersion, context);
    const remedy = next === undefined ? 'There is no supported upgrade path.' : `Upgrade to v${next} first.`;
    const reason = `Talos must be upgraded one minor version at a time; ${from} to ${to} skips ${skipped(from, to)}.`;
    findings.refuse(TALOS_PATH, 'MINOR_SKIPPED', reason, remedy);
    return false;
  }
  warnOfEtcd(from, to, context.catalogue, findings);
  warnOfStaging(from, findings);
  warnOfCrossed(from, to, context, findings);
  return true;
}

/** A return to the release in force is no downgrade, and does not get here. */
function refuseDowngrade(
  { from, to, inForce }: VersionChange,
  { managed, catalogue }: VersionContext,
  findings: VersionFindings,
): void {
  const step = `Talos ${from.talosVersion} to ${to.talosVersion} is a downgrade`;
  const isInForce = inForce?.version === to.talosVersion;
  if (isInForce && inForce.obstacle !== undefined) {
    findings.refuse(
      TALOS_PATH,
      'DOWNGRADE_REFUSED',
      `${step}, because ${inForce.obstacle.reason}.`,
      inForce.obstacle.remedy,
    );
    return;
  }
  const isWithdrawn = findRelease(catalogue, from.talosVersion)?.withdrawn !== undefined;
  const mayReturn = inForce !== undefined && inForce.obstacle === undefined && !isInForce;
  findings.refuse(
    TALOS_PATH,
    'DOWNGRADE_REFUSED',
    managed ? `${step}, which managed clusters do not support.` : `${step}.`,
    `Use ${atLeast(`v${from.talosVersion}`, isWithdrawn)}${mayReturn ? `, or return to v${inForce.version}` : ''}.`,
  );
}

function skipped(from: string, to: string): string {
  const [major = '', minor = '0'] = minorOf(from).split('.');
  const minors = minorsUp(from, to);
  if (minors === undefined) {
    return 'a major version';
  }
  const between = Array.from(
    { length: Math.min(minors - 1, 10) },
    (_, i) => `${major}.${Number(minor) + i + 1}`,
  );
  return between.join(', ');
}

/** etcd before 3.5.26 can leave zombie members behind on the way to 3.6. */
const SAFE_ETCD = '3.5.26';

function warnOfEtcd(from: string, to: string, catalogue: ReleaseCatalogue, findings: VersionFindings): void {
  const before = findRelease(catalogue, from)?.etcd;
  const after = findRelease(catalogue, to)?.etcd;
  if (before === undefined || after === undefined || isPrerelease(from)) {
    return;
  }
  if (compareVersions(before, SAFE_ETCD) < 0 && compareVersions(after, '3.6.0') >= 0) {
    const reason = `Talos ${from} runs etcd ${before}, which may leave zombie members when upgraded to ${after}.`;
    findings.warn(TALOS_PATH, 'ETCD_ZOMBIE_MEMBERS', reason, 'Upgrade to v1.10.9 first.');
  }
}

/** Warns of the releases that the upgrade reaches or passes. */
function warnOfCrossed(
  from: string,
  to: string,
  { catalogue, extensions = [] }: VersionContext,
  findings: VersionFindings,
): void {
  for (const { version, upgradeCaution } of catalogue.releases) {
    if (
      upgradeCaution === undefined ||
      compareVersions(from, version) >= 0 ||
      compareVersions(to, version) < 0
    ) {
      continue;
    }
    const { reason, remedy, extension, fixedIn } = upgradeCaution;
    const isFixed = fixedIn !== undefined && compareVersions(to, fixedIn) >= 0;
    if (!isFixed && (extension === undefined || extensions.includes(extension))) {
      findings.warn(
        TALOS_PATH,
        'TALOS_CAUTION',
        `The upgrade to Talos ${to} has a known issue of ${version}: ${reason}.`,
        remedy,
      );
    }
  }
}

function warnOfStaging(from: string, findings: VersionFindings): void {
  if (wantsStaging(from)) {
    const reason = `Upgrades from Talos ${from} can hang during shutdown, so each machine uses a staged upgrade and reboots twice.`;
    findings.warn(TALOS_PATH, 'TALOS_STAGED', reason, 'Expect longer downtime per machine.');
  }
}
