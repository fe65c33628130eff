/** Removes a machine's VM. Proxmox destroys a VM even if it cannot free its volumes, and only warns about them. */
import { ProviderError, type WorkRequest } from '../../sdk/infra-provider';
import { notStopped } from '../../sdk/require-stopped';
import { recordLeftovers } from './leftovers';
import type { OwnedVm } from './owned-vm';
import type { ProxmoxApi } from './proxmox-api';
import type { SiteOptions } from './proxmox-options';
import { readStorages } from './read-host';
import { keptVmConfig } from './vm-config';
import { volumesOf, type Volume } from './volumes';

/** Some releases log a failure to free a volume without counting it as a warning. */
const WARNING = /^WARN|could not remove|failed to get path/i;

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

/**
 * Destroys a stopped VM. A volume counts as freed if its storage was active before and afterwards, and the task did not
 * warn about it. The others are recorded as leftovers.
 * @throws if a storage is inactive. The VM then stays, as the record of its volumes.
 */
export async function destroyVm(api: ProxmoxApi, vm: OwnedVm, options: SiteOptions): Promise<void> {
  const volumes = volumesOf(await vm.config());
  const [blocked] = await onInactiveStorage(api, vm.place.host, volumes);
  if (blocked !== undefined) {
    const message = `${vm.label} is not destroyed while its storage ${blocked.storage} is inactive; see \`pvesm status\` there`;
    throw new ProviderError('DEPENDENCY', message);
  }
  const warnings = (await vm.destroy()).filter((line) => WARNING.test(line));
  const named = volumes.filter(({ id }) => warnings.some((line) => line.includes(id)));
  const warned = warnings.length > 0 && named.length === 0 ? volumes : named;
  const left = new Set([...warned, ...(await onInactiveStorage(api, vm.place.host, volumes))]);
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
