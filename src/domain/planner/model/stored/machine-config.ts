/** What a machine stores about its config. */
import { z } from 'zod';
import { ConfigChange, VerifiedChange } from '../../../machines/config-change';
import type { Stored } from '../../../shared/stored';

/** Why the latest config failed on a machine. */
export const ConfigRejection = z.object({
  /** A hash of the rejected config's inputs, which shows whether the desired config has changed since. */
  hash: z.string(),
  message: z.string(),
  at: z.date(),
  /** The machine's new config is valid, but waits for a scheduled reboot. */
  needsReboot: z.literal(true).optional(),
  /**
   * Talos rejected the config at the first attempt since it changed or a retry was requested. Earlier releases did not
   * record this, so upgrading Quorate lifts no halt.
   */
  rejectedAtOnce: z.literal(true).optional(),
  /** The machine became unhealthy with the new config, and was rolled back to its previous one. */
  rolledBack: z.literal(true).optional(),
  /** The only evidence against the config was that it was not verified in time. */
  timedOut: z.literal(true).optional(),
  /** At the rollback, kills of a konnectivity server were cutting off a webhook on leases, which crashes controllers. */
  duringKills: z.literal(true).optional(),
  /** After the rollback, the machine stayed unhealthy with its previous config too. */
  curedNothing: z.literal(true).optional(),
  /** In the record of a set that reverted: it did so only for new and restored machines. */
  onlyNewMachines: z.literal(true).optional(),
  /** In such a record: the ID of the machine whose halt protects the running ones. */
  haltedOn: z.string().optional(),
  /** In such a record: an earlier Talos than this wanted one rejected the patches, so another release tries them again. */
  wantedTalos: z.string().optional(),
  /** How often this config has been rolled back on the machine. */
  rollbacks: z.number().optional(),
  /** How often installing Talos with this config failed, leaving the machine in maintenance mode. */
  failedInstalls: z.number().optional(),
});
export type ConfigRejection = Stored<typeof ConfigRejection>;

/** The machine sets that reverted to their last good patches, by set ID. `hash` identifies the patches that failed. */
export const RevertedSets = z.record(z.string(), ConfigRejection);

export const MACHINE_CONFIG_COLUMNS = {
  /** A hash of the inputs of the config that the machine last accepted. */
  configHash: z.string(),
  /** When it accepted that config. To learn whether it has accepted one, use `installation`. */
  configAppliedAt: z.date(),
  /** The Talos release for which that config was rendered. Releases up to 0.8.0 did not record it. */
  configTalos: z.string(),
  configRejection: ConfigRejection,
  configChange: ConfigChange,
  verifiedChange: VerifiedChange,
};
