import type { KubernetesObject, ObjectRef } from '../../domain/manifest/read-manifest';
import type { ConfiguredTarget } from './talos-machines';

/** What became of objects that Talos once made; all is told by kind and name. */
export interface Renewal {
  /** Fields that stay as others want them. */
  readonly kept: readonly string[];
  /** In the words of the API. */
  readonly failures: readonly string[];
}

export type JobState = 'running' | 'passed' | 'failed';

/** Objects in the Kubernetes of a cluster, through the API of one of its control-plane machines. */
export abstract class KubernetesObjects {
  /**
   * `full` makes each object as it is written, whoever set its fields before; `one-time` makes those that are not there.
   * @throws DomainError `unavailable` when the API does not answer or does not know a kind yet; `refused` when it will
   * not have an object.
   */
  abstract apply(
    via: ConfiguredTarget,
    objects: readonly KubernetesObject[],
    mode: 'full' | 'one-time',
  ): Promise<void>;

  /**
   * Brings objects that Talos once made to what it makes by now. What others have set since stays, and what is not there is
   * not made: Talos does that itself. A failure of one holds up none of the others.
   */
  abstract renew(via: ConfiguredTarget, objects: readonly KubernetesObject[]): Promise<Renewal>;

  /** Creates the Job once per `run`, replacing that of another run, and returns its state. @throws as `apply`. */
  abstract runJob(via: ConfiguredTarget, job: KubernetesObject, run: string): Promise<JobState>;

  /**
   * Starts a rolling restart of every DaemonSet, Deployment and StatefulSet in kube-system; once per `stamp`.
   * @returns the workloads that do not roll by themselves: paused, or with the OnDelete strategy.
   * @throws DomainError while new pods would not get the signing CA of `via`, or if a workload was refused.
   */
  abstract restartSystemWorkloads(via: ConfiguredTarget, stamp: Date): Promise<readonly string[]>;

  /**
   * One that is not there is no failure, and one that is among `kept`, however it is written there, stays.
   * @throws as `apply`.
   */
  abstract delete(
    via: ConfiguredTarget,
    refs: readonly ObjectRef[],
    kept: readonly ObjectRef[],
  ): Promise<void>;
}
