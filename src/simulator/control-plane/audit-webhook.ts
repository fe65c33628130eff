/** The audit webhook of a simulated machine. Only its URL and token are passed on, because a kubeconfig can name programs. */
import { parse } from 'yaml';
import { z } from 'zod';
import type { NodeConfig } from '../config/node-config';
import { givenRoots } from '../config/trusted-roots';
import { extraArgs } from './extra-args';

const Webhook = z.object({
  clusters: z.tuple([z.object({ name: z.string(), cluster: z.object({ server: z.url() }) })]),
  users: z.tuple([z.object({ name: z.string(), user: z.object({ token: z.string().optional() }) })]),
  contexts: z.tuple([
    z.object({ name: z.string(), context: z.object({ cluster: z.string(), user: z.string() }) }),
  ]),
  'current-context': z.string(),
});

export function auditWebhook(config: NodeConfig): object | undefined {
  const { cluster, files } = config;
  const [named] = extraArgs(cluster, 'kube-apiserver')['audit-webhook-config-file'] ?? [];
  const content = files.find(({ path }) => path === named)?.content;
  const webhook = content === undefined ? undefined : Webhook.safeParse(parse(content)).data;
  // On Talos, the API server finds the given roots in the machine's certificate directory.
  const roots = givenRoots(config).join('\n');
  const trust = roots === '' ? {} : { 'certificate-authority-data': btoa(roots) };
  const clusters = webhook?.clusters.map((one) => ({ ...one, cluster: { ...one.cluster, ...trust } }));
  return webhook && { apiVersion: 'v1', kind: 'Config', ...webhook, clusters };
}
