/** How often a cluster is backed up: what its template asks for, unless its etcd is too large for that. */
import type { ClusterSpec, MachineSource } from './cluster-spec';
import { BUILT_IN_TIERS, resourcesOf } from '../sizes/size-tiers';

export const SHORTEST_BACKUP_SECONDS = 300;
/** What a spec holds if its template names no interval. */
export const DEFAULT_BACKUP_SECONDS = 3600;

/** These built-in sizes have no second copy of etcd, so by default they get the shortest interval at any size of etcd. */
export const ONE_MACHINE_SIZES = BUILT_IN_TIERS.filter(({ machines }) => machines === 1).map(
  ({ name }) => name,
);

export interface BackupSpec extends Pick<ClusterSpec, 'explicitBackupInterval'> {
  readonly features: Pick<ClusterSpec['features'], 'backupIntervalSeconds'>;
  readonly controlPlane: { readonly source: MachineSource };
}

/** What a cluster's earlier backups have shown. */
export interface BackupHistory {
  readonly newest?: object;
  /** The result of `defaultSecondsFor` for the latest snapshot. Releases up to 0.6.0 do not record it. */
  readonly defaultIntervalSeconds?: number;
}

/**
 * The interval that the template names, or the default. 0 disables scheduled backups.
 * A control plane of several machines stays hourly until its snapshot's size is recorded, so that an upgrade of Quorate
 * neither makes its backups overdue nor starts them all at once.
 */
export function wantedBackupSeconds(
  { features, explicitBackupInterval, controlPlane: { source } }: BackupSpec,
  history: BackupHistory | null = null,
): number {
  const isDefault =
    features.backupIntervalSeconds === DEFAULT_BACKUP_SECONDS && explicitBackupInterval !== true;
  if (!isDefault || source.kind !== 'managed') {
    return features.backupIntervalSeconds;
  }
  if (resourcesOf(source)?.machines === 1 || history?.newest === undefined) {
    return SHORTEST_BACKUP_SECONDS;
  }
  return history.defaultIntervalSeconds ?? DEFAULT_BACKUP_SECONDS;
}

/**
 * Whether the cluster is not backed up although nobody said so. Up to 0.8.0, that was the default for a control plane on
 * the tenant's machines, and the spec did not tell it from a refusal.
 */
export const lacksBackupChoice = ({ features, explicitBackupInterval, controlPlane }: BackupSpec): boolean =>
  features.backupIntervalSeconds === 0 &&
  explicitBackupInterval !== true &&
  controlPlane.source.kind !== 'managed';

/** A snapshot up to this size is small. If its backup is slow, its size is not the cause. */
const LARGE_BYTES = 100 * 2 ** 20;

/**
 * The default interval of a control plane of several machines: five minutes for each 100 MiB of its snapshot, up to an
 * hour. That bounds the traffic, and such a control plane loses no data with one machine.
 */
export const defaultSecondsFor = (snapshotBytes: number): number =>
  Math.min(
    Math.max(1, Math.ceil(snapshotBytes / LARGE_BYTES)) * SHORTEST_BACKUP_SECONDS,
    DEFAULT_BACKUP_SECONDS,
  );

/** For display: the spec with the interval that applies, in place of the two fields that encode it. */
export function withWantedBackups(spec: ClusterSpec): ClusterSpec {
  const { explicitBackupInterval: _, ...rest } = spec;
  return { ...rest, features: { ...spec.features, backupIntervalSeconds: wantedBackupSeconds(spec) } };
}

/** The interval in effect, given the shortest one that the cluster's etcd can keep. */
export const effectiveBackupSeconds = (wantedSeconds: number, minSeconds = 0): number =>
  wantedSeconds === 0 ? 0 : Math.max(wantedSeconds, minSeconds);

/** A backup may take a fifth of the interval. */
const INTERVAL_PER_DURATION = 5;
/** The interval shrinks only if backups fit with this margin, so that it does not flap. */
const SHRINK_MARGIN = 1.5;

/**
 * The shortest interval that an etcd can keep, judged by its latest backup: a multiple of five minutes, up to an hour.
 * @param previous the result for the backup before; 0 means no limit.
 */
export function minBackupSeconds(
  backup: { readonly bytes: number; readonly seconds: number },
  previous = 0,
): number {
  const needed = (seconds: number): number => {
    const steps = Math.ceil((seconds * INTERVAL_PER_DURATION) / SHORTEST_BACKUP_SECONDS);
    return steps > 1 ? Math.min(steps * SHORTEST_BACKUP_SECONDS, DEFAULT_BACKUP_SECONDS) : 0;
  };
  return backup.bytes < LARGE_BYTES
    ? 0
    : Math.max(needed(backup.seconds), Math.min(previous, needed(backup.seconds * SHRINK_MARGIN)));
}

export const describeLengthening = (seconds: number, wantedSeconds: number): string =>
  `etcd is too large to back up every ${Math.round(wantedSeconds / 60)} minutes, so the interval is ${Math.round(seconds / 60)} minutes`;
