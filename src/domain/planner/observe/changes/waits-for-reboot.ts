import type { MachineView } from '../../model/cluster-snapshot';

/** Whether the machine's desired config takes effect only with a reboot. */
export const waitsForReboot = ({ configRejection, configHash, desiredConfigHash }: MachineView): boolean =>
  configRejection?.needsReboot === true &&
  configRejection.hash === desiredConfigHash &&
  configHash !== desiredConfigHash;
