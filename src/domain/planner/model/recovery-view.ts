/** A cluster whose records come from a platform backup. */
export interface RecoveryView {
  readonly at: Date;
  /** The time of the platform backup that the records come from. */
  readonly backupAt: Date;
}
