/** What each reason for refusing a step means, and what a person can do about it. */
import { QUORUM_MESSAGES } from '../../disruption/membership-change';
import type { RefusalReason } from '../../model/refusal';

interface RefusalRule {
  readonly summary: string;
  /** Null if the refusal ends by itself. */
  readonly remedy: string | null;
}

const passing = (summary: string): RefusalRule => ({ summary, remedy: null });

export const FIX_OR_WAIT = 'Fix the machine, or wait for its replacement.';

export const REFUSALS: Readonly<Record<RefusalReason, RefusalRule>> = {
  MembershipUnknown: { summary: QUORUM_MESSAGES.MembershipUnknown, remedy: FIX_OR_WAIT },
  MembershipStale: passing(QUORUM_MESSAGES.MembershipStale),
  MembershipStarting: passing('etcd is being bootstrapped on the machine'),
  ChangeInFlight: passing(QUORUM_MESSAGES.ChangeInFlight),
  MemberNotFound: passing(QUORUM_MESSAGES.MemberNotFound),
  LearnerPending: passing(QUORUM_MESSAGES.LearnerPending),
  VoterAway: passing(QUORUM_MESSAGES.VoterAway),
  SpaceAlarm: passing(QUORUM_MESSAGES.SpaceAlarm),
  LastVoter: { summary: QUORUM_MESSAGES.LastVoter, remedy: FIX_OR_WAIT },
  QuorumAtRisk: { summary: QUORUM_MESSAGES.QuorumAtRisk, remedy: FIX_OR_WAIT },
  TwoMembers: { summary: QUORUM_MESSAGES.TwoMembers, remedy: FIX_OR_WAIT },
  QuorumLost: {
    summary: QUORUM_MESSAGES.QuorumLost,
    remedy: 'Recover the etcd members. Removing any would lose data.',
  },
  BackupRequired: {
    summary: QUORUM_MESSAGES.BackupRequired,
    remedy: 'Fix the machine: it holds the only copy of etcd.',
  },
  NotLost: {
    summary: 'the machine may have newer etcd data than any backup',
    remedy: 'Fix the machine, and keep its data: it holds the only copy of etcd.',
  },
  NoWorkingRelease: {
    summary: 'a new machine would get the Talos release that has failed on this one',
    remedy: 'Choose a newer release.',
  },
  LastServer: passing('no other machine serves the Kubernetes API'),

  Kept: { summary: 'the machine is excluded from replacement', remedy: 'Fix the machine, or unprotect it.' },
  Locked: { summary: 'the machine is locked', remedy: 'Fix the machine, or unlock it.' },
  NotOwned: {
    summary: 'the template names the machine, so only its owner can replace it',
    remedy: 'Fix the machine, or replace it in the template.',
  },
  RepairOff: {
    summary: 'repair is turned off for the pool',
    remedy: 'Fix the machine, or turn on repair for its pool.',
  },
  Overloaded: {
    summary: 'another machine of the same size would run out of memory too',
    remedy: 'Choose a size with more memory, or reduce the load.',
  },
  BootBlocked: {
    summary: 'the boot waits for an extension service or a disk that the template asks for',
    remedy:
      'Add the ExtensionServiceConfig, device or disk that Talos waits for, or remove what needs it from the template. To remove the last extension, write systemExtensions: [].',
  },
  ManagedBootBlocked: {
    summary: 'the boot of a managed machine waits for an extension service or a disk',
    remedy: "Correct the provider's image or the operator's patch.",
  },
  NotMachineFault: {
    summary: 'the machine itself is healthy, so the cause is probably inside the cluster',
    remedy: 'Check the admission webhooks, the RBAC rules and the CNI.',
  },
  NodeStillReady: {
    summary: 'Quorate cannot reach the machine, but its Node is Ready',
    remedy: 'Fix the network path to its Talos API.',
  },
  TooManyUnhealthy: {
    summary: 'more machines are unhealthy than the limit allows',
    remedy:
      'Too many machines are unhealthy to replace automatically. Look for a common cause. If there is none, replace them one at a time.',
  },
  RetriesExhausted: {
    summary: 'several replacements in a row have failed',
    remedy: 'Find out why replacements fail. The next one is possible an hour after the last.',
  },
  RetryTooSoon: passing('the last replacement failed, and the next follows after a pause'),
  RemediationPaused: passing('many machines are failing at once, so a circuit breaker has paused repairs'),
  RemediationInProgress: passing('another replacement is not healthy yet'),
  MachineBeingDeleted: passing('another machine is still leaving'),
  MachineJoining: passing('another machine is joining the control plane'),
  ControlPlaneAway: passing('the control plane is unavailable, so no worker can be healthy'),

  HeldBack: passing('another disruption of the control plane goes first'),
  Paused: { summary: 'the cluster is paused', remedy: 'Resume the cluster.' },
  PlatformFrozen: {
    summary: 'platform operators have frozen all changes',
    remedy: 'An operator ends the freeze.',
  },
  PlatformRestored: {
    summary: "the platform's records were restored from a backup",
    remedy: 'An operator releases the cluster.',
  },
  HealthCheckNotPassed: {
    summary: 'a health check of the template has not passed',
    remedy: 'Fix what it checks, if it keeps failing.',
  },
  MinorSkipped: { summary: 'the upgrade would skip a minor version', remedy: 'Replace the machine.' },
  UpgradePaused: { summary: 'the rollout is paused', remedy: 'Resume the rollout.' },
  UpgradeAborted: { summary: 'the rollout was aborted', remedy: 'Retry it, or choose another version.' },
  UpgradeWithdrawn: { summary: 'the Talos release has been withdrawn', remedy: 'Choose another release.' },
  UpgradeOutsideWindow: passing('the maintenance window is closed'),
  UpgradeDisruptionBudget: {
    summary: "a PodDisruptionBudget blocks the platform's maintenance",
    remedy: 'Let the budget allow an eviction.',
  },
};

export const endsByItself = (reason: RefusalReason): boolean => REFUSALS[reason].remedy === null;
