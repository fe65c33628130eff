/** After a restart or a failover, the database may have lost a revocation that no worker has repeated yet. */
export abstract class UncheckedCredentials {
  /** @throws DomainError `unavailable` if this incarnation of the database lacks changes that the journal has. */
  abstract confirm(incarnation: string): Promise<void>;
}
