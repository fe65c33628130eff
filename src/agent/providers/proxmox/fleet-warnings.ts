/** What an operator should know about the site's VMs, apart from their isolation. */
import { describeLeftovers, isLeftoverRecord } from './leftovers';
import { isHalted, OwnedVm } from './owned-vm';
import { inBatches, type ProxmoxApi } from './proxmox-api';
import type { Machine, Survey } from './vm-finder';

/** @param all the site's VMs, including those that are no machines any more. */
export async function fleetWarnings(
  api: ProxmoxApi,
  all: readonly Machine[],
  survey: Survey,
): Promise<string[]> {
  const machines = all.filter(({ identity }) => identity.keptUntil === undefined);
  return [
    ...(await haltWarnings(api, machines, survey)),
    ...quorumWarnings(machines, survey.hosts.length),
    ...all.filter(isLeftoverRecord).map(describeLeftovers),
  ];
}

/** A backup or a migration pauses a VM briefly, and locks it meanwhile. The survey shows that pause for some seconds more. */
async function haltWarnings(
  api: ProxmoxApi,
  machines: readonly Machine[],
  { guests }: Survey,
): Promise<string[]> {
  const listed = machines.filter(({ vmid }) => isHalted(guests.find((guest) => guest.vmid === vmid)?.status));
  const warnings = await inBatches(listed, async (machine) => {
    const { vmid, host, identity } = machine;
    // A VM that cannot be read has left the host since the survey. Otherwise the next survey reports that.
    const status = await new OwnedVm(api, machine, identity).status().catch(() => undefined);
    const cause =
      status?.qmpstatus === 'io-error' ? ' after an I/O error, so check that its storage is not full' : '';
    return isHalted(status?.qmpstatus) && status?.lock === undefined
      ? [`VM ${vmid} on ${host} is paused${cause}; \`qm resume ${vmid}\` continues it`]
      : [];
  });
  return warnings.flat();
}

/** Warns about each control plane that has a majority of its members on one of several hosts. */
function quorumWarnings(machines: readonly Machine[], hostCount: number): string[] {
  const members = machines.filter(({ identity }) => identity.isControlPlane);
  const clusters = new Set(hostCount > 1 ? members.map(({ identity }) => identity.clusterId) : []);
  return [...clusters].flatMap((clusterId) => {
    const all = members.filter(({ identity }) => identity.clusterId === clusterId);
    const together = all
      .map(({ host }) => all.filter((other) => other.host === host))
      .find(({ length }) => length > 1 && length > all.length / 2);
    const ids = together?.map(({ vmid }) => vmid).join(', ');
    return together?.[0] === undefined
      ? []
      : `the host ${together[0].host} holds the etcd quorum of cluster ${clusterId} (VMs ${ids ?? ''}); spread them over three hosts`;
  });
}
