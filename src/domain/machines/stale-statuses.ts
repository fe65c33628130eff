/** Once the kubelet's certificate has expired, Talos keeps reporting the pod statuses that it read last. They are no evidence. */
import { ageOfBoot, type KnownBoot } from './boot-age';
import type { MachineFacts } from './machine-facts';

export const STALE_STATUSES = "Talos's pod statuses are stale, because the kubelet's certificate has expired";

/** Removes all that comes from stale statuses. If the certificate could not be read, it is as it was before. */
export function discardStaleStatuses(history: KnownBoot, facts: MachineFacts): MachineFacts {
  const isStale = facts.podStatusesStale ?? ageOfBoot(history, facts).hasStaleStatuses;
  if (facts.contact !== 'configured' || isStale !== true) {
    return facts;
  }
  const {
    staticPods: _staticPods,
    containers: _containers,
    konnectivityKilled: _konnectivityKilled,
    kubernetesVersions: { kubelet } = {},
    ...others
  } = facts;
  return {
    ...others,
    ...readinessWithoutPods(facts),
    ...(kubelet !== undefined && { kubernetesVersions: { kubelet } }),
    podStatusesStale: true,
  };
}

/** The ID of a component's running container, which the runtime still reports when the statuses are stale. */
export const containerDespiteStaleStatus = (
  facts: MachineFacts | undefined,
  name: string,
): string | undefined =>
  facts?.podStatusesStale === true ? facts.runningContainers?.[name]?.[0] : undefined;

function readinessWithoutPods({ unmetConditions = [] }: MachineFacts): Partial<MachineFacts> {
  const others = unmetConditions.filter((name) => name !== 'staticPods');
  return others.length < unmetConditions.length
    ? { unmetConditions: others, ready: others.length === 0 }
    : {};
}
