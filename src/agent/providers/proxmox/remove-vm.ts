/** Removes a machine's VM. Proxmox destroys a VM even if it cannot free its volumes, and only warns about them. */
import { ProviderError, type WorkRequest } from '../../sdk/infra-provider';
import { notStopped } from '../../sdk/require-stopped';
import { recordLeftovers, turnIntoRecord } from './leftovers';
import type { OwnedVm } from './owned-vm';
import type { Parameters, ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { readStorages } from './read-host';
import { smbiosOf, type VmConfig, type VmIdentity } from './vm-config';
import {
  describeKeptDisk,
  isCloudInit,
  isOfAnotherVm,
  ownVolumesOf,
  volumesOf,
  type Volume,
} from './volumes';

/** These lines name their volume. Version 8 does not count them as warnings, and LVM warns of unrelated things. */
const NOT_FREED = /could not remove disk|failed to get path/i;

export async function removeVm(
  api: ProxmoxApi,
  vm: OwnedVm,
  { onlyIfStopped, keepDiskSeconds }: WorkRequest,
  options: SiteOptions,
): Promise<void> {
  if (onlyIfStopped !== true) {
    await vm.stop();
  }
  const state = await vm.powerState();
  if (state !== 'stopped' && onlyIfStopped === true) {
    throw notStopped(state);
  }
  if (keepDiskSeconds === undefined) {
    await destroyVm(api, vm, options);
    return;
  }
  const keptUntil = new Date(Date.now() + keepDiskSeconds * 1000).toISOString();
  await vm.configure(keptVmConfig(vm.identity, await vm.config(), keptUntil));
  // If the VM was started meanwhile, the change is only pending.
  const after = await vm.powerState();
  if (after !== 'stopped') {
    throw notStopped(after);
  }
}

/** Leaves a VM that has no network and cannot boot. Proxmox lists the detached disks as unused. */
function keptVmConfig(identity: VmIdentity, config: VmConfig, keptUntil: string): Parameters {
  const disks = ownVolumesOf(config).filter((volume) => !isCloudInit(volume));
  return {
    smbios1: smbiosOf({ ...identity, keptUntil }),
    description: `Quorate keeps this VM's unused disks ${disks.map(describeKeptDisk).join(' ')} until ${keptUntil}. To keep them longer, move the VM out of its pool.`,
    onboot: 0,
    delete: [...disks.map(({ key }) => key), 'net0'].join(','),
  };
}

/**
 * Destroys a stopped VM, unless someone else has attached a disk to it. A volume counts as freed if its storage was active
 * before and afterwards, and the task did not name it as a failure. The others are recorded as leftovers.
 * @throws if a storage is inactive. The VM then stays, as the record of its volumes.
 */
export async function destroyVm(api: ProxmoxApi, vm: OwnedVm, options: SiteOptions): Promise<void> {
  const { host, vmid } = vm.place;
  const config = await vm.config();
  const volumes = ownVolumesOf(config);
  const [blocked] = await onInactiveStorage(api, host, volumes);
  if (blocked !== undefined) {
    const message = `${vm.label} is not destroyed while its storage ${blocked.storage} is inactive; see \`pvesm status\` there`;
    throw new ProviderError('DEPENDENCY', message);
  }
  // Proxmox also destroys a disk that waits to be attached at the next start.
  const attached = [config, await vm.nextConfig()].flatMap(volumesOf);
  if (attached.some((one) => !isOfAnotherVm(one, vmid) && volumes.every(({ id }) => id !== one.id))) {
    await turnIntoRecord(api, vm, []);
    return;
  }
  const failures = (await vm.destroy()).filter((line) => NOT_FREED.test(line));
  const named = volumes.filter(({ id }) => failures.some((line) => line.includes(`'${id}'`)));
  const left = new Set([...named, ...(await onInactiveStorage(api, host, volumes))]);
  if (left.size > 0) {
    const ids = [...left].map(({ id }) => id);
    await recordLeftovers(api, vm.place, ids, options);
  }
}

/** The token does not see a storage that an operator has moved a disk to, so only the warnings speak for that one. */
async function onInactiveStorage(
  api: ProxmoxApi,
  host: string,
  volumes: readonly Volume[],
): Promise<Volume[]> {
  const inactive = (await readStorages(api, host)).filter(({ active }) => active !== 1);
  return volumes.filter((volume) => inactive.some(({ storage }) => storage === volume.storage));
}
