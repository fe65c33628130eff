import type { RestartStage } from '../../kubernetes/restart-stages';
import type { Hold } from '../../shared/hold';

export interface CaRotationView extends Hold {
  /** How many phases of the CA rotation remain. Absent until the rotation starts. */
  readonly turnsLeft?: number;
  /** When the new CAs may start issuing. Until then, users can fetch kubeconfigs that trust both the old and new CAs. */
  readonly issueAfter?: Date;
  readonly restart?: WorkloadRestart;
}

export interface WorkloadRestart {
  /** The current stage; absent for the first. */
  readonly stage?: RestartStage;
  /** When the current stage was first tried, or began to roll. */
  readonly since: Date;
  readonly triedAt: Date;
  /** The restart of kube-system workloads succeeded or was abandoned. */
  readonly done: boolean;
  readonly failure?: string;
  /** The workloads of the current stage that still replace their pods. */
  readonly rolling?: readonly string[];
  /** Why some workloads of the earlier stages were not restarted. */
  readonly skipped?: readonly string[];
}
