/** What a cluster stores about its Kubernetes Nodes. */
import { z } from 'zod';
import { PoolNodesRecord } from '../autoscaling-view';
import { ServingApproval } from '../../../metrics-server/serving-certificates';
import type { Stored } from '../../../shared/stored';

/** A change of a Node that the Kubernetes API refused, for example because of a broken webhook. Times are ISO 8601. */
export const NodeTask = z.object({
  action: z.enum(['delete', 'uncordon']),
  triedAt: z.string(),
  failure: z.string(),
});
export type NodeTask = Stored<typeof NodeTask>;

/** The tasks to try again, by Node name. */
export const NodeCleanup = z.record(z.string(), NodeTask);
export type NodeCleanup = Stored<typeof NodeCleanup>;

/** While a cluster has this record, its new control-plane machines are hidden and use konnectivity. */
export const Conversion = z.object({
  /** The requests of the machines that it had before. They keep their configs until they are replaced. */
  exposedRequestIds: z.array(z.string()),
});
export type Conversion = Stored<typeof Conversion>;

export const NODE_COLUMNS = {
  conversion: Conversion,
  nodeCleanup: NodeCleanup,
  poolNodes: PoolNodesRecord,
  servingApproval: ServingApproval,
};
