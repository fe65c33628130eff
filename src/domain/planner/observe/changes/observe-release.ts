/** What the control plane's machines show about the template's Talos release. */
import { STATIC_PODS } from '../../../machines/startup-progress';
import { isComponentWorking } from '../health/observe-components';
import { hasCrashingComponent } from '../../../machines/component-runs';
import { describeTalosFault } from '../../../machines/describe-unready';
import { compareVersions } from '../../../versions/parse-version';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { stayingControlPlane } from '../etcd/control-plane-removals';
import { isOverloaded } from '../health/observe-overload';
import { testComponents, type Member } from '../health/test-components';
import { releaseTrial } from './change-trials';
import { controlPlaneMachines, judgeTrial, type TrialProblem } from './judge-trial';
import { hasReturned, runningVersionOf } from './observe-talos-versions';

export function runsTarget({ cluster }: ClusterSnapshot, machine: MachineView): boolean {
  const version = runningVersionOf(machine);
  return version !== undefined && compareVersions(version, cluster.spec.talosVersion) === 0;
}

export const worksWithItsRelease = <M extends Member>(members: readonly M[], machine: M): boolean =>
  testComponents(members, releaseTrial(machine)).length === 0;

/** What a member that has returned from its upgrade in place has yet to show. */
export const judgeUpgradedMember = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
): TrialProblem | undefined =>
  machine.role === 'control-plane' &&
  machine.upgrade?.kind === 'upgrade' &&
  (hasReturned(machine) || (isOnTarget(machine) && hasCrashingComponent(machine.history)))
    ? judgeTrial(snapshot, releaseTrial(machine))
    : undefined;

const isOnTarget = ({ upgrade, facts }: MachineView): boolean =>
  facts?.bootId !== upgrade?.bootId && facts?.talosVersion === upgrade?.target;

/** The Kubernetes component that does not work on a member that runs the release of its upgrade. */
export function findFailedComponent(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const { facts } = machine;
  if (facts?.contact !== 'configured' || !isOnTarget(machine) || describeTalosFault(facts) !== undefined) {
    return undefined;
  }
  const trial = judgeUpgradedMember(snapshot, machine);
  return STATIC_PODS.find((name) =>
    trial === undefined ? !isComponentWorking(machine, name) : trial.component === name,
  );
}

/** Whether a member works with the release. */
export const isReleaseProven = (snapshot: ClusterSnapshot): boolean =>
  stayingControlPlane(snapshot).some(
    (m) =>
      runsTarget(snapshot, m) &&
      m.facts?.stage === 'running' &&
      worksWithItsRelease(controlPlaneMachines(snapshot), m) &&
      !isOverloaded(m),
  );

/** The release that the control plane ran before the template's. `tried` has had the template's. */
export function formerRelease(
  { cluster, machines }: ClusterSnapshot,
  tried: MachineView | undefined,
): string | undefined {
  const members = machines.filter(({ role }) => role === 'control-plane');
  const isAnySeen = members.some((m) => m !== tried && runningVersionOf(m) !== undefined);
  const { provenTalos, reachedTalos } = cluster.maintenance ?? {};
  const reached = isAnySeen ? [] : [provenTalos, reachedTalos].flatMap((version) => version ?? []);
  return [members.flatMap((m) => runningVersionOf(m) ?? []), reached]
    .flat()
    .filter((version) => compareVersions(version, cluster.spec.talosVersion) < 0)
    .sort(compareVersions)
    .at(-1);
}

/** Whether a member runs a release with which the control plane has never worked, which may be why it is unhealthy. */
export function runsUnprovenRelease(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const version = runningVersionOf(machine);
  const proven = snapshot.cluster.maintenance?.provenTalos;
  return version !== undefined && proven !== undefined && compareVersions(version, proven) > 0;
}
