/** How much of a managed machine's memory its API server may use. */
import { MIB } from '../shared/units';

/** Talos keeps 512 MiB of a control-plane machine from its pods, and protects 256 MiB for etcd. */
const TALOS_AND_ETCD_BYTES = 768 * MIB;
/** The rest is for the API server's own code, the other components and the page cache. */
const API_SERVER_SHARE = 0.75;

/** The API server's soft limit (GOMEMLIMIT), in whole MiB. Near it, Go collects garbage more often; nothing is killed. */
export const apiServerMemoryLimit = (machineBytes: number): number =>
  Math.floor(((machineBytes - TALOS_AND_ETCD_BYTES) * API_SERVER_SHARE) / MIB) * MIB;

/** With more live heap than this share of its soft limit, an API server spends much of its time collecting garbage. */
export const LIVE_HEAP_SHARE = 0.75;
