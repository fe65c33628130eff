/** Boots a new VM from the Talos image and its join ISO, and ejects both once the machine has joined. */
import { ProviderError, type LeasedWork } from '../../sdk/infra-provider';
import { requireJoin } from '../../sdk/require-join';
import type { IsoStorage } from './iso-storage';
import type { OwnedVm } from './owned-vm';
import type { ProxmoxApi } from './proxmox-api';
import { EMPTY_DRIVE, type VmConfig } from './vm-config';
import { attachCloudInit } from './volumes';

const BOOT_LIMIT_MS = 10 * 60_000;
/** Proxmox applies firewall changes every ten seconds. */
const FIREWALL_DELAY_MS = 15_000;
/** After this long, Talos has read both ISOs. */
const BOOTED_SECONDS = 180;

export interface BootOptions {
  readonly storage: string;
  readonly bootLimitMs?: number;
  readonly firewallDelayMs?: number;
}

export const hasJoined = ({ ide2 }: VmConfig): boolean => /vm-\d+-cloudinit/.test(ide2 ?? '');

export async function bootAndJoin(
  api: ProxmoxApi,
  vm: OwnedVm,
  isos: IsoStorage,
  work: LeasedWork,
  { storage, bootLimitMs = BOOT_LIMIT_MS, firewallDelayMs = FIREWALL_DELAY_MS }: BootOptions,
): Promise<void> {
  const { request } = work;
  const { host } = vm.place;
  const config = await vm.config();
  if (config.ide2?.includes(request.id) !== true || (await vm.powerState()) !== 'running') {
    await vm.stop();
    const talos = await isos.fetchTalos(api, host, request);
    await api.pause(firewallDelayMs);
    const join = await isos.uploadJoin(api, host, request, config, requireJoin(request));
    await vm.configure({ ide0: `${talos},media=cdrom`, ide2: `${join},media=cdrom` });
  }
  // The server also remembers a join from an earlier boot, which says nothing about this one.
  const isRejoin = (await work.joinedMachineId()) !== undefined;
  await vm.start();
  const isUp = await api.until(bootLimitMs, async () => {
    const hasCalled = (await work.joinedMachineId()) !== undefined;
    return hasCalled && (!isRejoin || ((await vm.status()).uptime ?? 0) >= BOOTED_SECONDS);
  });
  if (!isUp) {
    await vm.stop();
    await vm.configure({ ide2: EMPTY_DRIVE });
    await isos.removeJoin(api, host, request.id);
    const message = `${vm.label} did not join in time; check that its address and gateway can reach the server's LINK_URL`;
    throw new ProviderError('DEPENDENCY', message);
  }
  // Proxmox's own cloud-init image gives later boots the same address. It has no secret, and migrates with the VM.
  await attachCloudInit(vm, storage, { ide0: EMPTY_DRIVE });
}
