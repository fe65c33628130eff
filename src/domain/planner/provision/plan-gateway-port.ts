/** Gives a cluster its own port on the kube-gateway. */
import { NOTHING, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step, type ClusterStep } from '../model/cluster-step';

export const planGatewayPort = ({ cluster }: ClusterSnapshot): Contribution =>
  cluster.needsGatewayPort === true
    ? {
        steps: [
          step('AssignGatewayPort', cluster.name, 'KubePrism needs an endpoint that works without SNI', {}),
        ],
        waiting: [],
      }
    : NOTHING;

/** Delays configs until the cluster has its gateway port. The port is part of them, so they would be rolled out twice. */
export const configsAfterGatewayPort = (
  { cluster }: ClusterSnapshot,
  steps: readonly ClusterStep[],
): readonly ClusterStep[] =>
  cluster.needsGatewayPort === true ? steps.filter(({ type }) => type !== 'ApplyConfig') : steps;
