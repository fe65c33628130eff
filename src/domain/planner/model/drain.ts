/** The progress of a drain: the machine's Node is cordoned and its pods are being evicted. */
export interface Drain {
  readonly startedAt: Date;
  readonly triedAt: Date;
  /** The pods that remained after the latest eviction attempt, as `namespace/name`, or else the attached volumes. */
  readonly left: readonly string[];
  /** The PodDisruptionBudgets that refused the latest evictions, as `namespace/name`. */
  readonly budgets?: readonly string[];
  /** When a budget last refused an eviction. */
  readonly blockedAt?: Date;
  /** Why the latest attempt could not cordon the Node or list its pods. */
  readonly failure?: string;
  readonly endedAt?: Date;
}

/** The latest drain for the platform's own work that disruption budgets blocked until its time limit. */
export interface BlockedDrain {
  readonly machineId: string;
  readonly kind: 'upgrade' | 'config';
  /** The Talos version, or the hash of the machine's config, that needs the reboot. */
  readonly goal: string;
  readonly budgets: readonly string[];
  /** The config also has a later change of the tenant, which no rollout has verified. */
  readonly holdsTenantChange?: true;
  /** When this work was first blocked. */
  readonly since: Date;
  /** When the latest attempt ended. */
  readonly at: Date;
}
