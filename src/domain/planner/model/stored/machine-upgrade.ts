/** What a machine stores about its image and its upgrades. */
import { z } from 'zod';
import { COMPONENTS, ComponentVersions } from '../../../kubernetes/components';
import { ComponentInstances } from '../../../machines/component-instances';
import { RestartedContainers } from '../../../machines/component-runs';
import { InstallerRun } from '../../../machines/installer-run';
import type { Stored } from '../../../shared/stored';

/** The latest attempt to upgrade a machine in maintenance mode to the image that its template asks for. */
export const ImageReplacement = z.object({
  schematicId: z.string(),
  at: z.date(),
  /** Why the machine refused the upgrade, or its installer failed. */
  failure: z.string().optional(),
});
export type ImageReplacement = Stored<typeof ImageReplacement>;

/** The decision to bring a Talos patch release to the only control-plane machine, or to renew it, by replacing it. */
export const UpgradeReplacement = z.object({
  /** `in-place`: no new machine could be had, so this one reboots into the release. */
  state: z.enum(['running', 'in-place']),
  target: z.string(),
  at: z.date(),
  /** The target is the release that the machine runs. */
  isRenewal: z.literal(true).optional(),
});
export type UpgradeReplacement = Stored<typeof UpgradeReplacement>;

const SentReboot = z.object({
  kind: z.enum(['upgrade', 'config', 'renewal']),
  target: z.string(),
  /** The release that the upgrade leaves in the other boot slot. Releases up to 0.8.0 did not record it. */
  from: z.string().optional(),
  sentAt: z.date(),
  schematicId: z.string().optional(),
  /** The machine's boot ID before the upgrade. A different boot ID means that it has rebooted. */
  bootId: z.string(),
  failure: z.enum(['RolledBack', 'UpgradeTimedOut']).optional(),
});

/** A Talos upgrade or another reboot in progress. Recorded before the call, and removed when the machine is back. */
export const SentUpgrade = SentReboot.extend({
  /** The failed upgrade whose record another reboot has taken over. It gets it back afterwards. */
  failedUpgrade: SentReboot.optional(),
});
export type SentUpgrade = Stored<typeof SentUpgrade>;

/** A machine's latest call of Talos's Rollback. It is recorded before the call. */
export const TalosRollback = z.object({
  /** The image that the machine leaves, or must not start. */
  version: z.string(),
  schematicId: z.string().optional(),
  /** The release in the other boot slot. */
  to: z.string(),
  /** The boot in which it was sent. */
  bootId: z.string(),
  sentAt: z.date(),
  /** How many calls this attempt at the release has had, each in another boot. */
  calls: z.number(),
  /** Absent if it is unknown whether the call arrived. */
  answer: z.enum(['accepted', 'refused']).optional(),
  /** When a plain reboot followed, because the machine stayed up. */
  rebootedAt: z.date().optional(),
  /** `started`: the machine came back with the image that it was to leave. */
  outcome: z.enum(['returned', 'started', 'failed']).optional(),
  endedAt: z.date().optional(),
});
export type TalosRollback = Stored<typeof TalosRollback>;

export const ComponentFailure = z.enum(['ComponentTimedOut', 'ComponentRefused']);
export type ComponentFailure = Stored<typeof ComponentFailure>;

/** An upgrade of Kubernetes components that was sent to a machine in one config. */
export const SentComponent = z.object({
  component: z.enum(COMPONENTS),
  /** The other components that the same config upgrades. */
  others: z.array(z.enum(COMPONENTS)).optional(),
  /** What ran before the upgrade. Absent if an earlier release sent it. */
  baseline: ComponentInstances.optional(),
  target: z.string(),
  sentAt: z.date(),
  /** Identifies the kubelet process from before the upgrade, by when it became healthy. Absent if it is not restarted. */
  replaces: z.string().optional(),
  failure: ComponentFailure.optional(),
});
export type SentComponent = Stored<typeof SentComponent>;

export const PulledImages = z.object({
  version: z.string(),
  at: z.date(),
  failure: z.string().optional(),
  /** APIs that the target Kubernetes version removes but clients still use, and when that was first seen. */
  dropped: z.object({ names: z.array(z.string()), since: z.date() }).optional(),
});
export type PulledImages = Stored<typeof PulledImages>;

/** By component: how often Quorate has freed its lease for this machine, and the process that it restarted last. */
export const LeaseMoves = z.record(
  z.string(),
  z.object({ count: z.number(), process: z.string(), at: z.date() }),
);
export type LeaseMoves = Stored<typeof LeaseMoves>;

/** A machine's configured Kubernetes versions and upgrade progress. */
export const MachineKubernetes = z.object({
  versions: ComponentVersions,
  /** The latest pull of Kubernetes images for an upgrade. Images are pulled before any component restarts. */
  images: PulledImages.optional(),
  /** The Kubernetes component being upgraded. Recorded before its config is sent, and removed once it is ready. */
  sent: SentComponent.optional(),
  /** When the kubelet was last restarted to register its Node again. Recorded before the restart. */
  kubeletRestartedAt: z.date().optional(),
  leaseMoves: LeaseMoves.optional(),
  restarted: RestartedContainers.optional(),
});
export type MachineKubernetes = Stored<typeof MachineKubernetes>;

export const MACHINE_UPGRADE_COLUMNS = {
  imageReplacement: ImageReplacement,
  upgrade: SentUpgrade,
  upgradeReplacement: UpgradeReplacement,
  talosRollback: TalosRollback,
  /** It may be from an earlier boot; see `pendingRun`. */
  installerRun: InstallerRun,
};
