/**
 * Upgrades Talos machine by machine: etcd followers, the etcd leader, then the worker sets by name. Only one
 * control-plane machine goes down at a time, and none while a voter is unhealthy. Each machine is drained first. The
 * first failure halts the upgrade. `plan-upgrade-replacement.ts` can spare the only control-plane machine its reboot.
 */
import { isDepartureUnderWay } from '../../machines/departure';
import { describeTimeWait, describeUnready } from '../../machines/describe-unready';
import { deservesAnotherRun, mayStillRun } from '../../machines/installer-run';
import { compareVersions, minorsUp } from '../../versions/parse-version';
import { joinContributions, NOTHING, waitFor, type Decision, type Contribution } from '../model/cluster-plan';
import {
  controlPlaneSet,
  type ClusterSnapshot,
  type MachineSetView,
  type MachineView,
} from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';
import { awaitFreshBackup } from '../disruption/await-backup';
import { byHostname, unhealthyFirst, leaderLast, whyNotInterrupt } from '../disruption/disruption-safety';
import { isLeader, isMachineReady, lacksOnlyExtension } from '../observe/health/machine-health';
import { observeMembership } from '../observe/etcd/observe-membership';
import { begunFirst, drainFirst } from '../disruption/plan-drain';
import {
  hasReturned,
  isBackButBlocked,
  isUpgrading,
  observeRollout,
  talosVersionState,
  type Rollout,
  isRollingBackTalos,
} from '../observe/changes/observe-talos-versions';
import { judgeUpgradedMember } from '../observe/changes/observe-release';
import { hasWorkingComponents } from '../observe/health/observe-components';
import { pendingRun } from '../observe/changes/observe-installed-image';
import { isRemediable } from '../observe/health/unhealthy-machines';
import { hasTimedOut } from '../observe/health/has-timed-out';
import { memberMachines, rolloutMachines } from '../observe/supply/member-machines';
import { awaitSuccessor, beginReplacement } from './plan-upgrade-replacement';
import { waitsForReboot } from '../observe/changes/waits-for-reboot';
import { withWaits } from '../observe/health/describe-waits';
import type { Wait } from '../model/wait';
import type { SentUpgrade } from '../model/stored/machine-upgrade';
import { rollbackOfImage } from '../observe/changes/observe-rollback';
import { UPGRADE_LIMIT_MS } from '../../shared/upgrade-limit';

/** An upgrade call is considered lost if the machine has not gone down within this time. */
export const UPGRADE_LOST_MS = 2 * 60_000;

export function planTalosUpgrade(snapshot: ClusterSnapshot): Decision {
  const rollout = observeRollout(snapshot);
  // Keep tracking machines whose Talos upgrade failed, because they may still recover.
  const followed = memberMachines(snapshot).filter(
    (m) => !isRollingBackTalos(m) && (isUpgrading(m) || isBack(snapshot, m)),
  );
  const sent = joinContributions(followed.map((machine) => followUp(snapshot, machine)));
  // A failed machine halts the Talos upgrade until a user retries it or asks for another version or image.
  const goesOn = !rollout.isHalted && snapshot.cluster.bootstrappedAt !== undefined;
  const next = goesOn ? nextMachines(snapshot, rollout) : NOTHING;
  const upgrading = rollout.inFlight.find((m) => m.role === 'control-plane');
  return {
    ...next,
    followUps: sent.steps,
    waiting: [...sent.waiting, ...next.waiting],
    ...(upgrading?.upgrade && { inFlight: `${upgrading.hostname}: ${describeReboot(upgrading.upgrade)}` }),
  };
}

export const describeReboot = ({ kind, target }: SentUpgrade): string =>
  ({
    upgrade: `upgrading to Talos ${target}`,
    config: 'rebooting to apply the config',
    renewal: 'rebooting to renew its certificates',
  })[kind];

function followUp(snapshot: ClusterSnapshot, machine: MachineView): Contribution {
  const { id: machineId, hostname, upgrade, facts } = machine;
  if (upgrade === undefined) {
    return NOTHING;
  }
  const end = (because: string, failure: 'RolledBack' | 'UpgradeTimedOut' | null): Contribution => ({
    steps: [step('EndUpgrade', hostname, because, { machineId, failure })],
    waiting: [],
  });
  if (isBack(snapshot, machine)) {
    return end(upgrade.kind === 'upgrade' ? `rebooted into Talos ${upgrade.target}` : 'rebooted', null);
  }
  if (isSuperseded(machine, upgrade)) {
    return end('the machine waits for an extension service, and another change is due', null);
  }
  // Forget an upgrade call that did not reboot the machine, so that a later unrelated failure is not blamed on it.
  if (isLost(snapshot, machine, upgrade)) {
    return end('the machine did not reboot', null);
  }
  if (
    isMachineReady(machine) &&
    facts?.bootId !== upgrade.bootId &&
    talosVersionState(machine, upgrade.target, upgrade.schematicId) === 'behind'
  ) {
    return deservesAnotherRun(machine.installerRun, upgrade.bootId)
      ? end(`${describeRollback(machine, upgrade)}; its installer may not have finished`, null)
      : end(describeRollback(machine, upgrade), 'RolledBack');
  }
  const failure = whyFailed(snapshot, machine, upgrade);
  return failure === undefined
    ? waitFor({ on: hostname, cause: 'UpgradingTalos', machine, upgrade })
    : end(failure, 'UpgradeTimedOut');
}

function whyFailed(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  { sentAt }: SentUpgrade,
): string | undefined {
  const trial = judgeUpgradedMember(snapshot, machine);
  if (trial?.isFinal === true) {
    return trial.message;
  }
  return trial?.isAdvancing !== true && hasTimedOut(snapshot, sentAt, UPGRADE_LIMIT_MS)
    ? `the machine did not come back within ${UPGRADE_LIMIT_MS / 60_000} minutes${describeReturn(snapshot, machine)}`
    : undefined;
}

function isLost({ now }: ClusterSnapshot, machine: MachineView, { bootId, sentAt }: SentUpgrade): boolean {
  const run = pendingRun(machine);
  return (
    (isMachineReady(machine) || lacksOnlyExtension(machine)) &&
    machine.facts?.bootId === bootId &&
    now.getTime() - sentAt.getTime() >= UPGRADE_LOST_MS &&
    (run === undefined || !mayStillRun(run, now))
  );
}

function describeRollback(machine: MachineView, { target }: SentUpgrade): string {
  const observed = machine.facts?.talosVersion ?? '';
  return talosVersionState(machine, target) === 'current'
    ? `rebooted into the previous image of Talos ${observed}`
    : `rebooted into Talos ${observed} instead of ${target}`;
}

/** Whether the machine waits for an extension service, and is due for its removal, another image or another reboot. */
function isSuperseded(machine: MachineView, { kind, schematicId }: SentUpgrade): boolean {
  const { wantedSchematic = schematicId } = machine;
  return (
    isBackButBlocked(machine) &&
    (isDepartureUnderWay(machine.departure) ||
      waitsForReboot(machine) ||
      (kind === 'upgrade' && wantedSchematic !== schematicId))
  );
}

/** Continues a message about a machine that has not come back. */
function describeBootWait(snapshot: ClusterSnapshot, machine: MachineView): string {
  const { facts, upgrade } = machine;
  if (facts?.unmetConditions?.includes('time') === true) {
    return `; it is ${describeTimeWait(facts)}`;
  }
  const waits = withWaits('', snapshot, machine);
  const hasRebooted = facts?.contact === 'configured' && facts.bootId !== upgrade?.bootId;
  const cause = hasRebooted && waits === '' ? describeUnready(facts) : undefined;
  return cause === undefined ? waits : `; ${cause}`;
}

/** Continues a message about an upgrade that has not ended. */
export function describeReturn(snapshot: ClusterSnapshot, machine: MachineView): string {
  const trial = judgeUpgradedMember(snapshot, machine);
  return trial === undefined ? describeBootWait(snapshot, machine) : `; ${trial.message}`;
}

export const isBack = (snapshot: ClusterSnapshot, machine: MachineView): boolean =>
  hasReturned(machine) && (machine.role === 'worker' || servesAgain(snapshot, machine));

/** An upgraded machine's etcd member and components must work, not only Talos, before the next machine starts. */
function servesAgain(snapshot: ClusterSnapshot, machine: MachineView): boolean {
  const membership = observeMembership(snapshot);
  return (
    // A reboot for a config only has to end. The config's own verification then tries what it has changed.
    hasWorkingComponents(machine) &&
    judgeUpgradedMember(snapshot, machine) === undefined &&
    membership.known &&
    membership.members.some((m) => m.machineId === machine.id && !m.isLearner && m.health === 'healthy')
  );
}

function nextMachines(snapshot: ClusterSnapshot, rollout: Rollout): Decision {
  // A Talos upgrade skips locked machines and reports them. They do not block the other machines.
  const locked = rollout.behind
    .filter((m) => m.locked)
    .map((m) => waitFor({ on: m.hostname, cause: 'MachineLocked', skipped: 'Talos' }));
  const behind = rollout.behind.filter((m) => !m.locked);
  const controlPlane = behind
    .filter((m) => m.role === 'control-plane')
    .sort((a, b) => begunFirst(a, b) || unhealthyFirst(snapshot)(a, b) || leaderLast(a, b));
  const [next] = controlPlane;
  if (rollout.inFlight.some((m) => m.role === 'control-plane')) {
    return joinContributions(locked);
  }
  if (next !== undefined) {
    // Wait for running worker upgrades to finish before changing the control plane.
    const turn = rollout.inFlight.length > 0 ? NOTHING : ofControlPlane(snapshot, next, rollout);
    return { ...turn, ...joinContributions([...locked, turn]) };
  }
  const [set] = snapshot.sets
    .filter(({ id }) => [...behind, ...rollout.inFlight].some((m) => m.setId === id))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  return joinContributions([...locked, set === undefined ? NOTHING : ofWorkers(snapshot, set, rollout)]);
}

function ofControlPlane(snapshot: ClusterSnapshot, next: MachineView, { target }: Rollout): Decision {
  return (
    awaitRestore(snapshot, next) ??
    awaitSuccessor(snapshot, next) ??
    awaitFreshBackup(snapshot) ??
    whyNotInterrupt(snapshot, next, { action: 'UpgradeTalos', what: 'the upgrade' }) ??
    planReplacement(snapshot, next, target) ??
    upgradeOf(snapshot, next, target, 'upgrading the control plane, one machine at a time')
  );
}

/** A restore rules a replacement out, which must not lead to a reboot. It may need the upgrade of a broken machine. */
const awaitRestore = (snapshot: ClusterSnapshot, machine: MachineView): Decision | undefined =>
  snapshot.cluster.restore === undefined || isRemediable(snapshot, machine)
    ? undefined
    : waitFor({ on: machine.hostname, cause: 'UpgradeAwaitsRestore' });

function planReplacement(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  target: string,
): Decision | undefined {
  const replacement = beginReplacement(snapshot, machine, target);
  return replacement && (refuseSkippedMinor(machine, target) ?? replacement);
}

function ofWorkers(snapshot: ClusterSnapshot, set: MachineSetView, rollout: Rollout): Contribution {
  const living = rolloutMachines(snapshot).filter((m) => m.setId === set.id);
  const waiting = rollout.behind.filter(
    (m) => m.setId === set.id && !m.locked && (isMachineReady(m) || isRemediable(snapshot, m)),
  );
  // Workers that are down for other reasons also count against the set's limit on parallel upgrades.
  const unavailable = living.filter(
    (m) => (rollout.inFlight.includes(m) && !hasReturned(m)) || (!isMachineReady(m) && !waiting.includes(m)),
  ).length;
  const free = Math.max(0, set.upgradeParallelism - unavailable);
  const because = `upgrading pool ${set.name}, ${set.upgradeParallelism} at a time`;
  return joinContributions(
    waiting
      .sort((a, b) => begunFirst(a, b) || unhealthyFirst(snapshot)(a, b) || byHostname(a, b))
      .map((machine, index) =>
        index < free
          ? upgradeOf(snapshot, machine, rollout.target, because)
          : waitFor({ on: machine.hostname, cause: 'PoolQueue', work: 'the upgrade', pool: set.name }),
      ),
  );
}

/** If the end of an installer is unknown, the machine first reboots into whatever it has, even if the target has changed. */
function upgradeOf(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  target: string,
  because: string,
): Decision {
  const { id: machineId, hostname, facts, role, wantedSchematic } = machine;
  const installed = pendingRun(machine);
  const { version: to, schematicId } = installed ?? { version: target, schematicId: wantedSchematic };
  const from = facts?.talosVersion;
  const bootId = facts?.bootId;
  if (from === undefined || bootId === undefined) {
    return waitFor({ on: hostname, cause: 'VersionUnknown' });
  }
  if (rollbackOfImage(snapshot, machine) !== undefined) {
    return waitFor({ on: hostname, cause: 'RollingBackTalos', to: from });
  }
  const obstacle = findImageObstacle(machine, to, target);
  if (obstacle !== undefined) {
    return waitFor(obstacle);
  }
  const waits = refuseSkippedMinor(machine, to) ?? drainFirst(snapshot, machine, snapshot.now, 'upgrade');
  if (waits !== undefined) {
    return waits;
  }
  const forfeitLeadership = isLeader(machine) && (controlPlaneSet(snapshot)?.replicas ?? 0) > 1;
  const fields = {
    machineId,
    from,
    to,
    bootId,
    forfeitLeadership,
    ...(schematicId !== undefined && { schematicId }),
  };
  const why =
    installed === undefined ? because : `rebooting into Talos ${to}, whose installer has already run`;
  const upgrade = step('UpgradeTalos', hostname, why, fields);
  return { steps: [{ ...upgrade, disruptive: role === 'control-plane' }], waiting: [] };
}

function refuseSkippedMinor({ hostname, facts }: MachineView, to: string): Decision | undefined {
  const from = facts?.talosVersion ?? to;
  return (minorsUp(from, to) ?? Infinity) > 1
    ? {
        ...waitFor({ on: hostname, cause: 'MinorSkipped', product: 'Talos', from, to }),
        refused: [{ action: 'UpgradeTalos', target: hostname, reason: 'MinorSkipped' }],
      }
    : undefined;
}

function findImageObstacle(
  { hostname: on, awaitsImage }: MachineView,
  to: string,
  target: string,
): Wait | undefined {
  if (compareVersions(to, target) > 0) {
    return { on, cause: 'NewerImageInstalled', version: to };
  }
  return awaitsImage === true ? { on, cause: 'UpgradeAwaitsImage' } : undefined;
}
