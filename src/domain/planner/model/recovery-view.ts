/** The state of a cluster whose records were restored from a platform backup. */
export interface RecoveryView {
  readonly at: Date;
  /** When the restored platform backup was taken. */
  readonly backupAt: Date;
}
