import type { Hold } from '../../shared/hold';

export interface CaRotationView extends Hold {
  /** How many `ROTATION_PHASES` remain. Absent until the rotation starts. */
  readonly turnsLeft?: number;
  /** End of the grace period, in which users can fetch kubeconfigs that trust both CAs. */
  readonly issueAfter?: Date;
  readonly restart?: WorkloadRestart;
}

export interface WorkloadRestart {
  readonly since: Date;
  readonly triedAt: Date;
  /** The restart of kube-system workloads succeeded or was abandoned. */
  readonly done: boolean;
  readonly failure?: string;
}
