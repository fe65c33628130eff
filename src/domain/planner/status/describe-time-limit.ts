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
import { findDefect } from '../observe/supply/observe-successor';
import { SECOND_VOTER_LIMIT_MS, startOfDefect } from '../observe/supply/successor-failure';
import { COMPONENT_LIMIT_MS } from '../upgrades/plan-kubernetes-upgrade';
import { UPGRADE_LIMIT_MS } from '../../shared/upgrade-limit';

const unlessReady = (sentAt: Date, limitMs: number, machine = 'the machine'): string =>
  `; unless ${machine} is ready by ${formatTime(new Date(sentAt.getTime() + limitMs))}`;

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
  return `${unlessReady(upgrade.sentAt, UPGRADE_LIMIT_MS)}, ${outcome}`;
}

export function describeComponentLimit(snapshot: ClusterSnapshot, machine: MachineView): string {
  const { sent } = machine.kubernetes;
  return sent === undefined || judgeUpgradedComponents(snapshot, machine)?.isAdvancing === true
    ? ''
    : `${unlessReady(sent.sentAt, COMPONENT_LIMIT_MS)}, the upgrade halts`;
}

/** For the upgrade of an only machine by a new one, once that has joined etcd and has a lasting fault. */
export function describeSuccessorLimit(snapshot: ClusterSnapshot): string {
  const { old, successor, isRenewal } = runningReplacement(snapshot) ?? {};
  const membership = observeMembership(snapshot);
  if (successor === undefined || !membership.known || !isVoter(membership, successor.id)) {
    return '';
  }
  const defect = findDefect(successor, old);
  const since = defect && startOfDefect(successor, defect);
  const outcome = isRenewal === true ? '' : ' and halts the upgrade';
  return since === undefined
    ? ''
    : `${unlessReady(since, SECOND_VOTER_LIMIT_MS, successor.hostname)}, Quorate removes it${outcome}`;
}
