/** Finds the new control-plane machines that have failed and stay, and the upgrade that waits for another one. */
import type { StuckObject } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { observeRollout } from '../observe/changes/observe-talos-versions';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { whyNotReplace } from '../observe/changes/replacement-terms';
import { failedRelease } from '../observe/changes/standing-failures';
import { lacksRoom } from '../observe/changes/upgrade-obstacles';
import { findSuccessorFailure } from '../observe/supply/successor-failure';
import { mustNotReboot } from '../upgrades/plan-upgrade-replacement';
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
  const running = runningReplacement(snapshot);
  const isChanging = cluster.restore !== undefined || snapshot.requests.some(({ outdated }) => outdated);
  const lack = running !== undefined && lacksRoom(snapshot, running) ? 'there is no room for one' : undefined;
  const obstacle = running === undefined && !isChanging ? whyNotReplace(snapshot, machine) : lack;
  if (obstacle === undefined) {
    return [];
  }
  const isTenants = !cluster.managed || cluster.spec.features.backupIntervalSeconds === 0;
  return [
    {
      kind: 'Machine',
      name: machine.hostname,
      waitsFor: 'NewMachine',
      since: cluster.upgradeRetriedAt ?? failure.at,
      message: `Talos ${failure.talosVersion} has failed on a new machine, so only another one may bring it, but ${obstacle}`,
      ...(isTenants
        ? tenantActs(
            `${cluster.managed ? 'Turn backups on' : 'Replace the machine'}, or choose another release:`,
            TENANT_COMMANDS.sync(),
          )
        : platformActs('Remove that obstacle. To find it:', OPERATOR_COMMANDS.inspect(cluster.name))),
    },
  ];
}
