import type { MachineShape } from '../../domain/sizes/size-tiers';

/** Whether a machine request asks for a data disk. */
export const hasDataDisk = (request: { readonly spec: unknown } | undefined): boolean =>
  (request?.spec as { shape?: MachineShape } | undefined)?.shape?.dataDiskBytes !== undefined;
