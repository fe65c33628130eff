export type WorkKind = 'requests' | 'power';

/** Tells long polls when a provider may have work. The work itself is always read in the tenant's transaction. */
export abstract class ProviderWorkSignal {
  /** Signals may be lost or spurious. The returned function ends the subscription. */
  abstract subscribe(providerId: string, listener: () => void): () => void;
  /** Returns false only if there is certainly no work. Much cheaper than a tenant transaction. */
  abstract mayHaveWork(providerId: string, kind: WorkKind): Promise<boolean>;
}
