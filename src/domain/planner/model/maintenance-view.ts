/** Whose work the pending upgrades and config changes are. Only the platform's waits for the maintenance window. */
export interface MaintenanceView {
  /** How often someone has asked for machines to be upgraded or reconfigured at once. */
  readonly requested: number;
  /** The value of `requested` when such work last ended. */
  readonly settled: number;
  /** When the latest patch upgrade began. */
  readonly patchedAt?: Date;
}
