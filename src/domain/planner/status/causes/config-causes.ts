/** Waits for a machine's first config, and in the rollout of a changed one. */
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import type { Remedy } from '../../model/remedy';
import type { ConfigWait } from '../../model/wait';
import { AWAITS_RETRY, describeRejection } from '../../observe/changes/config-status';
import { isManaged } from '../../observe/supply/is-run-by-platform';
import { TENANT_COMMANDS } from '../advised-commands';
import { adviseOnPlatformHalt } from '../halt-advice';
import { tenantActs } from '../remedies';
import { adviseOnSubject, adviseOnOlderTalos } from '../stuck-advice';
import { NOTIFY_DELAY_MS, type CauseRules } from './cause-rule';

const SKIPPED = {
  config: 'config not applied',
  Talos: 'Talos upgrade skipped',
  Kubernetes: 'Kubernetes upgrade skipped',
} as const;

const REJECTED = 'the machine rejected its config, or was rolled back';
const REVERTED = 'new patches failed, so the machines have their last good ones again';
const FIX_PATCH = 'Fix the patch, or retry the rollout.';

export const CONFIG_CAUSES: CauseRules<ConfigWait> = {
  ImageUnknown: { summary: "the machine's image is not known yet", actor: 'nobody' },
  ReplacingImage: { summary: 'replacing the disk image before the first config', actor: 'nobody' },
  ImageReplacementFailed: {
    summary: 'the disk image could not be replaced, which is tried again',
    text: ({ error }) => `the disk image could not be replaced: ${error}`,
    actor: 'nobody',
  },
  NotInstallable: {
    summary: 'the machine must not get its first config now',
    text: ({ why }) => `config not applied: ${why}`,
    actor: 'either',
    remedy: 'Remove the obstacle that the message names.',
    advise: (wait, snapshot) =>
      adviseOnSubject(snapshot, wait, 'Remove that obstacle, or replace the machine.'),
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  MachineLocked: {
    summary: 'a change skips a locked machine',
    text: ({ skipped }) => `${SKIPPED[skipped]}: the machine is locked`,
    actor: 'tenant',
    remedy: 'Unlock the machine.',
    stuck: 'never',
    notifyAfterMs: 'never',
  },
  ConfigQueued: { summary: 'the config change is queued', actor: 'nobody' },
  ConfigAwaitsApiServer: {
    summary: 'the config change is waiting for another API server',
    text: ({ other }) => `the config change is waiting for the API server of ${other}`,
    actor: 'nobody',
  },
  BootIdUnknown: { summary: 'the config change needs a reboot, but the boot ID is unknown', actor: 'nobody' },
  VerifyingConfig: {
    summary: 'verifying the config',
    text: ({ why }) => `verifying the config: ${why}`,
    actor: 'nobody',
  },
  ConfigRetry: { summary: AWAITS_RETRY, actor: 'nobody' },
  ConfigRolloutHalted: {
    summary: 'the config follows once the halt at another machine is resolved',
    text: ({ other }) => `config not applied: the rollout halted at ${other}`,
    actor: 'nobody',
  },
  // Talos's error can quote a patch, so operators read it only if no patch of the tenant is the cause.
  ConfigRejected: {
    summary: REJECTED,
    text: ({ machine, rejection }, snapshot) =>
      isPlatformConfig(snapshot, machine.setId) ? `the machine ${describeRejection(rejection)}` : REJECTED,
    tenantText: ({ rejection }) => `the machine ${describeRejection(rejection)}`,
    actor: 'either',
    remedy: FIX_PATCH,
    advise: ({ machine }, snapshot) =>
      adviseOnOlderTalos(snapshot, machine) ?? adviseOnConfig(snapshot, machine.setId),
    stuck: { kind: 'Machine', after: 0 },
    notifyAfterMs: 0,
  },
  PatchesReverted: {
    summary: REVERTED,
    text: ({ setId, why }, snapshot) => (isPlatformConfig(snapshot, setId) ? why : REVERTED),
    tenantText: ({ why }) => why,
    actor: 'either',
    remedy: FIX_PATCH,
    advise: ({ setId }, snapshot) => adviseOnConfig(snapshot, setId),
    stuck: {
      kind: 'Cluster',
      after: 0,
      waitsFor: ({ wasRejected }) => (wasRejected ? 'ConfigRejected' : 'ConfigRolledBack'),
    },
    notifyAfterMs: 0,
  },
};

/** The tenant's patches cannot be the cause if there are none, or if they are those that last worked. */
function isPlatformConfig(snapshot: ClusterSnapshot, setId: string): boolean {
  const { spec } = snapshot.cluster;
  const hasPatches = spec.patches.length + spec.controlPlane.patches.length > 0;
  const isProven = snapshot.sets.some(({ id, hasProvenPatches }) => id === setId && hasProvenPatches);
  return isManaged(snapshot, { setId }) && (isProven || !hasPatches);
}

const adviseOnConfig = (snapshot: ClusterSnapshot, setId: string): Remedy =>
  isPlatformConfig(snapshot, setId)
    ? adviseOnPlatformHalt(
        snapshot,
        "No new patch of the tenant is the cause. Check the operator's and the provider's patches.",
      )
    : tenantActs(
        `Fix the patch and run ${TENANT_COMMANDS.sync()}, or try the same config again:`,
        TENANT_COMMANDS.retry(snapshot.cluster.name),
      );
