/** Plans the generation of a new cluster's CAs and tokens. */
import { NOTHING, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';

export function planSecrets({ cluster }: ClusterSnapshot): Contribution {
  return cluster.hasSecrets
    ? NOTHING
    : {
        steps: [step('CreateSecrets', cluster.name, 'the cluster has no CAs or tokens yet', {})],
        waiting: [],
      };
}
