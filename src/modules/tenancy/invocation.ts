/** The context of every command: tenant, actor and request ID. */
export interface Invocation {
  readonly tenantId: string;
  /** `token:<name>`. */
  readonly actor: string;
  readonly requestId: string;
}
