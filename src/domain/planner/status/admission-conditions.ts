/** The conditions for the leader leases, and for webhooks that can stop the cluster. Neither affects Ready. */
import { EXCLUDE_SYSTEM, type BlockingWebhook } from '../../kubernetes/blocking-webhooks';
import type { ConditionDraft } from '../../shared/condition';
import type { ClusterSnapshot } from '../model/cluster-snapshot';
import {
  blockingWebhooks,
  stalledControllers,
  webhookThatBlocks,
} from '../observe/health/observe-controllers';

const SPREAD = 'run its pods on two Nodes with a PodDisruptionBudget, or exclude nodes and pods/eviction';
const EXCLUDE_OWN = "exclude its own namespace with the webhook's namespaceSelector";
const MOST_NAMED = 3;

/** Each is present only while there is something to say, so that a cluster without webhooks or faults has neither. */
export function admissionConditions(snapshot: ClusterSnapshot): ConditionDraft[] {
  return [...leadersCondition(snapshot), ...webhooksCondition(blockingWebhooks(snapshot) ?? [])];
}

function leadersCondition(snapshot: ClusterSnapshot): ConditionDraft[] {
  const stalled = stalledControllers(snapshot);
  if (stalled.length === 0) {
    return [];
  }
  const webhook = webhookThatBlocks(snapshot, 'leases');
  const failed = { type: 'LeadersElected', status: 'False' } as const;
  const message = `the lease of ${stalled.join(' and ')} has expired`;
  return webhook === undefined
    ? [{ ...failed, reason: 'LeaseExpired', message: `${message}; see quorate cluster logs` }]
    : [
        {
          ...failed,
          reason: 'BlockedByWebhook',
          message: `${message}, and ${webhook} intercepts leases: ${EXCLUDE_SYSTEM}`,
        },
      ];
}

function webhooksCondition(webhooks: readonly BlockingWebhook[]): ConditionDraft[] {
  // A webhook on certificate requests is not reported. It could block kubelets only during a CA rotation, and the
  // rotation avoids that by waiting until the konnectivity agents can reach the webhook again.
  const unsafe = webhooks
    .map(({ configuration, blocks }) => ({
      configuration,
      blocks: blocks.filter((one) => one !== 'certificate requests'),
    }))
    .filter(({ blocks }) => blocks.length > 0);
  const described = [...new Set(unsafe.map(describe))];
  const more = described.length > MOST_NAMED ? `; and ${described.length - MOST_NAMED} more` : '';
  const message = `${described.slice(0, MOST_NAMED).join('; ')}${more}`;
  return described.length === 0
    ? []
    : [{ type: 'WebhooksSafe', status: 'False', reason: 'WebhookCanBlock', message }];
}

function describe({ configuration, blocks }: BlockingWebhook): string {
  const fixes = [
    ...(blocks.some((one) => one === 'system pods' || one === 'leases') ? [EXCLUDE_SYSTEM] : []),
    ...(blocks.includes('its own pods') ? [EXCLUDE_OWN] : []),
    ...(blocks.includes('drains') ? [SPREAD] : []),
  ];
  return `${configuration} blocks ${blocks.join(' and ')} while its pods are away: ${fixes.join(', and ')}`;
}
