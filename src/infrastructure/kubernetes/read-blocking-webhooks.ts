import { z } from 'zod';
import {
  blockedBy,
  blocksOwnPods,
  guardsPods,
  survivesDrains,
  type BlockingWebhook,
  type Labels,
  type WebhookPods,
} from '../../domain/kubernetes/blocking-webhooks';
import { callKubernetes, type KubernetesTarget } from './kubernetes-call';
import { parseResponse } from './kubernetes-response';
import { listItems } from './list-items';

const KINDS = ['validatingwebhookconfiguration', 'mutatingwebhookconfiguration'] as const;
/** Bounds the size of the stored result, and the calls that one probe makes. */
const MOST_WEBHOOKS = 10;
const NAMESPACES = '/api/v1/namespaces/';

const texts = z.array(z.string());
const labels = z.record(z.string(), z.string());
const Selector = z.object({
  matchLabels: labels.optional(),
  matchExpressions: z
    .array(z.object({ key: z.string(), operator: z.string(), values: texts.optional() }))
    .optional(),
});
const Service = z.object({ namespace: z.string(), name: z.string() });
const Configuration = z.object({
  metadata: z.object({ name: z.string().max(253) }),
  webhooks: z
    .array(
      z.object({
        clientConfig: z.object({ service: Service.optional() }),
        failurePolicy: z.string().optional(),
        rules: z
          .array(
            z.object({ operations: texts, apiGroups: texts, resources: texts, scope: z.string().optional() }),
          )
          .optional(),
        namespaceSelector: Selector.optional(),
        objectSelector: Selector.optional(),
        matchConditions: z.array(z.unknown()).optional(),
      }),
    )
    .default([]),
});
const Labelled = z.object({ metadata: z.object({ labels: labels.default({}) }) });
const Slice = z.object({
  endpoints: z
    .array(
      z.object({
        nodeName: z.string().optional(),
        targetRef: z.object({ name: z.string().optional() }).optional(),
      }),
    )
    .nullish(),
});
const amount = z.union([z.number(), z.string()]).optional();
const Budget = z.object({
  spec: z.object({ selector: Selector.optional(), minAvailable: amount, maxUnavailable: amount }),
});

type Get = (path: string) => Promise<string>;

/** Stands for an object that has just been deleted, such as the namespace of a webhook that was left behind. */
const UNLABELLED = '{"metadata":{}}';

/** Looks only at webhooks that the cluster's own pods serve. Undefined if the API server does not say. */
export function readBlockingWebhooks(
  target: KubernetesTarget,
  deadline: number,
): Promise<readonly BlockingWebhook[] | undefined> {
  const call: Get = async (path) => {
    const { status, body } = await callKubernetes(target, { method: 'GET', path }, deadline);
    if (status === 404 && path.startsWith(NAMESPACES)) {
      return UNLABELLED;
    }
    return status === 200 ? body : Promise.reject(new Error(`HTTP ${status}`));
  };
  // The webhooks of one program usually share a Service.
  const answers = new Map<string, Promise<string>>();
  const get: Get = (path) => {
    const answer = answers.get(path) ?? call(path);
    // Later pages are not kept, so that a long list cannot fill the memory.
    if (!path.includes('&continue=')) {
      answers.set(path, answer);
    }
    return answer;
  };
  return findBlocking(get).catch(() => undefined);
}

async function findBlocking(get: Get): Promise<BlockingWebhook[]> {
  const served = await listServed(get);
  if (served.length === 0) {
    return [];
  }
  const kubeSystem = await readLabels(get, `${NAMESPACES}kube-system`);
  const judged = served.map((one) => ({ ...one, blocks: blockedBy(one.webhook, kubeSystem) }));
  const candidates = [
    ...judged.filter(({ blocks }) => blocks.length > 0),
    ...judged.filter(({ blocks, webhook }) => blocks.length === 0 && guardsPods(webhook)),
  ].slice(0, MOST_WEBHOOKS);
  const found = await Promise.all(
    candidates.map(async (one) => {
      const isSafe = one.blocks.includes('drains') && (await isProtected(get, one.service));
      const blocks = one.blocks.filter((what) => what !== 'drains' || !isSafe);
      const own = (await refusesOwnPods(get, one)) ? (['its own pods'] as const) : [];
      return { configuration: one.configuration, blocks: [...blocks, ...own] };
    }),
  );
  return found.filter(({ blocks }) => blocks.length > 0);
}

interface Served {
  readonly configuration: string;
  readonly service: z.output<typeof Service>;
  readonly webhook: z.output<typeof Configuration>['webhooks'][number];
}

async function listServed(get: Get): Promise<Served[]> {
  const served: Served[] = [];
  for (const kind of KINDS) {
    for await (const { metadata, webhooks } of listItems(
      get,
      `/apis/admissionregistration.k8s.io/v1/${kind}s`,
      Configuration,
    )) {
      const configuration = `${kind}/${metadata.name}`;
      for (const webhook of webhooks) {
        const { service } = webhook.clientConfig;
        served.push(...(service === undefined ? [] : [{ configuration, service, webhook }]));
      }
    }
  }
  return served;
}

async function refusesOwnPods(get: Get, { webhook, service }: Served): Promise<boolean> {
  if (!guardsPods(webhook)) {
    return false;
  }
  const namespace = await readLabels(get, `${NAMESPACES}${encodeURIComponent(service.namespace)}`);
  const hasPodSelector = Object.keys(webhook.objectSelector ?? {}).length > 0;
  return blocksOwnPods(webhook, namespace, hasPodSelector ? (await readPods(get, service)).labels : {});
}

async function isProtected(get: Get, service: Served['service']): Promise<boolean> {
  const collection = `/apis/policy/v1/namespaces/${encodeURIComponent(service.namespace)}/poddisruptionbudgets`;
  const budgets = [];
  for await (const { spec } of listItems(get, collection, Budget)) {
    budgets.push(spec);
  }
  return budgets.length > 0 && survivesDrains(await readPods(get, service), budgets);
}

async function readPods(get: Get, service: Served['service']): Promise<WebhookPods> {
  const namespace = encodeURIComponent(service.namespace);
  const collection = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`;
  // A dual-stack Service lists each pod twice.
  const nodeOfPod = new Map<string, string>();
  for await (const { endpoints } of listItems(get, collection, Slice, {
    labelSelector: `kubernetes.io/service-name=${service.name}`,
  })) {
    for (const { nodeName, targetRef } of endpoints ?? []) {
      if (nodeName !== undefined && targetRef?.name !== undefined) {
        nodeOfPod.set(targetRef.name, nodeName);
      }
    }
  }
  const [pod] = nodeOfPod.keys();
  return {
    nodes: [...nodeOfPod.values()],
    labels:
      pod === undefined
        ? {}
        : await readLabels(get, `${NAMESPACES}${namespace}/pods/${encodeURIComponent(pod)}`),
  };
}

const readLabels = async (get: Get, path: string): Promise<Labels> =>
  parseResponse(Labelled, await get(path)).metadata.labels;
