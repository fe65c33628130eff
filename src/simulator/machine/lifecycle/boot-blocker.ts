/** Settings that Talos accepts but cannot finish booting with. Hosts under `.invalid` stand for unreachable ones. */
import { outsideSubnets } from '../../config/cluster-network';
import type { NodeConfig } from '../../config/node-config';
import { fieldAt, listAt } from '../../kubernetes/kube-object';

export interface BootBlocker {
  readonly cause: 'time' | 'registry' | 'address';
  /** The state of the services that cannot start. */
  readonly state: 'Waiting' | 'Preparing';
  readonly message: string;
}

const allUnreachable = (hosts: unknown): boolean =>
  Array.isArray(hosts) &&
  hosts.length > 0 &&
  hosts.every((host) => /\.invalid\.?(?:[:/]|$)/.test(String(host)));

/** `addresses` are those that the machine reports; most simulated ones have none. */
export function findBootBlocker(
  { machine, cluster, documents }: NodeConfig,
  addresses: readonly string[] = [],
): BootBlocker | undefined {
  if (addresses.length > 0 && outsideSubnets(addresses, cluster).length === 0) {
    return { cause: 'address', state: 'Waiting', message: 'no suitable node IP found' };
  }
  const ofKind = (wanted: string): unknown[] =>
    documents.filter(({ kind }) => kind === wanted).map(({ content }) => content);
  const timeServers = [
    machine.time?.disabled === true ? [] : machine.time?.servers,
    ...ofKind('TimeSyncConfig')
      .filter((one) => fieldAt(one, 'enabled') !== false)
      .map((one) => fieldAt(one, 'ntp.servers')),
  ];
  if (timeServers.some(allUnreachable)) {
    return { cause: 'time', state: 'Waiting', message: 'Waiting for time sync' };
  }
  const mirrors = [
    ...Object.values(machine.registries?.mirrors ?? {}).map((mirror) => mirror?.endpoints),
    ...ofKind('RegistryMirrorConfig').map((one) => listAt(one, 'endpoints').map(({ url }) => url)),
  ];
  return mirrors.some(allUnreachable)
    ? { cause: 'registry', state: 'Preparing', message: 'Running pre state' }
    : undefined;
}
