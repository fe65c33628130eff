/** Checks a Kubernetes version change: at most one minor up; down only within a minor, on unmanaged clusters. */
import { checkKubernetesWithdrawal } from './check-kubernetes-withdrawal';
import { compareVersions, minorOf, minorsUp } from './parse-version';
import {
  atLeast,
  KUBERNETES_PATH,
  type VersionChange,
  type VersionContext,
  type VersionFindings,
} from './version-verdict';

export function checkKubernetesStep(
  change: VersionChange,
  context: VersionContext,
  findings: VersionFindings,
): boolean {
  const from = change.from.kubernetesVersion;
  const to = change.to.kubernetesVersion;
  const step = `Kubernetes ${from} to ${to}`;
  const refuse = (code: string, reason: string, remedy: string): false => {
    findings.refuse(KUBERNETES_PATH, code, reason, remedy);
    return false;
  };
  const minors = minorsUp(from, to);
  if (compareVersions(to, from) < 0) {
    if (context.managed) {
      return refuse(
        'DOWNGRADE_REFUSED',
        `${step} is a downgrade, which managed clusters do not support.`,
        `Use ${atLeast(from, checkKubernetesWithdrawal(from, context).length > 0)}.`,
      );
    }
    if (minors !== 0) {
      const remedy = 'An upgrade can only be reverted before the first API server runs the new version.';
      return refuse('DOWNGRADE_REFUSED', `${step} is a minor version downgrade.`, remedy);
    }
    findings.warn(KUBERNETES_PATH, 'DOWNGRADE', `${step} is a downgrade.`, 'Take a backup first.');
    return true;
  }
  if (minors === undefined || minors > 1) {
    const [major = '1', minor = '0'] = minorOf(from).split('.');
    const remedy = `Upgrade to a release of Kubernetes ${major}.${Number(minor) + 1} first.`;
    return refuse('MINOR_SKIPPED', `Upgrading Kubernetes ${from} to ${to} skips a minor version.`, remedy);
  }
  return true;
}
