import type { EtcdFacts } from '../../domain/machines/machine-facts';
import type { ConfiguredTarget } from './talos-machines';

/** Streams etcd snapshots from and to machines, with backpressure. */
export abstract class EtcdSnapshots {
  /** The member's status now; undefined if it does not answer. */
  abstract status(target: ConfiguredTarget): Promise<EtcdFacts | undefined>;
  /**
   * Streams the member's snapshot. The last 32 bytes are the SHA-256 of the rest.
   * @throws DomainError `unavailable` if the machine is unreachable or stalls.
   */
  abstract take(target: ConfiguredTarget, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /**
   * Uploads a snapshot to an etcd that awaits bootstrap, replacing any earlier one.
   * @throws DomainError `unavailable` if the machine is unreachable or its etcd is not waiting; or the error of `snapshot`.
   */
  abstract upload(target: ConfiguredTarget, snapshot: AsyncIterable<Uint8Array>): Promise<void>;
}
