/** The state of a cluster whose records were restored from a platform backup. */
export interface RecoveryView {
  readonly at: Date;
  /** The time that the platform was restored to: that of the last journal record, or else of the backup. */
  readonly backupAt: Date;
  /** How the machines' configs and the manifests' objects differ from the records. It is observed, not stored. */
  readonly drift?: readonly string[];
}
