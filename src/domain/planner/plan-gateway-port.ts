/** Gives a cluster its own port on the kube-gateway. */
import { NOTHING, type Contribution } from './cluster-plan';
import type { ClusterSnapshot } from './cluster-snapshot';
import { step } from './cluster-step';

export const planGatewayPort = ({ cluster }: ClusterSnapshot): Contribution =>
  cluster.needsGatewayPort === true
    ? {
        steps: [
          step('AssignGatewayPort', cluster.name, 'KubePrism needs an endpoint that works without SNI', {}),
        ],
        waiting: [],
      }
    : NOTHING;
