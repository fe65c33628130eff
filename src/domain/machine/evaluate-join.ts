/**
 * Checks whether a machine in maintenance mode may join. An installed Talos stays: an older one is upgraded later, but a
 * newer one cannot be downgraded.
 */
import { compareVersions, minorOf, readVersion } from '../version/parse-version';
import type { MachineFacts } from './machine-facts';

/**
 * Undefined if the machine may join, or its version is unknown.
 * @param target the cluster's Talos version.
 */
export function whyNotJoin(facts: MachineFacts | undefined, target: string): string | undefined {
  const { contact, isInstalled, talosVersion, minTalosVersion } = facts ?? {};
  const version = talosVersion ?? minTalosVersion ?? '';
  if (contact !== 'maintenance' || isInstalled !== true || readVersion(version) === undefined) {
    return undefined;
  }
  return compareVersions(minorOf(version), minorOf(target)) > 0
    ? `the installed Talos ${talosVersion ?? `${version} or later`} is newer than the cluster's ${target}: wipe the disk, or upgrade the cluster`
    : undefined;
}
