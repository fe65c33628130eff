import { totalDiskBytes } from '../../domain/sizes/size-tiers';
import type { MachineClassRow } from '../machines/machine.repository';

/**
 * The class of workers if the user names none: the smallest that the platform offers, or else the tenant's only one.
 * A class with a data disk comes last, because its workers leave by stricter rules.
 */
export function usualClass(classes: readonly MachineClassRow[]): string | undefined {
  const [smallest] = classes
    .filter(({ quota }) => quota !== undefined && quota.limit > 0)
    .sort(
      ({ shape: a }, { shape: b }) =>
        Number(a.dataDiskBytes !== undefined) - Number(b.dataDiskBytes !== undefined) ||
        a.memoryBytes - b.memoryBytes ||
        a.cpus - b.cpus ||
        totalDiskBytes(a) - totalDiskBytes(b),
    );
  return (smallest ?? (classes.length === 1 ? classes[0] : undefined))?.name;
}
