/**
 * Once the new CA signs, a worker's kubelet drops its certificate and requests another. A webhook that intercepts the
 * request is reached through a konnectivity agent, and an agent gets the new CA only from a running kubelet. So the
 * agents must have it first, or neither can ever start.
 */
import type { ClusterSnapshot } from '../../model/cluster-snapshot';
import { isMachineReady } from '../health/machine-health';
import { blockingWebhooks, webhookThatBlocks } from '../health/observe-controllers';
import { memberMachines } from '../supply/member-machines';

/** An agent that has lost its server may count as connected for this long: it restarts, and then fails its probes. */
export const AGENT_NOTICE_MS = 45_000;

/** Says why healthy workers must keep their config during a CA rotation. Undefined if they need not. */
export function whyWorkersAwaitAgents(snapshot: ClusterSnapshot): string | undefined {
  const { caRotation, konnectivity } = snapshot.cluster;
  if (!konnectivity || caRotation?.turnsLeft !== 1) {
    return undefined;
  }
  const webhook = webhookThatBlocks(snapshot, 'certificate requests');
  const isHarmless = webhook === undefined && blockingWebhooks(snapshot) !== undefined;
  if (isHarmless || areAgentsConnected(snapshot, caRotation.restart?.since)) {
    return undefined;
  }
  const reason = webhook === undefined ? 'a webhook may intercept' : `${webhook} intercepts`;
  return `waiting for the konnectivity agents to connect with the new CA, because ${reason} certificate requests`;
}

/** @param switchedAt a time at which the whole control plane already signed with the new CA. */
function areAgentsConnected(snapshot: ClusterSnapshot, switchedAt: Date | undefined): boolean {
  const machines = memberMachines(snapshot);
  const workers = machines.filter((m) => m.role === 'worker' && isMachineReady(m)).length;
  return machines
    .filter(({ role }) => role === 'control-plane')
    .every(
      ({ facts, factsAt }) =>
        switchedAt !== undefined &&
        (factsAt?.getTime() ?? 0) - switchedAt.getTime() >= AGENT_NOTICE_MS &&
        facts?.lacksAgents !== true &&
        (facts?.konnectivityAgents ?? 0) >= workers,
    );
}
