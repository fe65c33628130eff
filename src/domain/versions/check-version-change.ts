/**
 * Checks a version change on a running cluster. The previous change may be incomplete, so the new one must be valid for
 * every machine. Reverting a version that no machine received is not a downgrade.
 */
import type { Violation, CheckVerdict } from '../shared/errors';
import { checkKubernetesWithdrawal } from './check-kubernetes-withdrawal';
import { checkChange } from './check-versions';
import { readVersion, sameVersion, compareVersions, minorOf } from './parse-version';
import { failureOf, type TalosReturn } from './talos-return';
import {
  type VersionSpan,
  KUBERNETES_PATH,
  TALOS_PATH,
  type VersionChange,
  type VersionContext,
  type VersionPair,
} from './version-verdict';

export interface ClusterVersionChange extends VersionChange {
  /** The Talos versions that the machines run. Some may lag during an upgrade. */
  readonly observedTalos: readonly string[];
  /** The range of Kubernetes versions in the machine configs; absent before the first config. */
  readonly kubernetesSpan?: VersionSpan | undefined;
  readonly talosReturns?: readonly TalosReturn[] | undefined;
}

export function checkClusterVersionChange(
  change: ClusterVersionChange,
  context: VersionContext,
): CheckVerdict {
  const { from, to } = change;
  if (!isLegible(from) || !isLegible(to) || isSame(from, to)) {
    return checkChange(change, context);
  }
  const start = isReturn(change) ? { ...from, talosVersion: to.talosVersion } : from;
  const verdicts = whereMachinesAre({ ...change, from: start }).map((pair) => {
    const verdict = checkChange({ ...change, from: pair }, context);
    return { ...verdict, violations: verdict.violations.map((one) => blame(one, pair, change)) };
  });
  const refused = verdicts.find(({ violations }) => violations.length > 0);
  const withdrawal = isNewKubernetes(change) ? checkKubernetesWithdrawal(to.kubernetesVersion, context) : [];
  const warnings = [...warnOfEarlierFailure(change, context), ...(verdicts[0]?.warnings ?? [])];
  return { warnings, violations: refused?.violations ?? withdrawal };
}

function warnOfEarlierFailure(
  { from, to, talosReturns = [] }: ClusterVersionChange,
  { locate }: VersionContext,
): Violation[] {
  const earlier = talosReturns.find((one) => sameVersion(one.from, to.talosVersion));
  const failure = earlier && failureOf(earlier);
  if (failure === undefined || compareVersions(to.talosVersion, from.talosVersion) <= 0) {
    return [];
  }
  const reason = `An earlier upgrade of this cluster to Talos ${to.talosVersion} failed: ${failure}.`;
  const remedy = 'Choose another release, unless the cause has been fixed.';
  return [{ ...locate?.(TALOS_PATH), path: TALOS_PATH, code: 'TALOS_CAUTION', reason, remedy }];
}

/** A cluster keeps a withdrawn release that its template names, and may return to one that all of its machines run. */
function isNewKubernetes({ from, to, kubernetesSpan: span }: ClusterVersionChange): boolean {
  const isTarget = (version: string): boolean => sameVersion(version, to.kubernetesVersion);
  const isRunning = span !== undefined && isTarget(span.lowest) && isTarget(span.highest);
  return !isTarget(from.kubernetesVersion) && !isRunning;
}

/** Whether the template returns to the release that every machine runs. Configs keep the form of the first minor version. */
const isReturn = ({ to, inForce, createdWithTalos = to.talosVersion }: VersionChange): boolean =>
  inForce !== undefined &&
  inForce.obstacle === undefined &&
  sameVersion(inForce.version, to.talosVersion) &&
  compareVersions(minorOf(to.talosVersion), minorOf(createdWithTalos)) >= 0;

/** Names the lagging component that caused the refusal, since the requested versions do not show it. */
function blame(
  violation: Violation,
  { kubernetesVersion }: VersionPair,
  change: ClusterVersionChange,
): Violation {
  const { lagging, lowest } = change.kubernetesSpan ?? {};
  const isForIt =
    violation.path === KUBERNETES_PATH &&
    lagging !== undefined &&
    kubernetesVersion === lowest &&
    !sameVersion(kubernetesVersion, change.from.kubernetesVersion);
  return isForIt
    ? {
        ...violation,
        reason: `The ${lagging} still runs Kubernetes ${lowest}. ${violation.reason}`,
        remedy: 'Wait for it to be upgraded. If its machine is locked, unlock or replace it.',
      }
    : violation;
}

const isLegible = ({ talosVersion, kubernetesVersion }: VersionPair): boolean =>
  readVersion(talosVersion) !== undefined && readVersion(kubernetesVersion) !== undefined;

const isSame = (a: VersionPair, b: VersionPair): boolean =>
  sameVersion(a.talosVersion, b.talosVersion) && sameVersion(a.kubernetesVersion, b.kubernetesVersion);

function whereMachinesAre({ from, to, observedTalos, kubernetesSpan }: ClusterVersionChange): VersionPair[] {
  // Lagging machines matter only if the Talos version changes.
  const isNewTalos = !sameVersion(from.talosVersion, to.talosVersion);
  const observed = isNewTalos ? observedTalos.filter((version) => readVersion(version) !== undefined) : [];
  const talos = new Set([from.talosVersion, ...observed]);
  const { highest, lowest } = kubernetesSpan ?? {
    highest: from.kubernetesVersion,
    lowest: from.kubernetesVersion,
  };
  return [...talos].flatMap((talosVersion) =>
    [...new Set([highest, lowest])].map((kubernetesVersion) => ({ talosVersion, kubernetesVersion })),
  );
}
