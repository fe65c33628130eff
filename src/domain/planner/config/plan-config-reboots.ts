/**
 * Rolls out configs that need a reboot in upgrade order: etcd followers, the etcd leader, then worker sets by name.
 * Each machine is drained first. `planTalosUpgrade` tracks the outcome.
 */
import { joinContributions, NOTHING, waitFor, type Decision, type Contribution } from '../model/cluster-plan';
import {
  controlPlaneSet,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { byHostname, unhealthyFirst, leaderLast, whyNotInterrupt } from '../disruption/disruption-safety';
import { isLeader, isMachineReady } from '../observe/health/machine-health';
import { isUpgrading } from '../observe/changes/observe-talos-versions';
import { isRebootDeferred } from '../observe/changes/upgrade-hold';
import { begunFirst, drainFirst } from '../disruption/plan-drain';
import { haltedRollouts } from '../observe/changes/config-status';
import { waitsForReboot } from '../observe/changes/waits-for-reboot';
import { isRemediable } from '../observe/health/unhealthy-machines';
import { isStuckBooting } from './plan-machine-configs';
import { memberMachines, rolloutMachines } from '../observe/supply/member-machines';
import { leavingToConfigure } from '../observe/changes/leaving-configs';
import { isDeniedSecrets, mustLeaveFirst } from '../observe/changes/leaving-in-rotation';
import { awaitsUpgrade } from '../observe/changes/awaits-upgrade';
import { rollbackOfImage } from '../observe/changes/observe-rollback';

export function planConfigReboots(snapshot: ClusterSnapshot): Decision {
  const open = rolloutMachines(snapshot).filter(
    (m) =>
      waitsForReboot(m) &&
      !m.locked &&
      !isDeniedSecrets(snapshot, m) &&
      !awaitsUpgrade(snapshot, m) &&
      rollbackOfImage(snapshot, m) === undefined &&
      !isRebootDeferred(snapshot, m) &&
      !haltedRollouts(snapshot).has(m.setId) &&
      !isStuckBooting(snapshot, m) &&
      m.configChange === undefined,
  );
  const [next] = open
    .filter((m) => m.role === 'control-plane')
    .sort((a, b) => begunFirst(a, b) || unhealthyFirst(snapshot)(a, b) || leaderLast(a, b));
  if (next !== undefined) {
    return ofControlPlane(snapshot, next);
  }
  const [set] = snapshot.sets
    .filter(({ id }) => open.some((m) => m.setId === id))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  return set === undefined ? ofLeavingWorkers(snapshot) : ofWorkers(snapshot, set, open);
}

function ofControlPlane(snapshot: ClusterSnapshot, next: MachineView): Decision {
  if (snapshot.cluster.bootstrappedAt === undefined) {
    return NOTHING;
  }
  const what = { action: 'RebootIntoConfig', what: 'the reboot for a config change' };
  return whyNotInterrupt(snapshot, next, what) ?? rebootOf(snapshot, next);
}

function ofWorkers(
  snapshot: ClusterSnapshot,
  set: MachineSetView,
  open: readonly MachineView[],
): Contribution {
  const living = rolloutMachines(snapshot).filter((m) => m.setId === set.id);
  const waiting = open.filter((m) => m.setId === set.id && (isMachineReady(m) || isRemediable(snapshot, m)));
  const unavailable = living.filter(
    (m) => isUpgrading(m) || m.configChange !== undefined || (!isMachineReady(m) && !waiting.includes(m)),
  ).length;
  const free = Math.max(0, set.updateParallelism - unavailable);
  return joinContributions(
    waiting
      .sort((a, b) => begunFirst(a, b) || unhealthyFirst(snapshot)(a, b) || byHostname(a, b))
      .map((machine, index) =>
        index < free
          ? rebootOf(snapshot, machine)
          : waitFor({
              on: machine.hostname,
              cause: 'PoolQueue',
              work: 'the reboot for a config change',
              pool: set.name,
            }),
      ),
  );
}

/** Only a CA rotation reboots a leaving worker, because the new secrets come in one config with the change that it missed. */
function ofLeavingWorkers(snapshot: ClusterSnapshot): Contribution {
  if (
    snapshot.cluster.caRotation?.rebootsLeavingWorkers !== true ||
    memberMachines(snapshot).some(isUpgrading)
  ) {
    return NOTHING;
  }
  const [next] = leavingToConfigure(snapshot)
    .filter(
      (m) =>
        waitsForReboot(m) &&
        !m.locked &&
        m.configChange === undefined &&
        m.facts?.contact === 'configured' &&
        !mustLeaveFirst(snapshot, m),
    )
    .sort(byHostname);
  return next === undefined ? NOTHING : rebootOf(snapshot, next);
}

function rebootOf(snapshot: ClusterSnapshot, machine: MachineView): Decision {
  const { id: machineId, hostname, role, facts } = machine;
  const { bootId, talosVersion: version } = facts ?? {};
  if (bootId === undefined || version === undefined) {
    return waitFor({ on: hostname, cause: 'BootIdUnknown' });
  }
  const drain = drainFirst(snapshot, machine, machine.configRejection?.at ?? snapshot.now, 'config');
  if (drain !== undefined) {
    return drain;
  }
  const forfeitLeadership = isLeader(machine) && (controlPlaneSet(snapshot)?.replicas ?? 0) > 1;
  const fields = { machineId, version, bootId, forfeitLeadership };
  const reboot = step('RebootIntoConfig', hostname, 'the config change needs a reboot', fields);
  return { steps: [{ ...reboot, disruptive: role === 'control-plane' }], waiting: [] };
}
