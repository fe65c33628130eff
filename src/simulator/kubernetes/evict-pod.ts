/** Evicts a pod only if every matching PodDisruptionBudget allows it. */
import { readBody, type KubeCall } from './kube-call';
import { fieldAt, isJsonObject, textAt, type JsonObject, type KubeObject } from './kube-object';
import type { ResourceRequest } from './parse-request-path';
import type { Registry } from './registry';
import { resourceKind } from './resource-kinds';
import { StatusError, SUCCESS } from './status-error';

/** An evicted pod is deleted at once, without a grace period. */
export async function evictPod(
  call: KubeCall,
  { kind, namespace, name = '' }: ResourceRequest,
  registry: Registry,
): Promise<JsonObject> {
  await readBody(call.request);
  const pod = await registry.get(kind, namespace, name);
  const budgets = (await registry.list(resourceKind('poddisruptionbudgets'), namespace)).items;
  const peers = (await registry.list(kind, namespace)).items;
  const blocking = budgets.find((budget) => selects(budget, pod) && !canSpare(budget, peers));
  if (blocking !== undefined) {
    const message = "Cannot evict pod as it would violate the pod's disruption budget.";
    const cause = `The disruption budget ${blocking.metadata.name} needs more healthy pods than it has currently`;
    throw new StatusError('TooManyRequests', message, {
      causes: [{ reason: 'DisruptionBudget', message: cause }],
    });
  }
  if (!call.url.searchParams.has('dryRun')) {
    await registry.remove(kind, namespace, name);
  }
  return SUCCESS;
}

function selects(budget: KubeObject, pod: KubeObject): boolean {
  const wanted = fieldAt(budget, 'spec.selector.matchLabels');
  return (
    isJsonObject(wanted) &&
    Object.entries(wanted).every(([key, value]) => pod.metadata.labels?.[key] === value)
  );
}

/** Whether the budget allows an eviction. All pods count as healthy; percentages round up, as in Kubernetes. */
function canSpare(budget: KubeObject, pods: readonly KubeObject[]): boolean {
  const count = pods.filter((pod) => selects(budget, pod)).length;
  const maxUnavailable = textAt(budget, 'spec.maxUnavailable');
  const stay = textAt(budget, 'spec.minAvailable');
  return maxUnavailable === undefined
    ? count - amount(stay ?? '0', count) >= 1
    : amount(maxUnavailable, count) >= 1;
}

const amount = (text: string, of: number): number =>
  text.endsWith('%') ? Math.ceil((Number(text.slice(0, -1)) * of) / 100) : Number(text);
