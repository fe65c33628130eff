/** Changes that have stopped until a person acts. A pause notifies nobody, because a person asked for it. */
import { isOperatorPause } from '../../../access/pause-owner';
import type { Hold } from '../../../shared/hold';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import type { Remedy } from '../../model/remedy';
import type { HaltWait } from '../../model/wait';
import { haltReasonOf } from '../../observe/changes/standing-failures';
import { describeComponentFailure } from '../../upgrades/kubernetes-condition';
import { mayHoldVolume } from '../../upgrades/plan-upgrade-replacement';
import { OPERATOR_COMMANDS, TENANT_COMMANDS } from '../advised-commands';
import { adviseOnUpgrade, adviseOnFailure, adviseOnFailedRelease, adviseOnRelease } from '../halt-advice';
import { tellOperators, tellTenant, tenantActs, platformActs } from '../remedies';
import { NOTIFY_DELAY_MS, type CauseRules } from './cause-rule';
import { talosHas } from '../../../versions/talos-capabilities';

const RETRY = 'Fix the cause and retry the rollout, or choose another version.';

const describePause = ({ by, reason }: Hold): string => `paused by ${by}: ${reason}`;

const RETRY_ONCE =
  '. Before Talos 1.14.8, an error during the shutdown also starts the previous image, so one retry may help';

/** Whether the machine rebooted into its previous image, and that release may have reverted the new one untried. */
const mayHaveRevertedItself = ({ upgrade, facts }: MachineView): boolean =>
  upgrade?.failure === 'RolledBack' &&
  facts?.talosVersion !== undefined &&
  facts.bootId !== upgrade.bootId &&
  !talosHas('keepsInstalledSlot', facts.talosVersion);

export const HALT_CAUSES: CauseRules<HaltWait> = {
  Resume: {
    summary: 'the cluster is paused',
    text: ({ pause }) => (isOperatorPause(pause) ? describePause(pause) : 'paused by the tenant'),
    tenantText: ({ pause }) => describePause(pause),
    actor: 'either',
    remedy: 'Resume the cluster.',
    advise: ({ on, pause }) =>
      isOperatorPause(pause)
        ? tellOperators(
            tellTenant('platform', 'Only a platform operator can resume it.'),
            '',
            OPERATOR_COMMANDS.resume(on),
          )
        : tenantActs('', TENANT_COMMANDS.resume(on)),
    stuck: { kind: 'Cluster', after: 0 },
    notifyAfterMs: 'never',
  },
  ResumeUpgrade: {
    summary: 'the rollout is paused',
    tenantText: ({ condition }) => condition.message,
    actor: 'tenant',
    remedy: 'Resume the rollout.',
    advise: ({ on }) => tenantActs('', TENANT_COMMANDS.resumeRollout(on)),
    stuck: { kind: 'Cluster', after: 0 },
    notifyAfterMs: 'never',
  },
  TalosUpgradeFailed: {
    summary: 'a machine booted its previous image, or did not come back',
    text: ({ upgrade, machine }) =>
      `the upgrade to ${upgrade.target} failed; the rollout is halted${mayHaveRevertedItself(machine) ? RETRY_ONCE : ''}`,
    actor: 'either',
    remedy: RETRY,
    advise: ({ machine }, snapshot) =>
      adviseOnRelease(snapshot, adviseOnUpgrade(snapshot, machine, 'the kernel logs')),
    stuck: { kind: 'Machine', after: 0, waitsFor: ({ failure }) => failure },
    notifyAfterMs: 0,
  },
  ComponentFailed: {
    summary: 'an upgraded Kubernetes component was rejected, or did not become ready',
    text: ({ machine }) => `${describeComponentFailure(machine)}; the upgrade is halted`,
    actor: 'either',
    remedy: RETRY,
    advise: ({ machine }, snapshot) => adviseOnUpgrade(snapshot, machine, "the component's log"),
    stuck: { kind: 'Machine', after: 0, waitsFor: ({ failure }) => failure },
    notifyAfterMs: 0,
  },
  ReleaseFailed: {
    summary: 'a Talos release failed on a control-plane machine that may be gone',
    text: ({ failure }) => `${failure.message}; the rollout is halted`,
    actor: 'either',
    remedy: RETRY,
    advise: ({ failure }, snapshot) => adviseOnFailedRelease(snapshot, failure),
    stuck: { kind: 'Machine', after: 0, waitsFor: ({ failure }) => haltReasonOf(failure) },
    notifyAfterMs: 0,
  },
  ResizeHalted: {
    summary: 'the new machines of a resize keep failing',
    text: ({ failure }) => `${failure.message}; the resize is halted`,
    actor: 'either',
    remedy: 'Fix the cause and retry the rollout, or choose another size.',
    advise: ({ failure }, snapshot) => adviseOnFailure(snapshot, failure),
    stuck: { kind: 'Cluster', after: 0 },
    notifyAfterMs: 0,
  },
  SuccessorFailed: {
    summary: 'a new control-plane machine that the template lists has failed',
    tenantText: ({ why }) => why,
    actor: 'tenant',
    remedy: 'Fix the machine, or remove it from the template.',
    advise: () =>
      tenantActs('Fix the machine, or remove it from the template, which wipes it:', TENANT_COMMANDS.sync()),
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: 0,
  },
  Kept: {
    summary: 'the machine failed before it took over, and is kept with its disk because it is protected',
    actor: 'either',
    remedy: 'Examine the machine, and then unprotect it.',
    advise: ({ on }, { cluster: { name, managed } }) => {
      const advice = 'When you have examined it, let Quorate wipe and destroy it:';
      return managed
        ? platformActs(advice, OPERATOR_COMMANDS.unprotect(name, on))
        : tenantActs(advice, TENANT_COMMANDS.unprotect(name, on));
    },
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: 0,
  },
  NewMachine: {
    summary: 'a release that has failed must be tried on a new machine, and none can be added',
    text: ({ target, obstacle }) =>
      `Talos ${target} has failed before, so only a new machine may bring it, but ${obstacle}`,
    actor: 'either',
    remedy: 'Remove the obstacle that the message names, or choose another release.',
    advise: ({ machine }, snapshot) => adviseOnObstacle(snapshot, machine),
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
};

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
