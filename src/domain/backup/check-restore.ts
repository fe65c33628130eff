/**
 * May this snapshot be restored there? Refuses a broken one, a foreign one that nobody asked for, one of a newer etcd, and one
 * whose objects another Kubernetes wrote than the new one reads.
 */
import { compareVersions, minorOf, minorsUp } from '../version/parse-version';

export interface RestoreQuestion {
  readonly backup: {
    readonly clusterId: string;
    /** Why it cannot be read; absent while nothing is wrong with it. */
    readonly broken?: string | undefined;
    /** It was read back from its store, and its own hash agreed. */
    readonly verified: boolean;
    /** Of the cluster when it was taken, without v. */
    readonly talosVersion: string;
    readonly kubernetesVersion: string;
  };
  readonly target: {
    readonly clusterId: string;
    /** Without v. */
    readonly talosVersion: string;
    readonly kubernetesVersion: string;
  };
  /** Whoever asks has named the other cluster. */
  readonly foreignNamed: boolean;
}

export interface RestoreRefusal {
  readonly reason:
    | 'BackupBroken'
    | 'BackupNotVerified'
    | 'BackupOfAnotherCluster'
    | 'BackupTooNew'
    | 'BackupOfAnotherKubernetes';
  readonly message: string;
  readonly remedy: string;
}

/** What helps when a backup is not the right one. */
export const CHOOSE_BACKUP = 'List the backups with their cluster IDs: quorate backup list -o yaml.';

/** Minor of etcd by the Talos that brings it: data of a newer one is not opened by an older one. */
const ETCD_SINCE: readonly (readonly [string, string])[] = [
  ['1.14.0', '3.7'],
  ['1.11.0', '3.6'],
  ['0.0.0', '3.5'],
];

export const etcdMinorOf = (talosVersion: string): string =>
  ETCD_SINCE.find(([since]) => compareVersions(talosVersion.replace(/-.*/, ''), since) >= 0)?.[1] ?? '3.5';

export function refuseRestore({ backup, target, foreignNamed }: RestoreQuestion): RestoreRefusal | undefined {
  const refuse = (
    reason: RestoreRefusal['reason'],
    message: string,
    remedy = CHOOSE_BACKUP,
  ): RestoreRefusal => ({
    reason,
    message,
    remedy,
  });
  if (backup.broken !== undefined) {
    return refuse('BackupBroken', `the backup cannot be restored: ${backup.broken}`);
  }
  if (!backup.verified) {
    return refuse('BackupNotVerified', 'the backup has not been verified yet');
  }
  if (backup.clusterId !== target.clusterId && !foreignNamed) {
    return refuse('BackupOfAnotherCluster', 'the backup belongs to another cluster');
  }
  const [taken, wanted] = [etcdMinorOf(backup.talosVersion), etcdMinorOf(target.talosVersion)];
  if (Number(taken.slice(2)) > Number(wanted.slice(2))) {
    const message = `the backup was taken from etcd ${taken}, but Talos ${target.talosVersion} ships etcd ${wanted}`;
    return refuse('BackupTooNew', message, `Start with Talos ${backup.talosVersion}.`);
  }
  return refuseKubernetes(backup, target);
}

/**
 * An API server reads what the minor before it stored, and not surely what older ones did. A cluster that is restored in place
 * has no other Kubernetes to choose: it keeps its own.
 */
function refuseKubernetes(
  backup: RestoreQuestion['backup'],
  target: RestoreQuestion['target'],
): RestoreRefusal | undefined {
  const minors = minorsUp(backup.kubernetesVersion, target.kubernetesVersion);
  if (backup.clusterId === target.clusterId || minors === 0 || minors === 1) {
    return undefined;
  }
  return {
    reason: 'BackupOfAnotherKubernetes',
    message: `the backup was taken from Kubernetes ${backup.kubernetesVersion}, and ${target.kubernetesVersion} may not read all of it`,
    remedy: `Start with Kubernetes ${minorOf(backup.kubernetesVersion)} and upgrade from there.`,
  };
}
