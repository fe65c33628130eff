/** Says how an overloaded control plane gets more memory. */
import { largerSize } from '../../sizes/choose-size';
import { BUILT_IN_TIERS, resourcesOf } from '../../sizes/size-tiers';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import type { Advice } from '../model/verdict';
import { overloadedMachines } from '../observe/health/observe-overload';
import type { Remedy } from '../model/remedy';
import { TENANT_COMMANDS } from './advised-commands';
import { tellTenant, tenantActs } from './remedies';
import { haltedResize } from '../observe/changes/standing-failures';

export function adviseOnOverload(snapshot: ClusterSnapshot): Advice {
  const { actor, action: next } = remedyForOverload(snapshot);
  return { actor, next };
}

export function remedyForOverload(snapshot: ClusterSnapshot): Remedy {
  const { cluster, sizes = BUILT_IN_TIERS } = snapshot;
  const { source } = cluster.spec.controlPlane;
  const tier = source.kind === 'managed' ? resourcesOf(source) : undefined;
  if (source.kind !== 'managed' || tier === undefined) {
    return tenantActs('Give the control-plane machines more memory, or reduce the load.');
  }
  const { memoryBytes: wanted } = tier.shape;
  const overloaded = overloadedMachines(snapshot);
  if (
    overloaded.length > 0 &&
    haltedResize(cluster) === undefined &&
    overloaded.every(({ memoryBytes = wanted }) => memoryBytes < wanted)
  ) {
    return tellTenant('platform', `The platform is resizing the control plane to ${source.size}.`);
  }
  const larger = largerSize(tier, sizes, ({ shape }) => shape.memoryBytes);
  return larger === undefined
    ? tenantActs('No size has more memory. Reduce the load, or ask a platform operator for a larger size.')
    : tenantActs(
        `Size ${larger.name} has more memory, and a resize keeps the data:`,
        TENANT_COMMANDS.resize(cluster.name, larger.name),
      );
}
