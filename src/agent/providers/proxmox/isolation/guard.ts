/**
 * Reads what the guard on a host enforces. The guard, deploy/proxmox/quorate-guard.pl, holds a marker device open for
 * itself and for each machine whose rules it has loaded, and Proxmox lists those devices as if they were guests'.
 */
import { createHash } from 'node:crypto';
import type { Host } from '../cluster-view';
import { inBatches, type ProxmoxApi } from '../proxmox-api';
import { addressOf, type VmConfig } from '../vm-config';

export const HOST_MARKER = 'tap1i1';
/** A guard that drops ICMP errors between clusters and covers migrations also has this marker. That of 0.6.0 does not. */
export const ICMP_MARKER = 'tap1i2';
/** The guard looks for changes every two seconds. */
export const MARKER_POLLS = 10;

export const guardInstallCommand = (host: string): string =>
  `ssh root@${host} 'cat >/usr/local/sbin/quorate-guard && perl /usr/local/sbin/quorate-guard install' <deploy/proxmox/quorate-guard.pl`;

export function markerOf({ vmid, config }: { readonly vmid: number; readonly config: VmConfig }): string {
  const mac = /=((?:[0-9a-f]{2}:){5}[0-9a-f]{2})(?:,|$)/i.exec(config.net0 ?? '')?.[1] ?? '';
  return markerFor(`${vmid} ${mac.toLowerCase()} ${addressOf(config) ?? ''}`);
}

/** A worker whose firewall has the set of service addresses gets a second marker, also if the set is empty. */
export const serviceMarkerOf = (vmid: number, addresses: readonly string[]): string =>
  markerFor(`${vmid} services ${[...addresses].sort().join(' ')}`);

const markerFor = (rule: string): string =>
  `tap2i${createHash('sha256').update(rule).digest().readUInt32BE()}`;

export async function readMarkers(api: ProxmoxApi, host: string): Promise<Set<string>> {
  const devices = await api.get<{ vmid: string | number; dev: string }[]>(`/nodes/${host}/netstat`);
  return new Set(devices.map(({ vmid, dev }) => `tap${vmid}i${dev.replace('net', '')}`));
}

/** The hosts whose guard runs, but lets ICMP errors pass between clusters. */
export async function findOldGuards(api: ProxmoxApi, hosts: readonly Host[]): Promise<Host[]> {
  const online = hosts.filter(({ isOnline }) => isOnline);
  const old = await inBatches(online, async (host) => {
    const markers = await readMarkers(api, host.name);
    return markers.has(HOST_MARKER) && !markers.has(ICMP_MARKER) ? [host] : [];
  });
  return old.flat();
}
