/** Applies the rules of a cluster's upgrade that need only stored data, so that a preview can apply them to every cluster. */
import type { ClusterSpec } from '../clusters/cluster-spec';
import { refuseUnavailableChange } from '../templates/refuse-unavailable-change';
import { checkClusterVersionChange, type ClusterVersionChange } from '../versions/check-version-change';
import type { AskedVersions, VersionContext } from '../versions/version-verdict';
import { hasVersions } from './evaluate-version-member';
import { isBehind } from './plan-fleet-upgrade';
import type { VersionsRollout } from './rollout';
import { skipForRefusal, type Skip } from './skipped-members';
import { describeChange, isMinorUpgrade } from './version-changes';

export interface UpgradedCluster extends Pick<
  ClusterVersionChange,
  'createdWithTalos' | 'observedTalos' | 'kubernetesSpan'
> {
  readonly spec: ClusterSpec;
  /** It has a backup, or its first is on its way. */
  readonly expectsBackup: boolean;
}

const NO_PATH = 'a version is more than one minor version behind its target, or ahead of it';

/** Undefined if these rules allow the upgrade. */
export function whyUpgradeSkips(
  { versions, patchOnly }: VersionsRollout,
  { spec, expectsBackup, ...machines }: UpgradedCluster,
  context: VersionContext,
): Skip | undefined {
  if (hasVersions(versions, spec)) {
    return undefined;
  }
  if (!isBehind(versions, spec)) {
    return { cause: 'NoUpgradePath', message: NO_PATH };
  }
  if (patchOnly && isMinorUpgrade(versions, spec)) {
    return { cause: 'MinorUpgrade', message: `${describeChange(versions, spec)} would be a minor upgrade` };
  }
  const change = { ...machines, from: spec, to: { ...spec, ...versions } };
  const [refusal] = checkClusterVersionChange(change, context).violations;
  return refusal === undefined
    ? skipIfUnprotected(versions, { spec, expectsBackup })
    : skipForRefusal(refusal.code, refusal.reason);
}

/** The platform does not upgrade Talos on the only etcd member without a backup. */
export function skipIfUnprotected(
  versions: AskedVersions,
  { spec, expectsBackup }: Pick<UpgradedCluster, 'spec' | 'expectsBackup'>,
): Skip | undefined {
  const after = { ...spec, ...versions };
  const [refusal] = refuseUnavailableChange({ before: spec, after, allowUnprotected: expectsBackup });
  return refusal && skipForRefusal(refusal.code, refusal.reason);
}
