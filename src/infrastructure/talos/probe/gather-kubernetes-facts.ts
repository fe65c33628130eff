/** What a control-plane machine's API server says about the cluster. */
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { splitEndpoint } from '../../../platform/network/machine-dialer';
import type { ConfiguredTarget } from '../../../reconcile/ports/talos-machines';
import { countKonnectivityAgents } from '../../kubernetes/count-konnectivity-agents';
import type { KubernetesTarget } from '../../kubernetes/kubernetes-call';
import { isKubernetesReady } from '../../kubernetes/kubernetes-readiness';
import { lacksAgents } from '../../kubernetes/lacks-agents';
import { readAgentPods } from '../../kubernetes/read-agent-pods';
import { readBlockingWebhooks } from '../../kubernetes/read-blocking-webhooks';
import { readNetworkAddons } from '../../kubernetes/read-network-addons';
import { hasStaleRootCa } from '../../kubernetes/read-root-ca';
import { listServingRequests } from '../../kubernetes/serving-requests';
import type { ClientIdentity } from '../connection/talos-connection';
import { findLeaderless } from './find-leaderless';
import type { OfferedPods } from './gather-components';

/** A long deadline also covers the connection, whose own timeout would otherwise look like an answer. */
export const apiServerOf = (
  { kubernetesEndpoint, hasLongDeadline, awaitsSlowApi }: ConfiguredTarget,
  identity: ClientIdentity,
  deadline: number,
): KubernetesTarget => ({
  ...splitEndpoint(kubernetesEndpoint),
  identity,
  ...((hasLongDeadline === true || awaitsSlowApi === true) && { connectMs: deadline - Date.now() }),
});

export async function kubernetesFacts(
  offered: Promise<OfferedPods>,
  target: ConfiguredTarget,
  identity: ClientIdentity,
  deadline: number,
): Promise<Partial<MachineFacts>> {
  const { konnectivity, hasWorkers, watchesAgents } = target;
  const asked = apiServerOf(target, identity, deadline);
  const [kubernetesReady, agents, networkAddons, agentPods] = await Promise.all([
    isKubernetesReady(asked, deadline),
    konnectivity === true ? countKonnectivityAgents(asked, deadline) : undefined,
    hasWorkers === true ? readNetworkAddons(asked, deadline) : undefined,
    watchesAgents === true ? readAgentPods(asked, deadline) : undefined,
  ]);
  return {
    kubernetesReady,
    ...agents,
    ...agentPods,
    ...(networkAddons && { networkAddons }),
    ...(kubernetesReady && (await factsOfReadyServer(offered, asked, target, deadline))),
  };
}

async function factsOfReadyServer(
  offered: Promise<OfferedPods>,
  asked: KubernetesTarget,
  { secrets, watchesRootCa, hasWorkers, agentNode, servingNodes, distrustsOldKubelets }: ConfiguredTarget,
  deadline: number,
): Promise<Partial<MachineFacts>> {
  const clientCa = distrustsOldKubelets === true ? secrets.certs.k8s.crt : undefined;
  const [leaders, rootCa, isAgentless, blockingWebhooks, servingRequests] = await Promise.all([
    offered.then((pods) => findLeaderless(pods, asked, deadline)),
    watchesRootCa === true
      ? hasStaleRootCa(asked, secrets.certs.k8s.crt, deadline).then(
          (isStale) => (isStale ? ('stale' as const) : ('current' as const)),
          () => 'unknown' as const,
        )
      : undefined,
    agentNode !== undefined && lacksAgents(asked, agentNode, deadline),
    hasWorkers === true ? readBlockingWebhooks(asked, deadline) : undefined,
    servingNodes && listServingRequests(asked, servingNodes, deadline, clientCa).catch(() => undefined),
  ]);
  return {
    ...leaders,
    ...(rootCa && { rootCa }),
    ...(isAgentless && { lacksAgents: true }),
    ...(blockingWebhooks && { blockingWebhooks }),
    ...(servingRequests && { servingRequests }),
  };
}
