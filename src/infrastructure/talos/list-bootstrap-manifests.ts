import { parse } from 'yaml';
import { toObjects, type KubernetesObject } from '../../domain/manifest/read-manifest';
import { listResources } from './read-resource';
import { MESSAGE_BYTES, type TalosConnection } from './connection/talos-connection';

/** Lists manifests in the order that Talos applies them, by name. Each holds a list of objects. */
export async function listBootstrapManifests(
  connection: TalosConnection,
  deadline: number,
): Promise<readonly KubernetesObject[]> {
  const found = await connection.withLargeResponses((large) =>
    listResources(large, ['controlplane', 'Manifests.kubernetes.talos.dev'], deadline, MESSAGE_BYTES),
  );
  return found
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .flatMap(({ yaml }) => {
      const items: unknown = parse(yaml);
      return Array.isArray(items) ? items.flatMap((item) => toObjects(item) ?? []) : [];
    });
}
