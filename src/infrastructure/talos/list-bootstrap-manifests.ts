import { Metadata } from '@grpc/grpc-js';
import { parse } from 'yaml';
import { toObjects, type KubernetesObject } from '../../domain/manifest/read-manifest';
import { collect, type TalosConnection } from './talos-connection';

/** Lists manifests in the order that Talos applies them, by name. Each holds a list of objects. */
export async function listBootstrapManifests(
  { state }: TalosConnection,
  deadline: number,
): Promise<readonly KubernetesObject[]> {
  const request = {
    namespace: 'controlplane',
    type: 'Manifests.kubernetes.talos.dev',
    options: undefined,
  };
  const found = await collect(state.list(request, new Metadata(), { deadline }));
  return found
    .map(({ resource }) => ({ id: resource?.metadata?.id ?? '', text: resource?.spec?.yamlSpec ?? '' }))
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .flatMap(({ text }) => {
      const items: unknown = parse(text);
      return Array.isArray(items) ? items.flatMap((item) => toObjects(item) ?? []) : [];
    });
}
