/** Gives a cluster its own port on the kube-gateway. */
import { NOTHING, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';

export const planGatewayPort = ({ cluster }: ClusterSnapshot): Contribution =>
  cluster.needsGatewayPort === true
    ? {
        steps: [
          step('AssignGatewayPort', cluster.name, 'KubePrism needs an endpoint that works without SNI', {}),
        ],
        waiting: [],
      }
    : NOTHING;
