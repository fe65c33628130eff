import { DomainError } from '../../domain/shared/errors';

/** kube-apiserver creates this key at startup, and it cannot be deleted. Keys are never encrypted; the prefix may vary. */
const SYSTEM_NAMESPACE_KEY = '/namespaces/kube-system';
/** An empty etcd has about six pages. A snapshot larger than this always counts as holding data. */
const MAX_EMPTY_BYTES = 64 * 1024;

/** @throws DomainError SNAPSHOT_EMPTY after the last byte, if restoring the snapshot would give an empty cluster. */
export async function* requireKubernetesData(source: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const head: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of source) {
    bytes += chunk.length;
    if (bytes <= MAX_EMPTY_BYTES) {
      head.push(chunk);
    }
    yield chunk;
  }
  if (bytes <= MAX_EMPTY_BYTES && !Buffer.concat(head).includes(SYSTEM_NAMESPACE_KEY)) {
    throw new DomainError('refused', 'SNAPSHOT_EMPTY', 'Kubernetes has not written any data to etcd yet');
  }
}
