/** The autoscaler removes a machine only if it was just seen to hold no claimed local volume. */
import { describeVolumes, holdsClaim, type MachineStorage } from '../../storage/local-volumes';
import type { MachineSetView } from '../model/cluster-snapshot';

/** Why the machine must stay; undefined if it holds no claimed volume. */
export function whyVolumesKeep(storage: readonly MachineStorage[], hostname: string): string | undefined {
  const { volumes } = storage.find((one) => one.hostname === hostname) ?? {};
  if (volumes === undefined) {
    return 'the Kubernetes API did not list its local volumes';
  }
  const claimed = volumes.filter(({ claim }) => claim !== undefined);
  return claimed.length === 0
    ? undefined
    : `it holds the claimed local ${claimed.length === 1 ? 'volume' : 'volumes'} ${describeVolumes(claimed)}`;
}

/** The pool's holders after those in `checked` were looked at again. One that no longer exists has no storage. */
export const remainingHolders = (
  { volumeHolders = [] }: MachineSetView,
  checked: readonly string[],
  storage: readonly MachineStorage[],
): string[] =>
  volumeHolders.filter(
    (hostname) =>
      !checked.includes(hostname) ||
      storage.some((one) => one.hostname === hostname && (one.volumes === undefined || holdsClaim(one))),
  );
