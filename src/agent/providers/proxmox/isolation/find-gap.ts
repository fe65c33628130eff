/** Finds out through the API whether the hosts and their storage enforce the machines' isolation. */
import { isServiceRunning, type Host } from '../cluster-view';
import { inBatches, type ProxmoxApi } from '../proxmox-api';
import type { ProxmoxOptions } from '../proxmox-options';
import { readBridges, readRelease } from '../read-host';
import { propertyOf } from '../vm-config';
import type { ReadVm } from '../vm-finder';
import { HOST_MARKER, MARKER_POLLS, markerOf, readMarkers } from './guard';
import { findOldBlocks } from './old-blocks';
import { describeUntested, type Attachment, type FirewallKind } from './tested-networks';

export interface Gap {
  readonly reason: string;
  /** Proxmox's firewall is in force, so only crafted frames or old blocks may pass. Existing machines are still replaced. */
  readonly isPartial: boolean;
  /** The reason is that this host needs the guard. */
  readonly unguarded?: Host;
  /** The reason is that a storage hands out old blocks. */
  readonly isOfStorage?: true;
  /** The reason concerns only this VM. */
  readonly vmid?: number;
}

/** Returns why clusters are not isolated, with the whole gaps first. */
export async function findGaps(
  api: ProxmoxApi,
  hosts: readonly Host[],
  options: ProxmoxOptions,
  machines: readonly ReadVm[] = [],
): Promise<Gap[]> {
  const { enable = 0, ebtables } = await api.get<{ enable?: number; ebtables?: number }>(
    '/cluster/firewall/options',
  );
  const ofHosts = await inBatches(
    hosts.filter(({ isOnline }) => isOnline),
    (host) =>
      findGapsOf(
        api,
        host,
        options,
        machines.filter((machine) => machine.host === host.name),
      ),
  );
  const gaps = [
    ...(enable === 0 ? [whole("the data center's firewall is off")] : []),
    ...(ebtables === 0
      ? [whole("the data center's firewall has ebtables off, which allows ARP spoofing")]
      : []),
    ...ofHosts.flat(),
    ...(await findOldBlocks(api, options)).map((reason): Gap => ({
      reason,
      isPartial: true,
      isOfStorage: true,
    })),
  ];
  return gaps.sort((a, b) => Number(a.isPartial) - Number(b.isPartial));
}

const whole = (reason: string): Gap => ({ reason, isPartial: false });

/** @param attachment is where new machines are plugged in. */
async function findGapsOf(
  api: ProxmoxApi,
  host: Host,
  attachment: Attachment,
  machines: readonly ReadVm[],
): Promise<Gap[]> {
  const { name } = host;
  const { nftables } = await api.get<{ nftables?: number }>(`/nodes/${name}/firewall/options`);
  const firewall = nftables === 1 ? 'nftables' : 'iptables';
  return [
    ...(await findServiceGap(api, name, firewall)),
    ...(await findUntested(api, name, firewall, [attachment, ...machines.map(attachmentOf)])),
    ...(await findGuardGap(api, host, machines)),
  ];
}

async function findServiceGap(api: ProxmoxApi, host: string, firewall: FirewallKind): Promise<Gap[]> {
  // The API of version 8 does not report whether the nftables firewall runs.
  if (firewall === 'nftables' && (await readRelease(api, host)).major < 9) {
    const fix = `pvesh set /nodes/${host}/firewall/options --nftables 0`;
    return [whole(`${host} runs Proxmox VE 8, which needs the iptables firewall; run \`${fix}\``)];
  }
  const service = firewall === 'nftables' ? 'proxmox-firewall' : 'pve-firewall';
  return (await isServiceRunning(api, host, service))
    ? []
    : [whole(`the service ${service} is not running on ${host}`)];
}

const attachmentOf = ({ config: { net0 } }: ReadVm): Attachment => ({
  bridge: propertyOf(net0, 'bridge') ?? '',
  vlan: propertyOf(net0, 'tag') ?? '',
});

async function findUntested(
  api: ProxmoxApi,
  host: string,
  firewall: FirewallKind,
  attachments: readonly Attachment[],
): Promise<Gap[]> {
  const bridges = await readBridges(api, host);
  const distinct = new Map(attachments.map((one) => [`${one.bridge} ${one.vlan}`, one]));
  const kinds = await inBatches([...distinct.values()], (one) =>
    describeUntested(api, bridges, one, firewall),
  );
  return kinds
    .filter((kind) => kind !== undefined)
    .map((kind) => ({ reason: `${host} has ${kind}, which has not been tested`, isPartial: true }));
}

async function findGuardGap(api: ProxmoxApi, host: Host, machines: readonly ReadVm[]): Promise<Gap[]> {
  for (let poll = 1; ; poll += 1) {
    const markers = await readMarkers(api, host.name);
    if (!markers.has(HOST_MARKER)) {
      const reason = `the guard does not run on ${host.name}; install it as "Install the guard" in docs/how-to/proxmox.md describes`;
      return [{ reason, isPartial: true, unguarded: host }];
    }
    const missing = machines.find((machine) => !markers.has(markerOf(machine)));
    if (missing === undefined) {
      return [];
    }
    if (poll === MARKER_POLLS) {
      const reason = `the guard on ${host.name} has no rules for VM ${missing.vmid}; see \`journalctl -u quorate-guard\` there`;
      return [{ reason, isPartial: true, vmid: missing.vmid }];
    }
    await api.pause();
  }
}
