/** The API server's flags for an etcd that is older than any that Talos ships. */
import type { Flags } from './extra-args';

/** Kubernetes asks etcd for the progress of a watch only from these releases on. */
const reportsWatchProgress = (version: string): boolean =>
  version.localeCompare(version.startsWith('3.4.') ? '3.4.31' : '3.5.13', 'en', { numeric: true }) >= 0;

/**
 * With `WatchList`, a watch without a resource version waits until the watch cache has etcd's latest revision. The cache
 * of a quiet resource reaches that only by progress reports. The cluster's own gates come last, so they still win.
 */
export function oldEtcdFlags(etcdVersion: string | undefined, flags: Flags): Flags {
  return etcdVersion === undefined || reportsWatchProgress(etcdVersion)
    ? {}
    : { 'feature-gates': ['WatchList=false', flags['feature-gates'] ?? []].flat() };
}
