export type WorkKind = 'requests' | 'power';

/** Notifies long polls that a provider may have work, which they then read in a tenant transaction. */
export abstract class ProviderWorkSignal {
  /** Signals may be lost or spurious. The returned function ends the subscription. */
  abstract subscribe(providerId: string, listener: () => void): () => void;
  /** Returns false only if there is certainly no work. Much cheaper than a tenant transaction. */
  abstract mayHaveWork(providerId: string, kind: WorkKind): Promise<boolean>;
}
