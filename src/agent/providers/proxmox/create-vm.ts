/**
 * Creates a machine's VM. Each VM ID stands for one address, and Proxmox gives an ID to only one caller, so agents that
 * share a range never assign an address twice.
 */
import { ProviderError, type WorkRequest } from '../../sdk/infra-provider';
import { chooseHost } from './choose-host';
import { readTrustedAddresses } from './isolation/protect';
import { isLeftoverRecord, recordLeftovers } from './leftovers';
import { OwnedVm } from './owned-vm';
import { isIdTaken, type ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { readRelease } from './read-host';
import { destroyVm } from './remove-vm';
import { addressOf, newVmConfig } from './vm-config';
import type { Machine, Survey, VmFinder } from './vm-finder';
import { disksBefore, volumesOf } from './volumes';

const ATTEMPTS = 10;

interface Slot {
  readonly vmid: number;
  readonly address: string;
  /** The record of leftover volumes that holds this ID. */
  readonly record?: Machine | undefined;
}

export async function createVm(
  api: ProxmoxApi,
  finder: VmFinder,
  request: WorkRequest,
  options: SiteOptions,
): Promise<void> {
  const tried = new Set<number>();
  let refusals = 0;
  const copiesIn = (survey: Survey): Machine[] =>
    finder.machinesOf(survey).filter(({ identity }) => identity.uuid === request.id);
  while (refusals < ATTEMPTS) {
    const survey = await finder.settledSurvey(api);
    if (copiesIn(survey).length > 0) {
      return;
    }
    const host = await chooseHost(api, survey, request, options);
    const [slot, next] = (await freeSlots(api, survey, options)).filter(({ vmid }) => !tried.has(vmid));
    if (slot === undefined) {
      const message = `all ${options.range.addresses.length} addresses or their VM IDs are in use; extend PROXMOX_ADDRESSES at its end`;
      throw new ProviderError('CAPACITY_DEPLETED', message);
    }
    tried.add(slot.vmid);
    if (!(await createAt(api, host, slot, request, options))) {
      refusals += 1;
      continue;
    }
    const copies = copiesIn(await finder.settledSurvey(api));
    const own = copies.find(({ vmid }) => vmid === slot.vmid);
    if (own === undefined) {
      return;
    }
    const leftovers = disksBefore(own.config);
    const skipsId = leftovers.length > 0 && next !== undefined && next.record === undefined;
    // A delayed call of the previous lease holder may have created a VM too. This one has never run.
    if (copies.length === 1 && !skipsId) {
      return;
    }
    await destroyVm(api, new OwnedVm(api, own, own.identity), options);
    if (leftovers.length > 0) {
      await recordLeftovers(api, own, leftovers, options);
    }
  }
  throw new ProviderError('DEPENDENCY', `other VMs took the chosen ID ${ATTEMPTS} times in a row`);
}

/** Returns false if another VM took the ID first. */
async function createAt(
  api: ProxmoxApi,
  host: string,
  { vmid, address, record }: Slot,
  request: WorkRequest,
  options: SiteOptions,
): Promise<boolean> {
  if (record !== undefined) {
    await new OwnedVm(api, record, record.identity).destroy();
  }
  const config = newVmConfig(request, address, await readRelease(api, host), options);
  try {
    await api.change('POST', `/nodes/${host}/qemu`, { vmid, ...config });
    return true;
  } catch (error) {
    if (isIdTaken(error)) {
      return false;
    }
    throw error;
  }
}

/** The IDs with leftover volumes come last. They are used when no other is free, and their volumes stay untouched. */
export async function freeSlots(
  api: ProxmoxApi,
  survey: Survey,
  { range, firstVmId, pool }: SiteOptions,
): Promise<Slot[]> {
  const ids = new Set(survey.guests.map(({ vmid }) => vmid));
  const addresses = new Set([
    ...(await readTrustedAddresses(api, survey, pool)),
    ...survey.vms.map(({ config }) => addressOf(config)),
  ]);
  // A record to which an operator has attached a volume would delete it.
  const records = survey.vms
    .filter((vm): vm is Machine => vm.identity !== undefined && vm.isInPool)
    .filter((vm) => isLeftoverRecord(vm) && volumesOf(vm.config).length === 0);
  const slots = range.addresses
    .map((address, n) => ({ address, vmid: firstVmId + n }))
    .filter(({ address }) => !addresses.has(address))
    .map((slot) => ({ ...slot, record: records.find(({ vmid }) => vmid === slot.vmid) }));
  return [
    ...slots.filter(({ vmid }) => !ids.has(vmid)),
    ...slots.filter(({ record }) => record !== undefined),
  ];
}
