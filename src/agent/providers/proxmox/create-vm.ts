/** Creates a machine's VM, although other agents may want the same ID, address or room at that moment. */
import { ProviderError, type WorkRequest } from '../../sdk/infra-provider';
import { takeCensus, withoutGuest } from './census';
import { chooseHost, isOverbooked } from './choose-host';
import { mayHaveBooted } from './first-boot';
import { freeSlots, type Slot } from './free-slots';
import { turnIntoRecord } from './leftovers';
import { limitChanges } from './limits';
import { OwnedVm } from './owned-vm';
import { isIdBusy, isIdTaken, type ProxmoxApi } from './proxmox-api';
import type { PlacementOptions } from './proxmox-options';
import { readRelease } from './read-host';
import { destroyVm } from './remove-vm';
import { guestAddressesOf } from './used-addresses';
import { addressOf, identityOf, newVmConfig, type VmConfig } from './vm-config';
import type { Machine, Survey, VmFinder } from './vm-finder';
import { disksBefore } from './volumes';
import { readZeroingIds } from './zeroing';

const ATTEMPTS = 10;
/** How often a VM looks whether its rival has given way. */
const RIVAL_POLLS = 15;

/** @param assigned the service addresses that Quorate has assigned. */
export async function createVm(
  api: ProxmoxApi,
  finder: VmFinder,
  request: WorkRequest,
  assigned: readonly string[],
  options: PlacementOptions,
): Promise<void> {
  const tried = new Set<number>();
  let refusals = 0;
  const copiesIn = (survey: Survey): Machine[] =>
    finder.machinesOf(survey).filter(({ identity }) => identity.uuid === request.id);
  while (refusals < ATTEMPTS) {
    const census = await takeCensus(api, await finder.settledSurvey(api));
    if (copiesIn(census).length > 0) {
      return;
    }
    const host = await chooseHost(api, census, request, options);
    const slots = await freeSlots(api, census, assigned, options);
    const zeroing = await readZeroingIds(api, census.hosts);
    const [slot, next] = slots.filter(({ vmid }) => !tried.has(vmid) && !zeroing.has(vmid));
    if (slot === undefined) {
      throw noFreeSlot(
        options,
        slots.some(({ vmid }) => zeroing.has(vmid)),
      );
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
    const skipsId = disksBefore(own.config).length > 0 && next !== undefined && next.record === undefined;
    // A delayed call of the previous lease holder may have created a VM too. This one has never run.
    if (copies.length === 1 && !skipsId) {
      if (await keepsItsPlace(api, finder, own, request, options)) {
        return;
      }
      refusals += 1;
    }
    await discard(api, own, options);
  }
  throw new ProviderError('DEPENDENCY', `other VMs took the chosen ID or room ${ATTEMPTS} times in a row`);
}

function noFreeSlot({ range }: PlacementOptions, isZeroing: boolean): ProviderError {
  const wait = isZeroing ? 'wait until Proxmox has zeroed the disks of deleted machines, or ' : '';
  const message = `all ${range.addresses.length} addresses or their VM IDs are in use; ${wait}extend PROXMOX_ADDRESSES at its end`;
  return new ProviderError('CAPACITY_DEPLETED', message);
}

/** Returns false if another VM took the ID first, or a task still holds it. */
async function createAt(
  api: ProxmoxApi,
  host: string,
  { vmid, address, record }: Slot,
  request: WorkRequest,
  options: PlacementOptions,
): Promise<boolean> {
  if (record !== undefined) {
    await new OwnedVm(api, record, record.identity).destroy();
  }
  const config = newVmConfig(request, address, await readRelease(api, host), options);
  const limits = limitChanges({ ...config, digest: '' }, options.workerLimits);
  try {
    await api.change('POST', `/nodes/${host}/qemu`, { vmid, ...config, ...limits });
    return true;
  } catch (error) {
    if (isIdTaken(error) || isIdBusy(error)) {
      return false;
    }
    throw error;
  }
}

/**
 * An agent with other IDs may have found the same room or address free. Each looks again once its VM exists, so at least
 * one sees the other's. If both do, the VM with the higher ID gives way, and the other waits for that.
 */
async function keepsItsPlace(
  api: ProxmoxApi,
  finder: VmFinder,
  { vmid, host, config }: Machine,
  request: WorkRequest,
  options: PlacementOptions,
): Promise<boolean> {
  for (let poll = 1; ; poll += 1) {
    const others = withoutGuest(await takeCensus(api, await finder.survey(api)), vmid);
    const sharesAddress = guestAddressesOf(others).some(({ address }) => address === addressOf(config));
    if (!sharesAddress && !(await isOverbooked(api, host, others, request, options))) {
      return true;
    }
    const hasRival = [...others.configs].some(([id, other]) => id > vmid && isNewMachine(other));
    if (!hasRival || poll === RIVAL_POLLS) {
      return false;
    }
    await api.pause();
  }
}

function isNewMachine(config: VmConfig): boolean {
  const identity = identityOf(config);
  return identity !== undefined && identity.keptUntil === undefined && !mayHaveBooted(config);
}

/** Removes a VM that has never run. If it found the disks of an earlier VM with its ID, it stays as their record. */
function discard(api: ProxmoxApi, own: Machine, options: PlacementOptions): Promise<void> {
  const vm = new OwnedVm(api, own, own.identity);
  const leftovers = disksBefore(own.config);
  return leftovers.length > 0 ? turnIntoRecord(api, vm, leftovers) : destroyVm(api, vm, options);
}
