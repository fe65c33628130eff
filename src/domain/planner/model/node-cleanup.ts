/** A change of a Node that the Kubernetes API refused, for example because of a broken webhook. Times are ISO 8601. */
export interface NodeTask {
  readonly action: 'delete' | 'uncordon';
  readonly triedAt: string;
  readonly failure: string;
}

/** The tasks to try again, by Node name. */
export type NodeCleanup = Readonly<Record<string, NodeTask>>;
