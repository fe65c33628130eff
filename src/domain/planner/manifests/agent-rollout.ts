/**
 * The rollout of konnectivity's direct routes in one cluster. Kubernetes restarts the agents one Node at a time, and each
 * pod also serves its Node's `kubernetes` Service.
 */
import { AGENTS_MANIFEST, MEMBERS_MANIFEST } from '../../konnectivity/agent-manifests';
import type { ConditionDraft } from '../../shared/condition';
import { counted } from '../../shared/counted';
import { activeMachines, type ClusterSnapshot } from '../model/cluster-snapshot';
import { awaitedWindow, describeWindow } from '../observe/changes/observe-window';
import { isMachineReady } from '../observe/health/machine-health';
import { blockingWebhooks, webhookThatBlocks } from '../observe/health/observe-controllers';
import { EXCLUDE_SYSTEM } from '../../kubernetes/blocking-webhooks';

type Cause = Pick<ConditionDraft, 'reason' | 'message'>;

const CHANGE = "the platform's restart of the konnectivity agents";
/** An older probe may precede the agents' loss of their connections. */
const FRESH_MS = 30_000;

/** Why the rollout must not begin. Undefined if it may. */
export function agentRolloutHold(snapshot: ClusterSnapshot): Cause | undefined {
  const webhook = webhookThatBlocks(snapshot, 'system pods');
  if (webhook !== undefined) {
    const message = `${CHANGE} waits, because ${webhook} would block their new pods: ${EXCLUDE_SYSTEM}`;
    return { reason: 'WebhookCanBlock', message };
  }
  const window = awaitedWindow(snapshot);
  if (window !== undefined) {
    return { reason: 'OutsideWindow', message: `${CHANGE} is ${describeWindow(window)}` };
  }
  const awaited = awaitedEvent(snapshot);
  return awaited === undefined ? undefined : { reason: 'Waiting', message: `${CHANGE} waits for ${awaited}` };
}

function awaitedEvent(snapshot: ClusterSnapshot): string | undefined {
  const { restore, caRotation } = snapshot.cluster;
  const machines = activeMachines(snapshot);
  if (restore !== undefined || caRotation !== undefined) {
    return restore === undefined ? 'the CA rotation' : 'the restore';
  }
  const isSteady = machines
    .filter(({ role }) => role === 'control-plane')
    .every((m) => isMachineReady(m) && m.configChange === undefined && m.upgrade === undefined);
  if (!isSteady) {
    return 'every control-plane machine to be ready';
  }
  if (!machines.some(({ role }) => role === 'worker')) {
    return undefined;
  }
  if (blockingWebhooks(snapshot) === undefined) {
    return 'an API server to list the admission webhooks';
  }
  return areAgentsSettled(snapshot) ? undefined : 'their connections to be stable';
}

/**
 * Kubernetes replaces at once all pods that are not ready, or became ready within `minReadySeconds`. That is every
 * agent after a restart of the link or the gateway, such as in the upgrade that starts this rollout.
 */
const areAgentsSettled = (snapshot: ClusterSnapshot): boolean =>
  activeMachines(snapshot).some(
    ({ facts, factsAt }) =>
      facts?.agentsSettled === true && snapshot.now.getTime() - (factsAt?.getTime() ?? 0) <= FRESH_MS,
  );

/** Present only while a cluster that is to have direct routes lacks them. The fleet upgrade waits for it. */
export function agentRolloutConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  const cause = describeRollout(snapshot);
  return cause === undefined ? [] : [{ type: 'KonnectivityUpToDate', status: 'False', ...cause }];
}

function describeRollout(snapshot: ClusterSnapshot): Cause | undefined {
  const members = snapshot.manifests.find(({ name }) => name === MEMBERS_MANIFEST);
  const agents = snapshot.manifests.find(({ name }) => name === AGENTS_MANIFEST);
  if (members === undefined || members.need === 'removal' || agents?.appliedAt === undefined) {
    return undefined;
  }
  const hold = members.restartsAgents === true ? agentRolloutHold(snapshot) : undefined;
  if (hold !== undefined) {
    return hold;
  }
  if (members.restartsAgents === true || agents.need === 'application') {
    return { reason: 'Applying', message: agents.failure?.message ?? `${CHANGE} is beginning` };
  }
  const outdated = outdatedAgents(snapshot);
  const pods = counted(outdated, 'konnectivity agent has', 'konnectivity agents have');
  return outdated === 0
    ? undefined
    : { reason: 'Applying', message: `${pods} yet to restart; Kubernetes replaces them one Node at a time` };
}

/** How many workers lack the newest agent with direct routes, as the API servers report it. */
export const outdatedAgents = (snapshot: ClusterSnapshot): number =>
  Math.max(0, ...activeMachines(snapshot).map(({ facts }) => facts?.outdatedAgents ?? 0));
