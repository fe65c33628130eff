/** Finds the new control-plane machines that have failed and stay, and the upgrade that waits for another one. */
import type { StuckObject } from '../model/cluster-plan';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import type { Remedy } from '../model/remedy';
import { observeRollout } from '../observe/changes/observe-talos-versions';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { failedRelease } from '../observe/changes/standing-failures';
import { lacksRoom } from '../observe/changes/upgrade-obstacles';
import { findSuccessorFailure } from '../observe/supply/successor-failure';
import {
  MAY_HOLD_VOLUME,
  mayHoldVolume,
  mustNotReboot,
  whyNotBegin,
} from '../upgrades/plan-upgrade-replacement';
import { OPERATOR_COMMANDS, TENANT_COMMANDS } from './advised-commands';
import { platformActs, tenantActs } from './remedies';

type Draft = Omit<StuckObject, 'forceable'>;

export const SET_ASIDE =
  'the machine failed before it took over, and is kept with its disk because it is protected';

export const stuckSuccessors = (snapshot: ClusterSnapshot): Draft[] =>
  snapshot.cluster.deleteRequestedAt === undefined
    ? [...failedListedMachine(snapshot), ...keptMachines(snapshot), ...awaitedMachine(snapshot)]
    : [];

function failedListedMachine(snapshot: ClusterSnapshot): Draft[] {
  const { failed, message = '' } = findSuccessorFailure(snapshot) ?? {};
  if (failed?.machine === undefined || failed.request !== undefined) {
    return [];
  }
  const { configAppliedAt, firstSeenAt } = failed.machine;
  const advice = 'Fix the machine, or remove it from the template, which wipes it:';
  return [
    {
      kind: 'Machine',
      name: failed.name,
      waitsFor: 'SuccessorFailed',
      since: configAppliedAt ?? firstSeenAt,
      message,
      ...tenantActs(advice, TENANT_COMMANDS.sync()),
    },
  ];
}

function keptMachines({ cluster, setAside = [] }: ClusterSnapshot): Draft[] {
  const advice = 'When you have examined it, let Quorate wipe and destroy it:';
  return setAside.map(({ hostname, since }) => ({
    kind: 'Machine',
    name: hostname,
    waitsFor: 'Kept',
    since,
    message: SET_ASIDE,
    ...(cluster.managed
      ? platformActs(advice, OPERATOR_COMMANDS.unprotect(cluster.name, hostname))
      : tenantActs(advice, TENANT_COMMANDS.unprotect(cluster.name, hostname))),
  }));
}

/** A retried upgrade that may not reboot the only machine waits without a limit. */
function awaitedMachine(snapshot: ClusterSnapshot): Draft[] {
  const { cluster } = snapshot;
  const { isHalted, behind } = observeRollout(snapshot);
  const machine = behind.find(({ role }) => role === 'control-plane');
  const failure = failedRelease(cluster);
  if (machine === undefined || failure === undefined || isHalted || !mustNotReboot(snapshot)) {
    return [];
  }
  const obstacle = findObstacle(snapshot, machine);
  if (obstacle === undefined) {
    return [];
  }
  return [
    {
      kind: 'Machine',
      name: machine.hostname,
      waitsFor: 'NewMachine',
      since: cluster.upgradeRetriedAt ?? failure.at,
      message: `Talos ${failure.talosVersion} has failed on a new machine, so only another one may bring it, but ${obstacle}`,
      ...adviseOnObstacle(snapshot, machine),
    },
  ];
}

function findObstacle(snapshot: ClusterSnapshot, machine: MachineView): string | undefined {
  const running = runningReplacement(snapshot);
  if (running !== undefined) {
    return lacksRoom(snapshot, running) ? 'there is no room for one' : undefined;
  }
  if (snapshot.cluster.restore !== undefined || snapshot.requests.some(({ outdated }) => outdated)) {
    return undefined;
  }
  return whyNotBegin(snapshot, machine) ?? (mayHoldVolume(snapshot, machine) ? MAY_HOLD_VOLUME : undefined);
}

function adviseOnObstacle(snapshot: ClusterSnapshot, machine: MachineView): Remedy {
  const { managed, spec, name } = snapshot.cluster;
  const askTenant = (action: string): Remedy =>
    tenantActs(`${action}, or choose another release:`, TENANT_COMMANDS.sync());
  if (!managed) {
    return askTenant('Replace the machine');
  }
  if (spec.features.backupIntervalSeconds === 0) {
    return askTenant('Turn backups on');
  }
  return mayHoldVolume(snapshot, machine)
    ? askTenant("Move the local volumes off the control plane's Node")
    : platformActs('Remove that obstacle. To find it:', OPERATOR_COMMANDS.inspect(name));
}
