/** Why the latest config failed on a machine. */
export interface ConfigRejection {
  /** A hash of the rejected config's inputs, which shows whether the desired config has changed since. */
  readonly hash: string;
  readonly message: string;
  readonly at: Date;
  /** The machine's new config is valid, but waits for a scheduled reboot. */
  readonly needsReboot?: true;
  /**
   * Talos rejected the config at the first attempt since it changed or a retry was requested. Earlier releases did not
   * record this, so upgrading Quorate lifts no halt.
   */
  readonly rejectedAtOnce?: true;
  /** The machine became unhealthy with the new config, and was rolled back to its previous one. */
  readonly rolledBack?: true;
  /** The only evidence against the config was that it was not verified in time. */
  readonly timedOut?: true;
  /** After such a timeout, the machine stayed unhealthy with its previous config too. */
  readonly curedNothing?: true;
  /** How often this config has been rolled back on the machine. */
  readonly rollbacks?: number;
  /** How often installing Talos with this config failed, leaving the machine in maintenance mode. */
  readonly failedInstalls?: number;
}
