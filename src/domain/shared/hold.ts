/** Who paused or requested something, when, and why. */
export interface Hold {
  /** The actor, such as `token:<name>`. */
  readonly by: string;
  readonly at: Date;
  readonly reason: string;
}
