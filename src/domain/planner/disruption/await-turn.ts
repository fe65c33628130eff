/**
 * A working machine that holds data stays in service until the previous one is gone, and the template's health checks
 * have passed. Its storage system can then rebuild the replicas in between.
 */
import { waitFor, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { isUpgrading } from '../observe/changes/observe-talos-versions';
import { findServerForRemoval } from '../observe/health/find-api-server';
import { currentDeparture, dataDiskDepartures, holdsData } from '../observe/supply/observe-data-disks';
import { awaitHealthChecks, runningRound } from './await-health-checks';
import { memberMachines } from '../observe/supply/member-machines';

const ROUND = 'removal';

/** What a leaving machine's drain waits for; undefined if it may go on. */
export function awaitTurn(snapshot: ClusterSnapshot, machine: MachineView): Contribution | undefined {
  const { id: machineId, hostname, drain } = machine;
  if (!dataDiskDepartures(snapshot).some((one) => one.machine === machine && one.isQueued)) {
    return undefined;
  }
  // That drain was for a reboot, and may have ended against a budget.
  if (drain !== undefined) {
    const via = findServerForRemoval(snapshot, machine);
    const because = 'the node stays in service until its removal begins';
    return via === undefined
      ? waitFor({ on: hostname, cause: 'KubernetesApi', machine })
      : {
          steps: [step('UncordonNode', hostname, because, { machineId, viaMachineId: via.id })],
          waiting: [],
        };
  }
  const first = currentDeparture(snapshot)?.machine ?? machine;
  if (first !== machine) {
    return waitFor({ on: hostname, cause: 'DataDiskQueue', first: first.hostname, isRebooting: false });
  }
  const rebooting = memberMachines(snapshot).find(
    (other) => isUpgrading(other) && (other.hasDataDisk ?? holdsData(snapshot, other)),
  );
  return rebooting === undefined
    ? awaitRemovalChecks(snapshot, machine)
    : waitFor({ on: hostname, cause: 'DataDiskQueue', first: rebooting.hostname, isRebooting: true });
}

/** Undefined once the health checks allow the machine to leave. */
export function awaitRemovalChecks(
  snapshot: ClusterSnapshot,
  { hostname }: MachineView,
): Contribution | undefined {
  if (!snapshot.cluster.spec.healthChecks?.length) {
    return undefined;
  }
  // A rollout has priority: two rounds would overwrite each other's results.
  if (runningRound(snapshot)?.startsWith(ROUND) === false) {
    return waitFor({ on: hostname, cause: 'ChecksInUse' });
  }
  return awaitHealthChecks(snapshot, removalRound(snapshot, hostname), {
    target: hostname,
    type: 'its removal',
  });
}

/** Names a round of checks before a removal. Its results do not outlast the arrival or the loss of a data disk. */
export function removalRound({ cluster, machines }: ClusterSnapshot, subject: string): string {
  const arrivals = machines.flatMap((m) => (m.hasDataDisk ? m.firstSeenAt.getTime() : []));
  return [ROUND, cluster.generation, subject, arrivals.length, Math.max(...arrivals)].join(' ');
}
