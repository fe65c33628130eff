/**
 * Version rules for creating and changing a cluster. Only changed versions are checked, so a cluster on a retired version
 * can still be repaired, shrunk or deleted. See docs/compatibility.md (Versions).
 */
import { readVersion, sameVersion } from './parse-version';
import { checkKubernetesStep } from './check-kubernetes-step';
import { checkKubernetesVersion } from './check-kubernetes-version';
import { checkKubernetesWithdrawal } from './check-kubernetes-withdrawal';
import { checkTalosStep } from './check-talos-step';
import { checkTalosVersion } from './check-talos-version';
import { offeredRange } from './kubernetes-range';
import {
  KUBERNETES_PATH,
  TALOS_PATH,
  VersionFindings,
  type VersionChange,
  type VersionContext,
  type VersionPair,
} from './version-verdict';
import { warnOfKubernetesSupport } from './warn-of-kubernetes-support';
import type { CheckVerdict } from '../shared/errors';

export const UPGRADE_STEPS = ['talos', 'kubernetes'] as const;
export type UpgradeStep = (typeof UPGRADE_STEPS)[number];

export function checkCreate(pair: VersionPair, context: VersionContext): CheckVerdict {
  const findings = new VersionFindings(context);
  checkTalosVersion({ ...pair, version: pair.talosVersion }, context, findings);
  if (checkKubernetesVersion(pair, context, findings)) {
    findings.violations.push(...checkKubernetesWithdrawal(pair.kubernetesVersion, context));
  }
  if (findings.violations.length === 0) {
    warnOfKubernetesSupport(pair, context, findings);
  }
  return findings;
}

export function checkChange(change: VersionChange, context: VersionContext): CheckVerdict {
  const findings = new VersionFindings(context);
  const legible = legibleChange(change, findings);
  if (legible === undefined) {
    return findings;
  }
  const { from, to } = legible;
  const steps = upgradeSteps(from, to);
  const target = { ...from, from: from.talosVersion, version: to.talosVersion };
  if (namesNoRelease(to.talosVersion, from.talosVersion)) {
    checkTalosVersion(target, context, findings);
  } else if (steps.includes('talos')) {
    // If the upgrade path is refused, skip the checks of the target version.
    const legal = checkTalosStep(legible, context, findings);
    if (legal && checkTalosVersion(target, context, findings)) {
      checkRunningKubernetes(legible, context, findings);
    }
  }
  const isUnknown = namesNoRelease(to.kubernetesVersion, from.kubernetesVersion);
  if (isUnknown || (steps.includes('kubernetes') && checkKubernetesStep(legible, context, findings))) {
    checkKubernetesVersion({ ...to, from: from.talosVersion }, context, findings);
  }
  return findings;
}

/** `1.36` names no release, so it has no images and cannot be compared with 1.36.0. */
const namesNoRelease = (version: string, before: string): boolean =>
  version !== before && readVersion(version)?.full !== true;

/** Splits a version change into its upgrade operations, in execution order. */
export function upgradeSteps(from: VersionPair, to: VersionPair): readonly UpgradeStep[] {
  const steps: UpgradeStep[] = [];
  if (!sameVersion(from.talosVersion, to.talosVersion)) {
    steps.push('talos');
  }
  if (!sameVersion(from.kubernetesVersion, to.kubernetesVersion)) {
    steps.push('kubernetes');
  }
  return steps;
}

/** Talos is upgraded first, so the new Talos must support the current Kubernetes version. */
function checkRunningKubernetes(
  change: VersionChange,
  context: VersionContext,
  findings: VersionFindings,
): void {
  const running = change.from.kubernetesVersion;
  const trial = new VersionFindings(context);
  const pair = { talosVersion: change.to.talosVersion, kubernetesVersion: running };
  if (
    checkKubernetesVersion(pair, { ...context, policy: { ...context.policy, allowPrereleases: true } }, trial)
  ) {
    return;
  }
  const { min, max } = offeredRange(change.to.talosVersion, context) ?? { min: '?', max: '?' };
  const reason = `The cluster runs Kubernetes ${running}; Talos ${change.to.talosVersion} supports ${min} to ${max}.`;
  const remedy = `Upgrade Kubernetes first (${min} or newer), then Talos.`;
  findings.refuse(TALOS_PATH, 'KUBERNETES_UNSUPPORTED', reason, remedy);
}

/** Strips the v prefixes. Undefined if a version is invalid. */
function legibleChange(change: VersionChange, findings: VersionFindings): VersionChange | undefined {
  const from = legiblePair(change.from);
  const to = legiblePair(change.to);
  if (readVersion(change.to.talosVersion) === undefined) {
    const reason = `"${change.to.talosVersion.slice(0, 80)}" is not a version.`;
    findings.refuse(TALOS_PATH, 'VERSION_SYNTAX', reason, 'Use vMAJOR.MINOR.PATCH.');
  }
  if (readVersion(change.to.kubernetesVersion) === undefined) {
    const reason = `"${change.to.kubernetesVersion.slice(0, 80)}" is not a version.`;
    findings.refuse(KUBERNETES_PATH, 'VERSION_SYNTAX', reason, 'Use major.minor.patch.');
  }
  if (to === undefined) {
    return undefined;
  }
  if (from === undefined) {
    const reason = "The cluster's current version is unknown.";
    findings.refuse(
      TALOS_PATH,
      'VERSION_OBSERVED_UNKNOWN',
      reason,
      'Wait until its machines report, then try again.',
    );
    return undefined;
  }
  return { ...change, from, to };
}

function legiblePair(pair: VersionPair): VersionPair | undefined {
  const talos = readVersion(pair.talosVersion);
  const kubernetes = readVersion(pair.kubernetesVersion);
  return talos && kubernetes && { talosVersion: talos.text, kubernetesVersion: kubernetes.text };
}
