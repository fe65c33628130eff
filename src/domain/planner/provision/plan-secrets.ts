/** Plans the generation of a new cluster's CAs and tokens. */
import { NOTHING, type Contribution } from '../model/cluster-plan';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import { step } from '../model/cluster-step';

export function planSecrets({ cluster }: ClusterSnapshot): Contribution {
  return cluster.hasSecrets
    ? NOTHING
    : {
        steps: [step('CreateSecrets', cluster.name, 'it has no certificate authorities and tokens yet', {})],
        waiting: [],
      };
}
