import type { Hold } from '../../shared/hold';

export interface CaRotationView extends Hold {
  /** How many phases of the CA rotation remain. Absent until the rotation starts. */
  readonly turnsLeft?: number;
  /** When the new CAs may start issuing. Until then, users can fetch kubeconfigs that trust both the old and new CAs. */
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
