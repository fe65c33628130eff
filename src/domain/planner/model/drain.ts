/** The progress of a drain: the machine's Node is cordoned and its pods are being evicted. */
export interface Drain {
  readonly startedAt: Date;
  readonly triedAt: Date;
  /** The pods that remained after the latest eviction attempt, as `namespace/name`. */
  readonly left: readonly string[];
  /** Why the latest attempt could not cordon the Node or list its pods. */
  readonly failure?: string;
  readonly endedAt?: Date;
}
