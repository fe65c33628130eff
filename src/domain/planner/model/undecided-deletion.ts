export interface UndecidedDeletion {
  /** The provider belongs to the platform, so the decision is a platform operator's. */
  readonly ofPlatform: boolean;
  /** The time of an approval that was not passed on to the provider yet. */
  readonly approvedAt?: Date;
}
