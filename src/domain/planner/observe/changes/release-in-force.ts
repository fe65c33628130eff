/** The Talos release that a cluster still runs, and whether its template may return to it. */
import type { ReleaseInForce } from '../../../versions/version-verdict';
import { compareVersions } from '../../../versions/parse-version';
import { machinesByRequest, type ClusterSnapshot, type MachineView } from '../../model/cluster-snapshot';
import { mayReturn } from '../health/machine-health';
import { isBeingRemoved } from '../supply/read-departure';
import { pendingRun } from './observe-installed-image';
import { isUpgrading, knownVersionOf, runningVersionOf } from './observe-talos-versions';
import { runningReplacement } from './observe-upgrade-replacement';
import { failedRelease } from './standing-failures';

type Obstacle = NonNullable<ReleaseInForce['obstacle']>;

const ABORT = 'Abort the upgrade if it still runs, and sync again once it has stopped.';

/** Undefined if no machine is known to have run an earlier release than the template's. */
export function releaseInForce(snapshot: ClusterSnapshot): ReleaseInForce | undefined {
  const { cluster } = snapshot;
  const machines = snapshot.machines.filter(
    (m) => (!m.gone || mayReturn(m)) && m.removal?.leftAt === undefined,
  );
  const version =
    machines
      .flatMap((machine) => knownVersionOf(machine) ?? [])
      .filter((one) => compareVersions(one, cluster.spec.talosVersion) < 0)
      .sort(compareVersions)
      .at(-1) ?? failedRelease(cluster)?.workingVersion;
  if (version === undefined) {
    return undefined;
  }
  const obstacle =
    machines.flatMap((machine) => findNewerImage(snapshot, machine, version) ?? [])[0] ??
    findComingMachine(snapshot, version);
  return { version, ...(obstacle && { obstacle }) };
}

function findNewerImage(
  { cluster }: ClusterSnapshot,
  machine: MachineView,
  version: string,
): Obstacle | undefined {
  const { hostname, gone, upgrade } = machine;
  const running = gone ? undefined : runningVersionOf(machine);
  if (running === undefined) {
    const remedy = 'Sync again once it answers, or has been replaced.';
    return { reason: `${hostname} has not reported its release`, remedy };
  }
  if (isUpgrading(machine) && (upgrade?.kind ?? 'upgrade') === 'upgrade') {
    return { reason: `the release of ${hostname} is being changed`, remedy: ABORT };
  }
  if (compareVersions(running, version) > 0) {
    const remedy = `Keep v${cluster.spec.talosVersion}, or choose a newer release.`;
    return { reason: `${hostname} runs Talos ${running}`, remedy };
  }
  const run = pendingRun(machine);
  if (run === undefined || compareVersions(run.version, version) <= 0) {
    return undefined;
  }
  const canBeUndone = run.state === 'finished' && machine.talosRollback?.bootId !== run.bootId;
  return {
    reason: `${hostname} may start Talos ${run.version} at its next reboot`,
    remedy: canBeUndone ? ABORT : 'Replace that machine, or choose a newer release.',
  };
}

function findComingMachine(snapshot: ClusterSnapshot, version: string): Obstacle | undefined {
  const running = runningReplacement(snapshot);
  if (running !== undefined && running.isRenewal !== true) {
    return { reason: 'a new machine is bringing the newer release', remedy: ABORT };
  }
  const request = snapshot.requests.find(
    (one) =>
      !isBeingRemoved(one) &&
      !machinesByRequest(snapshot).has(one.id) &&
      compareVersions(one.talosVersion ?? version, version) > 0,
  );
  return (
    request && {
      reason: `the new machine ${request.name} was requested with a newer release`,
      remedy: 'Keep the newer release, or scale its set down first.',
    }
  );
}
