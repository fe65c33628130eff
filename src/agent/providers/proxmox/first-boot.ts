/** Boots a new VM from the Talos image and its join ISO, and ejects both once the machine has booted from its disk. */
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

export const hasTalosImage = ({ ide0 }: VmConfig): boolean => ide0?.includes('.iso') === true;

/** Proxmox's cloud-init image has taken the place of the join ISO. */
export const hasCloudInit = ({ ide2 }: VmConfig): boolean => /vm-\d+-cloudinit/.test(ide2 ?? '');

/** A VM is created with empty drives, and loses its Talos image only in the change that adds the cloud-init image. */
export const mayHaveBooted = (config: VmConfig): boolean => hasTalosImage(config) || hasCloudInit(config);

/** Proxmox's own cloud-init image gives later boots the same address. It has no secret, and migrates with the VM. */
export async function ejectInstallMedia(vm: OwnedVm, storage: string): Promise<void> {
  const config = await vm.config();
  if (!hasCloudInit(config)) {
    await attachCloudInit(vm, storage, { ide0: EMPTY_DRIVE });
  } else if (hasTalosImage(config)) {
    await vm.configure({ ide0: EMPTY_DRIVE });
  }
}

export async function bootAndJoin(
  api: ProxmoxApi,
  vm: OwnedVm,
  isos: IsoStorage,
  work: LeasedWork,
  { bootLimitMs = BOOT_LIMIT_MS, firewallDelayMs = FIREWALL_DELAY_MS }: BootOptions,
): Promise<void> {
  const { request } = work;
  const { host } = vm.place;
  const config = await vm.config();
  const hasSecret = request.rejoin !== true && config.ide2?.includes(request.id) === true;
  if (!hasSecret || (await vm.powerState()) !== 'running') {
    await vm.stop();
    const talos = await isos.fetchTalos(api, host, request);
    await api.pause(firewallDelayMs);
    const join = await isos.uploadJoin(api, host, request, config, requireJoin(request));
    await vm.configure({ ide0: `${talos},media=cdrom`, ide2: `${join},media=cdrom` });
  }
  // The server also remembers a join from an earlier boot, which says nothing about this one.
  const hadJoined = (await work.joinedMachineId()) !== undefined;
  await vm.start();
  const isUp = await api.until(bootLimitMs, async () => {
    const hasCalled = (await work.joinedMachineId()) !== undefined;
    return hasCalled && (!hadJoined || ((await vm.status()).uptime ?? 0) >= BOOTED_SECONDS);
  });
  if (!isUp) {
    await vm.stop();
    await vm.configure({ ide2: EMPTY_DRIVE });
    await isos.removeJoin(api, host, request.id);
    const advice =
      request.rejoin === true
        ? 'see its console: the Talos image refuses to boot once an installer has partitioned the disk'
        : "check that its address and gateway can reach the server's LINK_URL";
    const message = `${vm.label} did not join in time; ${advice}`;
    throw new ProviderError('DEPENDENCY', message);
  }
}
