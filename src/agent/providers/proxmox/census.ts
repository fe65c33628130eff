/** The configs of all guests that the token can read, which say what room and addresses they have been given. */
import { inBatches, ProxmoxError, type ProxmoxApi } from './proxmox-api';
import type { VmConfig } from './vm-config';
import type { Survey } from './vm-finder';

export interface Census extends Survey {
  /** By the ID of the VM or container. Those of offline hosts are missing. */
  readonly configs: ReadonlyMap<number, VmConfig>;
}

export async function takeCensus(api: ProxmoxApi, survey: Survey): Promise<Census> {
  const configs = new Map(survey.vms.map(({ vmid, config }) => [vmid, config]));
  const online = new Set(survey.hosts.filter(({ isOnline }) => isOnline).map(({ name }) => name));
  const others = survey.guests.filter(({ vmid, node }) => online.has(node) && !configs.has(vmid));
  await inBatches(others, async ({ type, vmid, node }) => {
    try {
      configs.set(vmid, await api.get<VmConfig>(`/nodes/${node}/${type}/${vmid}/config`));
    } catch (error) {
      // A guest may have been deleted or migrated since it was listed.
      if (!(error instanceof ProxmoxError)) {
        throw error;
      }
    }
  });
  return { ...survey, configs };
}

/** The census as it would be without one guest. */
export const withoutGuest = (census: Census, id: number): Census => ({
  ...census,
  guests: census.guests.filter(({ vmid }) => vmid !== id),
  vms: census.vms.filter(({ vmid }) => vmid !== id),
  configs: new Map([...census.configs].filter(([vmid]) => vmid !== id)),
});
