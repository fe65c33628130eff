/**
 * May a machine that waits for a config get that of this cluster? Talos that is on its disk already stays there: an older
 * one is upgraded afterwards, and a newer one would never go back.
 */
import { compareVersions, minorOf, readVersion } from '../version/parse-version';
import type { MachineFacts } from './machine-facts';

/** @param target Talos of the cluster. Undefined: it may, or it does not tell what it holds. */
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
