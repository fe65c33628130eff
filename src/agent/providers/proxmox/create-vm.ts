/**
 * Creates a machine's VM. Each VM ID stands for one address, and Proxmox gives an ID to only one caller, so agents that
 * share a range never assign an address twice.
 */
import { ProviderError, type WorkRequest } from '../../sdk/infra-provider';
import { chooseHost } from './choose-host';
import { readTrustedAddresses } from './isolation';
import { OwnedVm } from './owned-vm';
import { ProxmoxError, type ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { addressOf, newVmConfig } from './vm-config';
import type { Survey, VmFinder } from './vm-finder';

const ATTEMPTS = 10;

export async function createVm(
  api: ProxmoxApi,
  finder: VmFinder,
  request: WorkRequest,
  options: SiteOptions,
): Promise<void> {
  const refused = new Set<number>();
  const copiesIn = (survey: Survey): ReturnType<VmFinder['machinesOf']> =>
    finder.machinesOf(survey).filter(({ identity }) => identity.uuid === request.id);
  while (refused.size < ATTEMPTS) {
    const survey = await finder.settledSurvey(api);
    if (copiesIn(survey).length > 0) {
      return;
    }
    const host = await chooseHost(api, survey, request, options);
    const { vmid, address } = await chooseId(api, survey, refused, options);
    try {
      await api.change('POST', `/nodes/${host}/qemu`, { vmid, ...newVmConfig(request, address, options) });
    } catch (error) {
      if (!(
        error instanceof ProxmoxError &&
        error.status === 500 &&
        error.message.includes('already exists')
      )) {
        throw error;
      }
      refused.add(vmid);
      continue;
    }
    // A delayed call of the previous lease holder may have created a VM too. This one has never run.
    const copies = copiesIn(await finder.settledSurvey(api));
    const own = copies.find((copy) => copy.vmid === vmid);
    if (own !== undefined && copies.length > 1) {
      await new OwnedVm(api, own, own.identity).destroy();
    }
    return;
  }
  throw new ProviderError('DEPENDENCY', `other VMs took the chosen ID ${ATTEMPTS} times in a row`);
}

async function chooseId(
  api: ProxmoxApi,
  survey: Survey,
  refused: ReadonlySet<number>,
  { range, firstVmId, pool }: SiteOptions,
): Promise<{ vmid: number; address: string }> {
  const ids = new Set([...refused, ...survey.guests.map(({ vmid }) => vmid)]);
  const addresses = new Set([
    ...(await readTrustedAddresses(api, survey, pool)),
    ...survey.vms.map(({ config }) => addressOf(config)),
  ]);
  const free = range.addresses
    .map((address, n) => ({ address, vmid: firstVmId + n }))
    .find(({ vmid, address }) => !ids.has(vmid) && !addresses.has(address));
  if (free === undefined) {
    const message = `all ${range.addresses.length} addresses or their VM IDs are in use; extend PROXMOX_ADDRESSES at its end`;
    throw new ProviderError('CAPACITY_DEPLETED', message);
  }
  return free;
}
