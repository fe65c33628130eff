/** Waits of upgrades and reboots that are under way or held. */
import { formatTime } from '../../../shared/format-time';
import { QUORUM_MESSAGES } from '../../disruption/membership-change';
import type { UpgradeWait } from '../../model/wait';
import { describeBudgetHold, DISRUPTION_BUDGET } from '../../observe/changes/platform-work';
import { describeHold } from '../../observe/changes/upgrade-hold';
import { describeSent } from '../../upgrades/plan-kubernetes-upgrade';
import { describeReboot, describeReturn } from '../../upgrades/plan-talos-upgrade';
import { describeReplacement } from '../../upgrades/plan-upgrade-replacement';
import { TENANT_COMMANDS, OPERATOR_COMMANDS } from '../advised-commands';
import { describeComponentLimit, describeRebootLimit, describeSuccessorLimit } from '../describe-time-limit';
import { tenantActs, tellOperators } from '../remedies';
import { adviseOnSubject } from '../stuck-advice';
import { NOTIFY_DELAY_MS, type CauseRules } from './cause-rule';

const BLOCKED = "the platform's maintenance is blocked by a PodDisruptionBudget";

export const UPGRADE_CAUSES: CauseRules<UpgradeWait> = {
  UpgradingTalos: {
    summary: 'the machine is rebooting for a Talos upgrade, a config or its renewal',
    text: ({ machine, upgrade }, snapshot) =>
      describeReboot(upgrade) +
      describeReturn(snapshot, machine) +
      describeRebootLimit(snapshot, machine, upgrade),
    actor: 'nobody',
  },
  ReplacingForRelease: {
    summary: 'a Talos release has broken the machine, so one with the working release replaces it',
    text: ({ to }) => `being replaced by a machine with Talos ${to}`,
    actor: 'nobody',
  },
  RollingBackTalos: {
    summary: 'the machine is returning to its previous Talos image',
    text: ({ to }) => `returning to Talos ${to}`,
    actor: 'nobody',
  },
  UpgradeWithdrawn: {
    summary: 'the wanted Talos release has been withdrawn, so no machine is upgraded to it',
    text: ({ version }) => `Talos ${version} has been withdrawn, so the machine is not upgraded`,
    actor: 'nobody',
  },
  UpgradingComponents: {
    summary: "the machine's Kubernetes components are being upgraded",
    text: ({ machine, why }, snapshot) =>
      `${describeSent(machine)}: ${why}${describeComponentLimit(snapshot, machine)}`,
    actor: 'nobody',
  },
  UpgradeByReplacement: {
    summary: 'a new machine brings the Talos release, or renews the control plane',
    text: (wait, snapshot) => describeReplacement(wait) + describeSuccessorLimit(snapshot, wait.on),
    actor: 'nobody',
  },
  PoolQueue: {
    summary: 'other machines of the pool go first',
    text: ({ work, pool }) => `${work} is waiting for other machines in pool ${pool}`,
    actor: 'nobody',
  },
  UpgradeAwaitsRestore: { summary: 'the upgrade follows once etcd is restored', actor: 'nobody' },
  UpgradeAwaitsResize: {
    summary: 'the upgrade follows once the new machines have taken over',
    actor: 'nobody',
  },
  UpgradeAwaitsImage: {
    summary: 'the upgrade is blocked: the installer image is not available yet',
    actor: 'nobody',
  },
  VersionUnknown: {
    summary: 'the upgrade is blocked: the Talos version or boot ID is unknown',
    actor: 'nobody',
  },
  InterruptionUnsafe: {
    summary: 'etcd cannot spare the member now',
    text: ({ work, refusal }) => `${work} is blocked: ${QUORUM_MESSAGES[refusal]}`,
    actor: 'nobody',
  },
  BackupRequired: {
    summary: QUORUM_MESSAGES.BackupRequired,
    text: ({ work }) =>
      `${work} is blocked: ${QUORUM_MESSAGES.BackupRequired}; sync with --allow-unprotected to proceed anyway`,
    actor: 'tenant',
    remedy: 'A new backup ends the wait.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  TalosFirst: {
    summary: 'Talos is upgraded before Kubernetes',
    text: ({ isHalted }, { cluster: { spec } }) => {
      const why = isHalted
        ? `it needs Talos ${spec.talosVersion}, and that upgrade has stopped`
        : `needs Talos ${spec.talosVersion} first`;
      return `the upgrade to Kubernetes ${spec.kubernetesVersion} is blocked: ${why}`;
    },
    actor: 'nobody',
  },
  ComponentBlocked: {
    summary: 'a Kubernetes component cannot be upgraded yet',
    text: ({ work, why }) => `${work} is blocked: ${why}`,
    actor: 'nobody',
  },
  OlderApiServer: {
    summary: 'kubelets are upgraded after every API server',
    text: ({ other }, { cluster }) =>
      `kubelet upgrades are blocked: the API server of ${other} is older than ${cluster.spec.kubernetesVersion}`,
    actor: 'nobody',
  },
  ImagesMissing: {
    summary: 'the machine cannot pull the images of the new Kubernetes version',
    text: ({ error }, { cluster }) =>
      `cannot pull the images for Kubernetes ${cluster.spec.kubernetesVersion}: ${error}`,
    actor: 'either',
    remedy: 'Check the registry and its mirrors.',
    advise: (wait, snapshot) => adviseOnSubject(snapshot, wait, 'Check the registry and its mirrors.'),
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  MinorSkipped: {
    summary: 'the upgrade would skip a minor version',
    text: ({ product, from, to }) => `upgrading ${product} ${from} to ${to} would skip a minor version`,
    actor: 'either',
    remedy: 'Replace the machine.',
    advise: (wait, snapshot) => adviseOnSubject(snapshot, wait, 'Replace the machine.'),
    stuck: 'never',
    notifyAfterMs: 0,
  },
  NewerImageInstalled: {
    summary: "a reboot may start a newer Talos than the template's",
    text: ({ version }) =>
      `the upgrade is blocked: a reboot may start Talos ${version}, which would not be downgraded; upgrade to that version, or replace the machine`,
    actor: 'tenant',
    remedy: 'The upgrade goes on when the template has that version.',
    stuck: 'never',
    notifyAfterMs: 0,
  },
  HealthCheckNotPassed: {
    summary: 'a health check of the template has not passed',
    tenantText: ({ result }) => result,
    operatorSubject: 'a health check',
    actor: 'tenant',
    remedy: 'Fix what it checks, or remove it from the template.',
    stuck: 'never',
    notifyAfterMs: 2 * NOTIFY_DELAY_MS,
  },
  UpgradesHeld: {
    summary: 'upgrades are paused or aborted',
    text: ({ hold, on }, snapshot) =>
      `upgrades are ${hold.kind} by the tenant${describeSuccessorLimit(snapshot, on)}`,
    tenantText: ({ hold, on }, snapshot) =>
      `upgrades are ${describeHold(hold)}${describeSuccessorLimit(snapshot, on)}`,
    actor: 'tenant',
    remedy: 'Resume or retry the rollout.',
    stuck: 'never',
    notifyAfterMs: 'never',
  },
  UpgradesDeferred: {
    summary: 'upgrades wait for the next attempt at a drain that a PodDisruptionBudget blocked',
    tenantText: (hold) => `upgrades are ${describeBudgetHold(hold)}`,
    actor: 'nobody',
  },
  MaintenanceBlocked: {
    summary: BLOCKED,
    text: ({ retryAt }) => `${BLOCKED}; the next attempt is at ${formatTime(retryAt)}`,
    tenantText: (hold) => `the platform's maintenance is ${describeBudgetHold(hold)}`,
    covers: () => ['UpgradesDeferred'],
    actor: 'tenant',
    remedy: 'Let the budget allow an eviction.',
    advise: (_, { cluster: { name, managed } }) => {
      const remedy = tenantActs(
        'Let the budget allow an eviction, then wait or run:',
        TENANT_COMMANDS.startWindow(name),
      );
      const ask = 'Ask the tenant to let the budget allow an eviction, or override it:';
      return managed ? tellOperators(remedy, ask, OPERATOR_COMMANDS.overrideWindow(name)) : remedy;
    },
    stuck: { kind: 'Machine', after: 0, waitsFor: () => DISRUPTION_BUDGET },
    notifyAfterMs: 0,
  },
};
