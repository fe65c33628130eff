import { ApiError, isMember, type FakeCluster, type FakeHost, type FakeVm, type Fields } from './cluster';

/** As an error's status, this closes the connection without an answer. */
export const HANG_UP = -1;

export interface Call {
  readonly cluster: FakeCluster;
  /** The host that received the call. */
  readonly serving: FakeHost;
  /** The parameters of the path, the query and the body. */
  readonly given: Fields;
  readonly upload?: Buffer | undefined;
}

/** By method and path, such as `GET /nodes/{node}/storage`. */
export type Routes = Readonly<Record<string, (call: Call) => unknown>>;

/** For calls that Proxmox forwards to the host in their path. */
export function reachHost({ cluster, given }: Call): FakeHost {
  const host = cluster.host(given['node'] ?? '');
  if (!host.isOnline) {
    throw new ApiError(595, 'No route to host');
  }
  return host;
}

export function reachVm(call: Call, ...anyOf: string[]): FakeVm {
  const { cluster, given } = call;
  cluster.require(`/vms/${given['vmid'] ?? ''}`, ...anyOf);
  const { name } = reachHost(call);
  const vm = cluster.vms.get(Number(given['vmid']));
  if (vm?.host !== name) {
    throw new ApiError(500, `there is no config for VM ${given['vmid'] ?? ''} on ${name}`);
  }
  return vm;
}

/** A change needs the quorum of the host that makes it. */
export function requireQuorum({ cluster }: Call, host: FakeHost): void {
  if (!cluster.hasQuorum || !isMember(host)) {
    throw new ApiError(500, 'cluster not ready - no quorum?');
  }
}

export function requireDigest({ given }: Call, digest: string): void {
  if (given['digest'] !== undefined && given['digest'] !== digest) {
    throw new ApiError(500, 'the digest does not match');
  }
}

export const without = (fields: Fields, ...keys: string[]): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([key]) => !keys.includes(key)));

/** Proxmox returns integers and booleans as numbers. */
export const withNumbers = (fields: Fields, ...keys: string[]): Record<string, string | number> =>
  Object.fromEntries(
    Object.entries(fields).map(([key, value]) => [key, keys.includes(key) ? Number(value) : value]),
  );
