/** Names a machine's waiting services and failed volumes, with as much of Talos's words as the reader may see. */
import { isExtensionService, isUserVolume } from '../../../machines/boot-waits';
import type { TalosReport } from '../../../machines/machine-facts';
import { firstFew } from '../../../shared/first-few';
import type { ClusterSnapshot, MachineView } from '../../model/cluster-snapshot';
import { isManaged, isRunByPlatform } from '../supply/is-run-by-platform';

type Reader = 'tenant' | 'operator';

interface Subject {
  readonly noun: 'service' | 'volume';
  readonly verb: string;
  /** Whether an image or a patch added it. */
  readonly isAdded: (id: string) => boolean;
}

const SERVICE: Subject = { noun: 'service', verb: 'has not started', isAdded: isExtensionService };
const VOLUME: Subject = { noun: 'volume', verb: 'has failed', isAdded: isUserVolume };

/**
 * On the platform's machines, the errors of Talos's own services and volumes can name its registries and devices. What is
 * added to a managed control plane is the platform's too, so even its name is left out.
 */
function describe(
  snapshot: ClusterSnapshot,
  machine: MachineView,
  { noun, verb, isAdded }: Subject,
  reports: readonly TalosReport[],
  reader: Reader,
): string | undefined {
  const lines = reports.map(({ id, message }) => {
    if (reader === 'tenant' && isManaged(snapshot, machine) && isAdded(id)) {
      return `a ${noun} ${verb}`;
    }
    const isHidden = reader === 'tenant' && isRunByPlatform(snapshot, machine) && !isAdded(id);
    return `the ${noun} ${id} ${verb}${isHidden ? '' : ` (${message})`}`;
  });
  return lines.length === 0 ? undefined : firstFew([...new Set(lines)]);
}

export const describeServices = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
  reader: Reader = 'tenant',
): string | undefined => describe(snapshot, machine, SERVICE, machine.facts?.waitingServices ?? [], reader);

export const describeVolumes = (
  snapshot: ClusterSnapshot,
  machine: MachineView,
  reader: Reader = 'tenant',
): string | undefined => describe(snapshot, machine, VOLUME, machine.facts?.failedVolumes ?? [], reader);

/** Continues a message about a machine that is booting. A failed volume comes first, because services wait for it. */
export function withWaits(
  message: string,
  snapshot: ClusterSnapshot,
  machine: MachineView,
  reader: Reader = 'tenant',
): string {
  const waits =
    machine.facts?.stage === 'booting'
      ? [describeVolumes(snapshot, machine, reader), describeServices(snapshot, machine, reader)]
      : [];
  return [message, ...waits].filter((part) => part !== undefined).join('; ');
}

/** A Node is not Ready without a CNI, so a script that waits for the cluster before it installs one would never end. */
export const adviseOnCni = ({ machines }: ClusterSnapshot, { facts }: MachineView): string =>
  facts?.nodeReady === false && machines.some((m) => m.facts?.networkAddons?.hasFlannel === false)
    ? '; flannel is off, so install your CNI now, or list it under kubernetes.manifests'
    : '';
