/** The etcd operations that the simulated Kubernetes uses, backed by real etcd or an in-memory model. */

export interface EtcdItem {
  readonly key: string;
  readonly value: string;
  readonly modRevision: number;
}

export interface EtcdEvent {
  readonly type: 'put' | 'delete';
  readonly key: string;
  /** Only a put event has a value. */
  readonly value?: string;
  readonly modRevision: number;
}

export interface EtcdStore {
  get(key: string): Promise<{ value: string; modRevision: number } | undefined>;
  /** Items in key order, and the revision of the whole store at which they were read. */
  list(prefix: string): Promise<{ items: EtcdItem[]; revision: number }>;
  /** Returns the new revision. Expected revision 0: the key must not exist. Throws EtcdConflictError. */
  put(key: string, value: string, expectedModRevision?: number): Promise<number>;
  /** Returns the revision of the deletion, or undefined for a missing key. Throws EtcdConflictError. */
  delete(key: string, expectedModRevision?: number): Promise<number | undefined>;
  /**
   * Calls `onEvent` in order for each event with modRevision >= fromRevision (0: only new ones). Returns a cancel function.
   * Throws EtcdCompactedError if that revision was compacted.
   */
  watch(prefix: string, fromRevision: number, onEvent: (event: EtcdEvent) => void): Promise<() => void>;
}

export class EtcdConflictError extends Error {
  constructor(readonly key: string) {
    super(`etcd: revision conflict on key ${key}`);
  }
}

/** etcd has no quorum, or no member responds. */
export class EtcdUnavailableError extends Error {
  constructor(message = 'etcdserver: no leader') {
    super(message);
  }
}

export class EtcdCompactedError extends Error {
  constructor() {
    super('etcdserver: mvcc: required revision has been compacted');
  }
}
