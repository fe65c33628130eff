import type { KeyObject } from 'node:crypto';

export abstract class IssuerRepository {
  /** The public key of a cluster's service-account tokens, in any tenant; undefined unless it has workload identity. */
  abstract findKey(clusterId: string): Promise<KeyObject | undefined>;
}
