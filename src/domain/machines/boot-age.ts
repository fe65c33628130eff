/**
 * Tracks how long a control-plane machine has run since its boot. Talos has two timers that only a boot resets together.
 * It restarts all control-plane components every 182.5 days. After 365 days the kubelet's serving certificate expires,
 * and Talos can no longer read the pods' statuses.
 */
import { z } from 'zod';
import type { Stored } from '../shared/stored';
import { DAY_MS, HOUR_MS, SECOND_MS } from '../shared/units';
import type { MachineFacts } from './machine-facts';

export const TALOS_RESTART_MS = 182.5 * DAY_MS;

/** From this age on, a machine's renewal is announced. */
export const OLD_AGE_MS = 156 * DAY_MS;

/** The shortest time between that announcement and a renewal that nobody has asked for. */
export const RENEWAL_NOTICE_MS = DAY_MS;

/** A larger difference between two readings of the boot time means that Quorate's clock was set. */
const BOOT_TIME_TOLERANCE_MS = HOUR_MS;

export const BootAge = z.object({
  /** By Quorate's clock. It comes from the uptime, so the machine's clock does not matter. */
  bootedAt: z.date().optional(),
  /** When a probe first found this boot old enough to announce its renewal. */
  oldSince: z.date().optional(),
  hasStaleStatuses: z.literal(true).optional(),
});
export type BootAge = Stored<typeof BootAge>;

export type KnownBoot = BootAge & { readonly bootId?: string };

/** What is known about the boot that the probe has found. */
export function ageOfBoot(known: KnownBoot, { contact, bootId = known.bootId }: MachineFacts): BootAge {
  return contact === 'maintenance' || bootId !== known.bootId ? {} : known;
}

export function trackBootAge(known: KnownBoot, facts: MachineFacts, at: Date): BootAge {
  const earlier = ageOfBoot(known, facts);
  const bootedAt = readBootTime(earlier, facts, at);
  const isOld = (facts.uptimeSeconds ?? 0) * SECOND_MS >= OLD_AGE_MS;
  const oldSince = earlier.oldSince ?? (isOld ? at : undefined);
  return {
    ...(bootedAt && { bootedAt }),
    ...(oldSince && { oldSince }),
    ...((facts.podStatusesStale ?? earlier.hasStaleStatuses) && { hasStaleStatuses: true }),
  };
}

function readBootTime({ bootedAt }: BootAge, { uptimeSeconds }: MachineFacts, at: Date): Date | undefined {
  if (uptimeSeconds === undefined) {
    return bootedAt;
  }
  const readMs = at.getTime() - uptimeSeconds * SECOND_MS;
  const isSame = bootedAt !== undefined && Math.abs(readMs - bootedAt.getTime()) < BOOT_TIME_TOLERANCE_MS;
  return isSame ? bootedAt : new Date(readMs);
}
