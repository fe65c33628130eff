export interface Invocation {
  readonly tenantId: string;
  /** The actor, as `token:<name>`. */
  readonly actor: string;
  readonly requestId: string;
}
