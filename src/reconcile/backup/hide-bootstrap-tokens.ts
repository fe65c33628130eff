/**
 * A backup holds the bootstrap token of its time, which a rotation may have ended, or which belongs to another cluster.
 * Deleting it after the restore would leave a moment in which it gets a certificate, so it never reaches an API server.
 */
import { TOKEN_SECRET_PREFIX } from '../../domain/rotation/node-credentials';

const KEY_PREFIX = `/registry/secrets/kube-system/${TOKEN_SECRET_PREFIX}`;
const ID_BYTES = 6;
/** etcd stores each revision as a protobuf message whose first field is the key: a tag, a length and the text. */
const HEADER = Buffer.from([0x0a, KEY_PREFIX.length + ID_BYTES]);
const PATTERN = Buffer.concat([HEADER, Buffer.from(KEY_PREFIX)]);
/** It is as long as `/registry/`, so nothing moves. etcd builds its index of keys when it starts. */
const HIDDEN_ROOT = '/replaced/';

/** Moves every bootstrap token but one, in all its revisions, to a key that Kubernetes does not read. */
export async function* hideBootstrapTokens(
  database: AsyncIterable<Buffer>,
  keptId: string,
): AsyncGenerator<Buffer> {
  let held = Buffer.alloc(0);
  for await (const chunk of database) {
    const bytes = Buffer.concat([held, chunk]);
    // A key that begins in the last bytes is incomplete, so those wait for the next chunk.
    const complete = Math.max(0, bytes.length - (PATTERN.length + ID_BYTES - 1));
    for (let at = bytes.indexOf(PATTERN); at >= 0 && at < complete; at = bytes.indexOf(PATTERN, at + 1)) {
      const idAt = at + PATTERN.length;
      if (bytes.toString('latin1', idAt, idAt + ID_BYTES) !== keptId) {
        bytes.write(HIDDEN_ROOT, at + HEADER.length);
      }
    }
    held = Buffer.from(bytes.subarray(complete));
    yield bytes.subarray(0, complete);
  }
  yield held;
}
