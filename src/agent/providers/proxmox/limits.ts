/** The settings that keep workers from starving control planes. Proxmox changes each of them while the VM runs. */
import { ProviderError } from '../../sdk/infra-provider';
import { hasCloudInit, hasTalosImage } from './first-boot';
import { OwnedVm } from './owned-vm';
import { inBatches, type Parameters, type ProxmoxApi } from './proxmox-api';
import type { WorkerLimits } from './proxmox-options';
import { identityOf, propertyOf, type VmConfig } from './vm-config';
import type { Machine } from './vm-finder';
import { ownVolumesOf } from './volumes';

/** Ten times the default of other guests. It matters only while the host's processors are busy. */
const CONTROL_PLANE_CPU_WEIGHT = 1_000;

type Properties = Readonly<Record<string, number>>;

/** Proxmox refuses a limit on the total beside those for reads and writes. */
const forEachDirection = (key: string, limit: number | undefined): Properties =>
  limit === undefined ? {} : { [key]: 0, [`${key}_rd`]: limit, [`${key}_wr`]: limit };

/** Returns the list with these properties, of which 0 removes one. Returns undefined if that changes nothing. */
function withProperties(list: string | undefined, wanted: Properties): string | undefined {
  const entries = Object.entries(wanted);
  if (list === undefined || entries.every(([key, value]) => Number(propertyOf(list, key) ?? 0) === value)) {
    return undefined;
  }
  const others = list.split(',').filter((entry) => entries.every(([key]) => !entry.startsWith(`${key}=`)));
  return [
    ...others,
    ...entries.filter(([, value]) => value > 0).map(([key, value]) => `${key}=${value}`),
  ].join(',');
}

/** The options that must change in a machine's config. A CPU weight that an operator has set stays. */
export function limitChanges(
  config: VmConfig,
  { diskRate, diskIops, networkRate }: WorkerLimits,
): Parameters {
  if (identityOf(config)?.isControlPlane === true) {
    return config.cpuunits === undefined ? { cpuunits: CONTROL_PLANE_CPU_WEIGHT } : {};
  }
  const ofDisks = { ...forEachDirection('mbps', diskRate), ...forEachDirection('iops', diskIops) };
  const changes = {
    scsi0: withProperties(config.scsi0, ofDisks),
    virtio0: ownVolumesOf(config).some(({ key }) => key === 'virtio0')
      ? withProperties(config.virtio0, ofDisks)
      : undefined,
    net0: withProperties(config.net0, networkRate === undefined ? {} : { rate: networkRate }),
  };
  return Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined));
}

const isEmpty = (changes: Parameters): boolean => Object.keys(changes).length === 0;

/** Gives existing machines the current limits, and returns the first problem. It skips those that are being changed. */
export async function applyLimits(
  api: ProxmoxApi,
  machines: readonly Machine[],
  limits: WorkerLimits,
): Promise<string[]> {
  const outdated = machines
    .filter(({ isInPool, config }) => isInPool && config.lock === undefined)
    .filter(({ config }) => hasCloudInit(config) && !hasTalosImage(config))
    .filter(({ config }) => !isEmpty(limitChanges(config, limits)));
  const problems = await inBatches(outdated, async (machine) => {
    try {
      return await applyTo(new OwnedVm(api, machine, machine.identity), limits);
    } catch (error) {
      if (!(error instanceof ProviderError)) {
        throw error;
      }
      return [`cannot set the limits of VM ${machine.vmid}: ${error.message}`];
    }
  });
  return problems.flat().slice(0, 1);
}

async function applyTo(vm: OwnedVm, limits: WorkerLimits): Promise<string[]> {
  const next = await vm.nextConfig();
  const changes = limitChanges(next, limits);
  if (!isEmpty(changes)) {
    // A drive's value names its volume, so the digest keeps this from undoing a move to another storage.
    await vm.configure({ ...changes, digest: next.digest });
  }
  return isEmpty(limitChanges(await vm.config(), limits))
    ? []
    : [`the limits of ${vm.label} wait for its next start; see \`qm pending ${vm.place.vmid}\` there`];
}
