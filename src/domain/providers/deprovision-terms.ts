/** How a control-plane machine that was not wiped is deprovisioned. During a restore its disk may be newer than the backup. */

const DAY_SECONDS = 24 * 3_600;

/** How long the provider keeps a machine's disk. It can take days to reach a lost site, and to look at its data. */
export function keepDiskSecondsOf(keepDisk: boolean, isAbandoned: boolean): number {
  const days = isAbandoned ? 14 : 1;
  return keepDisk ? days * DAY_SECONDS : 0;
}

export interface DeprovisionTerms {
  /** The provider destroys the machine only if it is stopped or absent. */
  readonly onlyIfStopped: boolean;
  readonly keepDisk: boolean;
}

const UNCONDITIONAL: DeprovisionTerms = { onlyIfStopped: false, keepDisk: false };

export function deprovisionTerms(
  cluster: { readonly isDeleting: boolean; readonly restore: { readonly begunAt?: Date } | undefined },
  before: DeprovisionTerms,
): DeprovisionTerms {
  const { isDeleting, restore } = cluster;
  return isDeleting
    ? UNCONDITIONAL
    : {
        onlyIfStopped: restore !== undefined && restore.begunAt === undefined,
        // Keep `keepDisk` once set: the restore may end before the provider deprovisions the machine.
        keepDisk: restore !== undefined || before.keepDisk,
      };
}

/** The terms of any other machine. The disks that are kept for their data stay until they expire, unless the cluster is deleted. */
export const plainTerms = (isDeleting: boolean, keepsDataDisk: boolean): DeprovisionTerms => ({
  ...UNCONDITIONAL,
  keepDisk: keepsDataDisk && !isDeleting,
});
