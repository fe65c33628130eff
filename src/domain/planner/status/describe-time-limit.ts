/** Continues a message about a machine's upgrade with what Quorate does at its time limit. An advancing trial has none. */
import { formatTime } from '../../shared/format-time';
import type { ClusterSnapshot, MachineView } from '../model/cluster-snapshot';
import type { SentUpgrade } from '../model/stored/machine-upgrade';
import { judgeUpgradedComponents } from '../observe/changes/observe-kubernetes';
import { judgeUpgradedMember } from '../observe/changes/observe-release';
import { rollbackOfRelease } from '../observe/changes/observe-rollback';
import { runningReplacement } from '../observe/changes/observe-upgrade-replacement';
import { isVoter } from '../observe/etcd/control-plane-removals';
import { observeMembership } from '../observe/etcd/observe-membership';
import { whyNeeded } from '../observe/health/needed-machines';
import { findDefect } from '../observe/supply/observe-successor';
import { SECOND_VOTER_LIMIT_MS, startOfDefect } from '../observe/supply/successor-failure';
import { COMPONENT_LIMIT_MS } from '../upgrades/plan-kubernetes-upgrade';
import { UPGRADE_LIMIT_MS } from '../../shared/upgrade-limit';

interface Limit {
  readonly since: Date;
  readonly limitMs: number;
  readonly outcome: string;
  readonly machine?: string;
}

/** Promises nothing while the cluster's steps are withheld. */
function describeLimit(
  { cluster }: ClusterSnapshot,
  { since, limitMs, outcome, machine = 'the machine' }: Limit,
): string {
  return [cluster.pause, cluster.freeze, cluster.recovery].some((hold) => hold !== undefined)
    ? ''
    : `; unless ${machine} is ready by ${formatTime(new Date(since.getTime() + limitMs))}, ${outcome}`;
}

export function describeRebootLimit(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  upgrade: SentUpgrade,
): string {
  if (judgeUpgradedMember(snapshot, machine)?.isAdvancing === true) {
    return '';
  }
  const failed: MachineView = { ...machine, upgrade: { ...upgrade, failure: 'UpgradeTimedOut' } };
  const machines = snapshot.machines.map((one) => (one.id === machine.id ? failed : one));
  const way = rollbackOfRelease({ ...snapshot, machines }, failed);
  const outcome =
    way === undefined
      ? `the ${upgrade.kind === 'upgrade' ? 'upgrade' : 'reboot'} fails`
      : `Quorate rolls it back to Talos ${way.to}`;
  return describeLimit(snapshot, { since: upgrade.sentAt, limitMs: UPGRADE_LIMIT_MS, outcome });
}

export function describeComponentLimit(snapshot: ClusterSnapshot, machine: MachineView): string {
  const { sent } = machine.kubernetes;
  return sent === undefined || judgeUpgradedComponents(snapshot, machine)?.isAdvancing === true
    ? ''
    : describeLimit(snapshot, {
        since: sent.sentAt,
        limitMs: COMPONENT_LIMIT_MS,
        outcome: 'the upgrade halts',
      });
}

/** For the upgrade of an only machine by a new one, once that has joined etcd and has a lasting fault. */
export function describeSuccessorLimit(snapshot: ClusterSnapshot, hostname: string): string {
  const { old, successor, isRenewal } = runningReplacement(snapshot) ?? {};
  const membership = observeMembership(snapshot);
  if (
    old?.hostname !== hostname ||
    successor === undefined ||
    !membership.known ||
    !isVoter(membership, successor.id)
  ) {
    return '';
  }
  const defect = findDefect(successor, old);
  const since = defect && startOfDefect(successor, defect);
  const outcome = `Quorate removes it${isRenewal === true ? '' : ' and halts the upgrade'}`;
  return since === undefined || whyNeeded(snapshot, successor) !== undefined
    ? ''
    : describeLimit(snapshot, {
        since,
        limitMs: SECOND_VOTER_LIMIT_MS,
        outcome,
        machine: successor.hostname,
      });
}
