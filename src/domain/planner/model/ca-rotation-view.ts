import type { Hold } from '../../shared/hold';

export interface CaRotationView extends Hold {
  /** Phases left of `ROTATION_PHASES`; absent before the start. */
  readonly turnsLeft?: number;
  /** End of the grace period, in which users can fetch kubeconfigs that trust both CAs. */
  readonly issueAfter?: Date;
  /** Absent until the first attempt. */
  readonly restart?: WorkloadRestart;
}

/** The restart of the kube-system workloads during a CA rotation. */
export interface WorkloadRestart {
  readonly since: Date;
  readonly triedAt: Date;
  /** Succeeded, or was given up. */
  readonly done: boolean;
  readonly failure?: string;
}
