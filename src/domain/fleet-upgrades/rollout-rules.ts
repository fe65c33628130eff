/** The rules and words in which the kinds of rollout differ. A kind or a rule without an entry does not compile. */
import {
  describeTargets,
  describeUpgrade,
  describeStart,
  earliestPatchStart,
  earliestStart,
  type UpgradeTiming,
} from '../maintenance/upgrade-start';
import { CONVERSION_FOR_TENANTS } from '../konnectivity/conversion';
import { evaluateConversionMember, whyConversionWaits } from './conversion-member';
import { evaluateLostMember } from './evaluate-lost-member';
import { evaluateMoveMember, isMoveParked } from './evaluate-move-member';
import type { DomainError, ErrorKind } from '../shared/errors';
import { DAY_MS } from '../shared/units';
import { evaluateConfigMember, isConfigParked, whyConfigWaits } from './evaluate-config-member';
import { evaluateVersionMember, hasVersions } from './evaluate-version-member';
import type {
  FleetMember,
  MemberCause,
  MemberCheck,
  MemberCluster,
  MemberState,
  Outcome,
} from './fleet-member';
import { whyChangeWaits, whyMoveWaits, whyPatchWaits } from './member-waits';
import { hasHadItsTurn, isUpgradeParked } from './park-member';
import type { Rollout, RolloutKind } from './rollout';
import type { Skip } from './skipped-members';
import type { AskedVersions } from '../versions/version-verdict';

/** The command that begins a rollout on one cluster. */
export type ClusterStart =
  | {
      readonly type: 'upgrade';
      readonly versions: AskedVersions;
      readonly isPatch: boolean;
      readonly overridesWindow: boolean;
    }
  | { readonly type: 'override-window' }
  | { readonly type: 'move'; readonly to: string; readonly overridesWindow: boolean }
  | { readonly type: 'convert'; readonly overridesWindow: boolean }
  | { readonly type: 'restore'; readonly to: string; readonly backupId: string; readonly reason: string };

export interface TenantNotices {
  readonly planned: (start: Date, now: Date) => string;
  /** For a cluster whose tenant was told that the change is planned. */
  readonly skipped: (skip: Skip) => string;
  /** For a cluster that is skipped from the start. */
  readonly leftOut: (skip: Skip) => string;
}

interface Labelled extends Pick<FleetMember, 'state' | 'cause'> {
  /** The label is for all clusters in that state. */
  readonly isGroup?: true;
}

export interface RolloutRules {
  /** The state of a cluster that has not ended. Undefined if it waits for its turn. */
  readonly evaluate: (check: MemberCheck) => Outcome | undefined;
  /** Why a waiting cluster cannot begin, apart from the time. */
  readonly whyWaits: (cluster: MemberCluster, now: Date) => string | undefined;
  readonly earliestStart: (timing: UpgradeTiming, now: Date) => Date;
  /** Whether a cluster begins before its earliest start in the last stage, and then waits for its window by itself. */
  readonly beginsEarly: (cluster: MemberCluster) => boolean;
  /** Undefined if no command is needed, because storing the state `Upgrading` changes the cluster. */
  readonly start: ((cluster: MemberCluster) => ClusterStart) | undefined;
  /** Whether a cluster whose command was refused keeps waiting. Otherwise it is skipped. */
  readonly retries: (refusal: DomainError) => boolean;
  /** Whether a begun cluster gives its place in the stage to another. */
  readonly isParked: (cluster: MemberCluster, now: Date, member: FleetMember) => boolean;
  /** Whether the rollout still answers for an outage of a cluster that has been done for `doneMs`. */
  readonly answersFor: (cluster: MemberCluster, doneMs: number) => boolean;
  /** The rollout is open for days, so it is advanced less often while nothing happens. */
  readonly restsWhenIdle: boolean;
  /** Completes "2 of 5 clusters …". */
  readonly doneWord: string;
  /** What people read in place of a cluster's state. */
  readonly labelOf: (member: Labelled) => string;
  /** Undefined if the rollout itself tells tenants nothing. */
  readonly notices: TenantNotices | undefined;
}

/** An automatic rollout can stay open for weeks. Later trouble is not blamed on it. */
const BLAMED_FOR_MS = DAY_MS;

const TRANSIENT: readonly ErrorKind[] = ['stale', 'limited', 'unavailable'];
const isTransient = ({ kind }: DomainError): boolean => TRANSIENT.includes(kind);

/** The other messages of a rollout are written for operators. */
const TENANT_REASONS: Readonly<Partial<Record<MemberCause, string>>> = {
  Aborted: 'the platform has cancelled it',
  InternalError: 'the platform had an internal error',
  Held: 'an earlier cluster held it until the fleet upgrade ended',
};

const reasonForTenants = ({ cause, message }: Skip): string => TENANT_REASONS[cause] ?? message;

const upgradeNotices = (versions: AskedVersions): TenantNotices => ({
  planned: (start, now) => describeUpgrade(versions, start, now),
  skipped: (skip) => `the planned upgrade did not start: ${reasonForTenants(skip)}`,
  leftOut: ({ message }) =>
    `the fleet upgrade to ${describeTargets(versions)} skips this cluster: ${message}`,
});

/** An automatic patch is skipped from the start only for lack of a backup. */
const patchNotices = (versions: AskedVersions): TenantNotices => ({
  ...upgradeNotices(versions),
  leftOut: ({ message }) =>
    `the automatic upgrade to ${describeTargets(versions)} skips this cluster: ${message}. Turn backups on or take a backup, and the upgrade is planned within a day`,
});

const MAINTENANCE_SKIPS = "the platform's maintenance of control planes skips this cluster";

/** Starts an upgrade. If the cluster's spec already has the versions, it overrides the maintenance window instead. */
const startUpgrade = (
  cluster: MemberCluster,
  upgrade: Omit<Extract<ClusterStart, { type: 'upgrade' }>, 'type'>,
): ClusterStart =>
  hasVersions(upgrade.versions, cluster) ? { type: 'override-window' } : { type: 'upgrade', ...upgrade };

const labelled =
  (labels: Partial<Record<MemberState, string>>): RolloutRules['labelOf'] =>
  ({ state }) =>
    labels[state] ?? state;

/** Release 0.5.0 did not record whether a cluster that was done had been restored. */
function labelLostMember(member: Labelled): string {
  const { cause, isGroup } = member;
  if (cause === 'NoRestoreNeeded') {
    return 'No restore needed';
  }
  return labelled({
    Upgrading: 'Restoring',
    Done: cause === 'Restored' ? 'Restored' : 'Done',
    Skipped: cause === 'NotRestored' || isGroup === true ? 'Not restored' : 'Skipped',
  })(member);
}

type RolloutOfKind = { readonly [K in RolloutKind]: Extract<Rollout, { kind: K }> };

const ROLLOUTS: { readonly [K in RolloutKind]: (rollout: RolloutOfKind[K]) => RolloutRules } = {
  versions: ({ versions, overridesWindow, patchOnly }) => ({
    evaluate: (check) => evaluateVersionMember({ versions, overridesWindow, patchOnly }, check),
    whyWaits: (cluster, now) => whyChangeWaits(overridesWindow, cluster, now),
    earliestStart: (timing, now) => (overridesWindow ? now : earliestStart(timing, now)),
    beginsEarly: () => false,
    start: (cluster) => startUpgrade(cluster, { versions, isPatch: false, overridesWindow }),
    retries: isTransient,
    isParked: (cluster, now, member) => isUpgradeParked({ versions, overridesWindow }, member, cluster, now),
    answersFor: (cluster) => hasVersions(versions, cluster),
    restsWhenIdle: false,
    doneWord: 'upgraded',
    labelOf: labelled({}),
    notices: upgradeNotices(versions),
  }),

  patch: ({ versions }) => ({
    evaluate: (check) => evaluateVersionMember({ versions, overridesWindow: false, patchOnly: false }, check),
    whyWaits: (cluster, now) => whyPatchWaits(versions, cluster, now),
    earliestStart: earliestPatchStart,
    beginsEarly: () => false,
    start: (cluster) => startUpgrade(cluster, { versions, isPatch: true, overridesWindow: false }),
    retries: isTransient,
    isParked: (cluster, now, member) =>
      isUpgradeParked({ versions, overridesWindow: false }, member, cluster, now) ||
      hasHadItsTurn(versions, cluster, now),
    answersFor: (cluster, doneMs) => hasVersions(versions, cluster) && doneMs < BLAMED_FOR_MS,
    restsWhenIdle: true,
    doneWord: 'upgraded',
    labelOf: labelled({}),
    notices: patchNotices(versions),
  }),

  config: () => ({
    evaluate: evaluateConfigMember,
    whyWaits: whyConfigWaits,
    earliestStart,
    // Once the cluster has the config, its tenant or an operator can start it before the window.
    beginsEarly: (cluster) => whyConfigWaits(cluster) === undefined,
    start: undefined,
    retries: isTransient,
    isParked: isConfigParked,
    answersFor: (_, doneMs) => doneMs < BLAMED_FOR_MS,
    restsWhenIdle: true,
    doneWord: 'reconfigured',
    labelOf: labelled({ Upgrading: 'Reconfiguring' }),
    // Tenants do not see the platform's config.
    notices: undefined,
  }),

  drain: ({ drain, overridesWindow }) => ({
    evaluate: (check) => evaluateMoveMember(drain, check),
    whyWaits: (cluster, now) => whyMoveWaits(overridesWindow, cluster, now),
    earliestStart: (timing, now) => (overridesWindow ? now : earliestStart(timing, now)),
    beginsEarly: () => false,
    start: () => ({ type: 'move', to: drain.to, overridesWindow }),
    retries: isTransient,
    isParked: isMoveParked,
    answersFor: () => true,
    restsWhenIdle: false,
    doneWord: 'moved',
    labelOf: labelled({ Upgrading: 'Moving', Done: 'Moved' }),
    // Tenants must not learn of providers, and the refusal of a move can name one.
    notices: {
      planned: (start, now) =>
        `planned maintenance: the platform will replace the control plane's machines one at a time, ${describeStart(start, now)}`,
      skipped: () => 'the planned maintenance does not take place',
      leftOut: ({ cause, message }) => `${MAINTENANCE_SKIPS}${cause === 'NoBackup' ? `: ${message}` : ''}`,
    },
  }),

  conversion: ({ overridesWindow }) => ({
    evaluate: evaluateConversionMember,
    whyWaits: (cluster, now) => whyConversionWaits(overridesWindow, cluster, now),
    earliestStart: (timing, now) => (overridesWindow ? now : earliestStart(timing, now)),
    beginsEarly: () => false,
    start: () => ({ type: 'convert', overridesWindow }),
    retries: isTransient,
    isParked: isMoveParked,
    answersFor: (_, doneMs) => doneMs < BLAMED_FOR_MS,
    restsWhenIdle: false,
    doneWord: 'converted',
    labelOf: labelled({ Upgrading: 'Converting', Done: 'Converted' }),
    notices: {
      planned: (start, now) =>
        `planned maintenance: the platform will replace the control plane's machines one at a time, ${describeStart(start, now)}. ${CONVERSION_FOR_TENANTS}`,
      skipped: (skip) => `the planned maintenance does not take place: ${reasonForTenants(skip)}`,
      leftOut: ({ message }) => `${MAINTENANCE_SKIPS}: ${message}`,
    },
  }),

  'lost-site': ({ drain }) => ({
    evaluate: (check) => evaluateLostMember(drain, check),
    whyWaits: () => undefined,
    earliestStart: (_, now) => now,
    beginsEarly: () => false,
    start: ({ newestBackupId }) => ({
      type: 'restore',
      to: drain.to,
      backupId: newestBackupId ?? '',
      // The tenant reads this reason, and the operator's own may name a provider.
      reason: 'the infrastructure of the control plane is lost',
    }),
    // The cluster's outage may not be confirmed yet.
    retries: () => true,
    isParked: isMoveParked,
    answersFor: () => false,
    restsWhenIdle: false,
    doneWord: 'restored',
    labelOf: labelLostMember,
    notices: undefined,
  }),
};

export const rulesOf = <K extends RolloutKind>(
  rollout: RolloutOfKind[K] & { readonly kind: K },
): RolloutRules => ROLLOUTS[rollout.kind](rollout);
