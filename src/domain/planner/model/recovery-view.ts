/** A cluster whose records come from a platform backup. */
export interface RecoveryView {
  readonly at: Date;
  /** When the restored platform backup was taken. */
  readonly backupAt: Date;
}
