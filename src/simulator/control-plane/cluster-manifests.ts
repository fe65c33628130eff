import { parseAllDocuments } from 'yaml';
import { addressIn, serviceSubnets } from '../config/cluster-network';
import type { NodeConfig } from '../config/node-config';
import { bootstrapManifests, nodeManifests } from '../kubernetes/bootstrap-manifests';
import { textAt, type KubeObject } from '../kubernetes/kube-object';
import type { ApiClient } from './api-client';

interface ResourceList {
  readonly resources: readonly { name: string; kind: string; namespaced: boolean }[];
}

/** Talos's own manifests, without those that the config turns off. */
export function builtInManifests(
  talosMinor: number,
  { cluster, components }: NodeConfig,
): Record<string, readonly KubeObject[]> {
  const disabled: Record<string, boolean | undefined> = {
    '05-flannel': (cluster.network?.cni?.name ?? 'flannel') !== 'flannel',
    '10-kube-proxy': cluster.proxy?.disabled,
    '11-core-dns': cluster.coreDNS?.disabled,
    '11-core-dns-svc': cluster.coreDNS?.disabled,
  };
  const [dnsAddress] = serviceSubnets(cluster).map((subnet) => addressIn(subnet, 10));
  const builtIn = Object.entries(bootstrapManifests(talosMinor, components['kube-proxy'], dnsAddress));
  return {
    ...nodeManifests(cluster.token ?? ''),
    ...Object.fromEntries(builtIn.filter(([name]) => disabled[name] !== true)),
  };
}

export function clusterManifests(
  talosMinor: number,
  config: NodeConfig,
): Record<string, readonly KubeObject[]> {
  const inline = (config.cluster.inlineManifests ?? []).map(
    ({ name = '', contents }) => [`99-${name}`, parseObjects(contents ?? '')] as const,
  );
  return { ...builtInManifests(talosMinor, config), ...Object.fromEntries(inline) };
}

const parseObjects = (text: string): KubeObject[] =>
  parseAllDocuments(text, { merge: true })
    .filter(({ errors }) => errors.length === 0)
    .map((document) => document.toJS() as KubeObject)
    .filter((object) => ['apiVersion', 'kind', 'metadata.name'].every((field) => textAt(object, field)));

/** Like Talos, creates what is missing and never updates. Returns the failures. */
export async function createManifests(api: ApiClient, objects: readonly KubeObject[]): Promise<string[]> {
  const failures: string[] = [];
  for (const object of objects) {
    await createIfMissing(api, object).catch((error: unknown) => failures.push((error as Error).message));
  }
  return failures;
}

async function createIfMissing(api: ApiClient, object: KubeObject): Promise<void> {
  const { apiVersion, kind, metadata } = object;
  const group = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
  const served = await api.call<ResourceList>('GET', group);
  const resource = served?.resources.find((one) => one.kind === kind && !one.name.includes('/'));
  if (resource === undefined) {
    throw new Error(`${apiVersion} ${kind} is not served`);
  }
  const scope = resource.namespaced ? `/namespaces/${metadata.namespace || 'default'}` : '';
  const collection = `${group}${scope}/${resource.name}`;
  const stored =
    (await api.call('GET', `${collection}/${metadata.name ?? ''}`)) ??
    (await api.call('POST', collection, object));
  if (stored === undefined) {
    throw new Error(`POST ${collection}: namespace not found`);
  }
}
