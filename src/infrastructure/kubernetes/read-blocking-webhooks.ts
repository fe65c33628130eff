import { z } from 'zod';
import { blockedBy, type BlockingWebhook } from '../../domain/kubernetes/blocking-webhooks';
import { callKubernetes, type KubernetesTarget } from './kubernetes-call';
import { parseResponse } from './kubernetes-response';
import { listItems } from './list-items';

const KINDS = ['validatingwebhookconfiguration', 'mutatingwebhookconfiguration'] as const;
/** Bounds the size of the stored result, and the calls that one probe makes. */
const MOST_WEBHOOKS = 10;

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
const Namespace = z.object({ metadata: z.object({ labels: labels.default({}) }) });
const Slice = z.object({ endpoints: z.array(z.object({ nodeName: z.string().optional() })).nullish() });

type Get = (path: string) => Promise<string>;

/** Looks only at webhooks that the cluster's own pods serve. Undefined if the API server does not say. */
export function readBlockingWebhooks(
  target: KubernetesTarget,
  deadline: number,
): Promise<readonly BlockingWebhook[] | undefined> {
  const get: Get = async (path) => {
    const { status, body } = await callKubernetes(target, { method: 'GET', path }, deadline);
    return status === 200 ? body : Promise.reject(new Error(`HTTP ${status}`));
  };
  return findBlocking(get).catch(() => undefined);
}

async function findBlocking(get: Get): Promise<BlockingWebhook[]> {
  const served = await listServed(get);
  if (served.length === 0) {
    return [];
  }
  const kubeSystem = parseResponse(Namespace, await get('/api/v1/namespaces/kube-system')).metadata.labels;
  const candidates = served
    .map(({ webhook, ...rest }) => ({ ...rest, blocks: blockedBy(webhook, kubeSystem) }))
    .filter(({ blocks }) => blocks.length > 0)
    .slice(0, MOST_WEBHOOKS);
  const found = await Promise.all(
    candidates.map(async ({ configuration, service, blocks }) => {
      const isSpread = blocks.includes('drains') && (await countNodes(get, service)) > 1;
      return { configuration, blocks: blocks.filter((one) => one !== 'drains' || !isSpread) };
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

async function countNodes(get: Get, { namespace, name }: Served['service']): Promise<number> {
  const collection = `/apis/discovery.k8s.io/v1/namespaces/${encodeURIComponent(namespace)}/endpointslices`;
  const nodes = new Set<string | undefined>();
  for await (const { endpoints } of listItems(get, collection, Slice, {
    labelSelector: `kubernetes.io/service-name=${name}`,
  })) {
    endpoints?.forEach(({ nodeName }) => nodes.add(nodeName));
  }
  return nodes.size;
}
