import type { ConditionReason } from './condition-names';

/** The condition reasons that halt a change until someone acts, with the error code of the operation that each fails. */
export const HALT_CODES: Readonly<Partial<Record<ConditionReason, string>>> = {
  ProvisioningFailed: 'PROVISIONING_FAILED',
  ResizeHalted: 'RESIZE_HALTED',
  RolledBack: 'ROLLED_BACK',
  UpgradeTimedOut: 'UPGRADE_TIMED_OUT',
  VersionAhead: 'VERSION_AHEAD',
  ComponentTimedOut: 'COMPONENT_TIMED_OUT',
  ComponentRefused: 'COMPONENT_REFUSED',
  Aborted: 'UPGRADE_ABORTED',
  Withdrawn: 'TALOS_WITHDRAWN',
  ManifestRefused: 'MANIFEST_REFUSED',
  ConfigRejected: 'CONFIG_REJECTED',
  ConfigRolledBack: 'CONFIG_REJECTED',
};
