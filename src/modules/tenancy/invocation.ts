export interface Invocation {
  readonly tenantId: string;
  /** The actor, such as `token:<name>`, or `platform:<name>` for staff in another tenant. */
  readonly actor: string;
  readonly requestId: string;
}
