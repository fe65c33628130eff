/** Converts JSON columns to domain values. Times are ISO 8601 strings in the database and dates in the domain. */
import type { Prisma } from '../../generated/prisma/client';
import type { MachineHistory } from '../../domain/machines/machine-history';
import type { Outage } from '../../domain/machines/machine-outages';
import type {
  BackupView,
  BlockedDrain,
  BootstrapManifests,
  CaRotationView,
  DiscoveryCheck,
  EtcdUpkeep,
  MaintenanceView,
  MembershipChange,
  RecoveryView,
  RestoreView,
  StrayMember,
  UpgradeHold,
} from '../../domain/planner/model/cluster-view';
import type { NodeDrain, Removal, ResetAttempts } from '../../domain/planner/model/machine-view';
import {
  carriedConfigOf,
  platformVersionsOf,
  type MaintenanceRecord,
} from '../../domain/maintenance/maintenance-record';
import type { StuckObject } from '../../domain/planner/model/cluster-plan';
import type { Hold } from '../../domain/shared/hold';
import type { ClusterRow, ManifestRecord } from '../../reconcile/cluster/cluster-rows';
import type { FailedChanges } from '../../domain/planner/model/failed-changes';

export const json = (value: unknown): Prisma.InputJsonValue =>
  JSON.parse(JSON.stringify(value)) as Prisma.InputJsonValue;

const dated = (key: string, value: string | undefined): Record<string, Date> =>
  value === undefined ? {} : { [key]: new Date(value) };

export function historyFrom(stored: unknown): MachineHistory {
  const { outages, ...rest } = stored as {
    outages?: Record<string, Omit<Outage, 'since'> & { since: string }>;
  };
  const {
    healthyAt,
    unhealthySince,
    returnedAt,
    nodeReturnedAt,
    apiReturnedAt,
    silentSince,
    linkOutageAt,
    resumedAt,
    heldUpAt,
    longProbeAt,
    discoveryOutageAt,
    progressAt,
    staleRootCaAt,
    leaderlessSince,
    agentlessSince,
    overloadedAt,
    overloadedSince,
    ...texts
  } = rest as Record<string, string>;
  return {
    ...texts,
    ...(outages && {
      outages: Object.fromEntries(
        Object.entries(outages).map(([kind, outage]) => [kind, { ...outage, since: new Date(outage.since) }]),
      ),
    }),
    ...dated('silentSince', silentSince),
    ...dated('linkOutageAt', linkOutageAt),
    ...dated('resumedAt', resumedAt),
    ...dated('heldUpAt', heldUpAt),
    ...dated('longProbeAt', longProbeAt),
    ...dated('discoveryOutageAt', discoveryOutageAt),
    ...dated('progressAt', progressAt),
    ...dated('returnedAt', returnedAt),
    ...dated('nodeReturnedAt', nodeReturnedAt),
    ...dated('apiReturnedAt', apiReturnedAt),
    ...dated('staleRootCaAt', staleRootCaAt),
    ...dated('leaderlessSince', leaderlessSince),
    ...dated('agentlessSince', agentlessSince),
    ...dated('overloadedAt', overloadedAt),
    ...dated('overloadedSince', overloadedSince),
    ...dated('healthyAt', healthyAt),
    ...dated('unhealthySince', unhealthySince),
  };
}

export function maintenanceFrom(row: {
  readonly maintenance: unknown;
  readonly requestedChanges: number;
  readonly changesRequestedAt: Date | null;
  readonly settledChanges: number;
  readonly reachedTalos: string | null;
  readonly provenTalos: string | null;
  readonly blockedDrain: unknown;
}): MaintenanceView {
  const record = row.maintenance as MaintenanceRecord;
  return {
    requested: row.requestedChanges,
    settled: row.settledChanges,
    platformVersions: platformVersionsOf(record),
    ...given('carried', carriedConfigOf(record, row.settledChanges) ?? null),
    ...given('requestedAt', row.changesRequestedAt),
    ...given('reachedTalos', row.reachedTalos),
    ...given('provenTalos', row.provenTalos ?? row.reachedTalos),
    ...dated('patchedAt', record.patchedAt),
    ...dated('upgradedAt', record.upgradedAt),
    ...dated('startedAt', record.startedAt),
    ...dated('budgetsOverriddenAt', record.budgetsOverriddenAt),
    ...(row.blockedDrain !== null && { blockedDrain: blockedDrainFrom(row.blockedDrain) }),
  };
}

function blockedDrainFrom(stored: unknown): BlockedDrain {
  const block = stored as Omit<BlockedDrain, 'since' | 'at'> & Record<'since' | 'at', string>;
  return { ...block, since: new Date(block.since), at: new Date(block.at) };
}

export function removalFrom(stored: unknown): Removal {
  const { requestedAt, leaveAskedAt, leftAt, failedAt, shutDownAt } = stored as Record<
    string,
    string | undefined
  >;
  return {
    ...dated('requestedAt', requestedAt),
    ...dated('leaveAskedAt', leaveAskedAt),
    ...dated('leftAt', leftAt),
    ...dated('failedAt', failedAt),
    ...dated('shutDownAt', shutDownAt),
  };
}

export const failedChangesFrom = (stored: unknown): FailedChanges =>
  Object.fromEntries(
    Object.entries(stored as Record<string, { at: string }>).map(([change, failure]) => [
      change,
      { ...failure, at: new Date(failure.at) },
    ]),
  );

export function resetAttemptsFrom(stored: unknown): ResetAttempts {
  const { firstAt, lastAt } = stored as Record<keyof ResetAttempts, string>;
  return { firstAt: new Date(firstAt), lastAt: new Date(lastAt) };
}

export function schematicsFrom(stored: unknown): ClusterRow['schematics'] {
  type Stored = { id: string } | { failure: { at: string; message: string } };
  return Object.fromEntries(
    Object.entries(stored as Record<string, Stored>).map(([key, answer]) => [
      key,
      'id' in answer ? answer : { failure: { ...answer.failure, at: new Date(answer.failure.at) } },
    ]),
  );
}

export function drainFrom(stored: unknown): NodeDrain {
  const { startedAt, triedAt, left, endedAt, blockedAt, failedAt, ...rest } = stored as Record<
    Exclude<keyof NodeDrain, 'budgets'>,
    string
  > & {
    left: string[];
  };
  return {
    ...rest,
    startedAt: new Date(startedAt),
    triedAt: new Date(triedAt),
    left,
    ...dated('blockedAt', blockedAt),
    ...dated('failedAt', failedAt),
    ...dated('endedAt', endedAt),
  };
}

export function manifestsFrom(stored: unknown): ClusterRow['manifests'] {
  type Stored = Omit<ManifestRecord, 'appliedAt' | 'failure'> & {
    readonly appliedAt?: string;
    readonly failure?: Omit<NonNullable<ManifestRecord['failure']>, 'at' | 'since'> & {
      readonly at: string;
      readonly since?: string;
    };
  };
  return Object.fromEntries(
    Object.entries(stored as Record<string, Stored>).map(([name, { appliedAt, failure, ...record }]) => [
      name,
      {
        ...record,
        ...dated('appliedAt', appliedAt),
        ...(failure && { failure: failureFrom(failure) }),
      },
    ]),
  );
}

const failureFrom = <T extends { readonly at: string; readonly since?: string }>({
  at,
  since,
  ...failure
}: T) => ({
  ...failure,
  at: new Date(at),
  ...dated('since', since),
});

export function madeFrom(stored: unknown): BootstrapManifests {
  const { at, failure, ...made } = stored as Omit<BootstrapManifests, 'at' | 'failure'> & {
    readonly at: string;
    readonly failure?: { readonly since: string; readonly message: string };
  };
  return {
    ...made,
    at: new Date(at),
    ...(failure && { failure: { ...failure, since: new Date(failure.since) } }),
  };
}

export function changeFrom(stored: unknown): MembershipChange {
  const { memberId, sentAt } = stored as { memberId: string; sentAt: string };
  return { memberId, sentAt: new Date(sentAt) };
}

export function etcdUpkeepFrom(stored: unknown): EtcdUpkeep {
  const round = stored as EtcdUpkeep;
  return { ...round, startedAt: new Date(round.startedAt), updatedAt: new Date(round.updatedAt) };
}

export function straysFrom(stored: unknown): StrayMember[] {
  return (stored as { memberId: string; since: string }[]).map(({ memberId, since }) => ({
    memberId,
    since: new Date(since),
  }));
}

export function discoveryCheckFrom(stored: unknown): DiscoveryCheck {
  const { lookedAt, stale, failure } = stored as {
    lookedAt: string;
    stale: { affiliateId: string; since: string }[];
    failure?: string;
  };
  return {
    lookedAt: new Date(lookedAt),
    stale: stale.map(({ affiliateId, since }) => ({ affiliateId, since: new Date(since) })),
    ...(failure !== undefined && { failure }),
  };
}

export function stuckFrom(stored: unknown): StuckObject[] {
  return (stored as (Omit<StuckObject, 'since'> & { since: string })[]).map(({ since, ...rest }) => ({
    ...rest,
    since: new Date(since),
  }));
}

type Stored<T extends Hold> = Omit<T, 'at' | 'takenAt' | 'begunAt'> & { readonly at: string };

export function holdFrom(stored: unknown): Hold {
  const { at, ...hold } = stored as Stored<Hold>;
  return { ...hold, at: new Date(at) };
}

export function upgradeHoldFrom(stored: unknown): UpgradeHold {
  const { at, ...hold } = stored as Stored<UpgradeHold>;
  return { ...hold, at: new Date(at) };
}

export function backupFrom(stored: unknown): BackupView {
  const {
    newest,
    askedAt,
    failures,
    drill,
    lastFailure,
    minIntervalSeconds,
    defaultIntervalSeconds,
    minorUpgrade,
    survivor,
  } = stored as {
    survivor?: { machineId: string; askedAt: string };
    minorUpgrade?: { goal: string; askedAt: string };
    lastFailure?: { at: string; message: string };
    minIntervalSeconds?: number;
    defaultIntervalSeconds?: number;
    newest?: { id: string; takenAt: string };
    askedAt?: string;
    failures?: number;
    drill?: { at: string; failures: number; needsEtcd?: string };
  };
  return {
    failures: failures ?? 0,
    ...(newest && { newest: { id: newest.id, takenAt: new Date(newest.takenAt) } }),
    ...(lastFailure && { lastFailure: { ...lastFailure, at: new Date(lastFailure.at) } }),
    ...(minIntervalSeconds !== undefined && { minIntervalSeconds }),
    ...(defaultIntervalSeconds !== undefined && { defaultIntervalSeconds }),
    ...dated('askedAt', askedAt),
    ...(minorUpgrade && { minorUpgrade: { ...minorUpgrade, askedAt: new Date(minorUpgrade.askedAt) } }),
    ...(survivor && { survivor: { ...survivor, askedAt: new Date(survivor.askedAt) } }),
    ...(drill && { drill: { ...drill, at: new Date(drill.at) } }),
  };
}

export function restoreFrom(stored: unknown): RestoreView {
  const { at, takenAt, begunAt, ...restore } = stored as Stored<RestoreView> & {
    takenAt: string;
    begunAt?: string;
  };
  return { ...restore, at: new Date(at), takenAt: new Date(takenAt), ...dated('begunAt', begunAt) };
}

/** Reads a stored CA rotation. `revision` is the current revision of the cluster's secrets. */
export function caRotationFrom(stored: unknown, revision: number): CaRotationView {
  const { at, toRevision, issueAfter, restart, ...rotation } = stored as Stored<Hold> & {
    toRevision?: number;
    issueAfter?: string;
    restart?: { since: string; triedAt: string; done: boolean };
  };
  const begun = toRevision === undefined ? {} : { turnsLeft: Math.max(0, toRevision - revision) };
  return {
    ...rotation,
    at: new Date(at),
    ...begun,
    ...dated('issueAfter', issueAfter),
    ...(restart && {
      restart: { ...restart, since: new Date(restart.since), triedAt: new Date(restart.triedAt) },
    }),
  };
}

export function recoveryFrom(stored: unknown): RecoveryView {
  const { at, backupAt } = stored as { at: string; backupAt: string };
  return { at: new Date(at), backupAt: new Date(backupAt) };
}

/** Builds a one-key object to spread, or an empty one if the database value is null. */
export const given = <K extends string, V>(key: K, value: V | null): Partial<Record<K, V>> =>
  value === null ? {} : ({ [key]: value } as Record<K, V>);

export function revertedFrom(stored: unknown): NonNullable<ClusterRow['revertedSets']> {
  const sets = Object.entries(stored as Record<string, { hash: string; message: string; at: string }>);
  return Object.fromEntries(sets.map(([id, failure]) => [id, { ...failure, at: new Date(failure.at) }]));
}
