/** Decides whether new machines get a cluster's last working Talos release. Only a cluster with a failed one pays for the queries. */
import { etcdMinorOf } from '../../../domain/backups/check-restore';
import { isReplacedForUpgrade } from '../../../domain/planner/observe/changes/observe-upgrade-replacement';
import { failedRelease, haltedRelease } from '../../../domain/planner/observe/changes/standing-failures';
import { findRelease } from '../../../domain/releases/release';
import { SHIPPED_RELEASES } from '../../../domain/releases/shipped-releases';
import { compareVersions } from '../../../domain/version/parse-version';
import type { Prisma } from '../../../generated/prisma/client';
import type { ClusterRows } from '../../../reconcile/cluster/cluster-rows';

type Tx = Prisma.TransactionClient;

export async function withWorkingRelease(tx: Tx, rows: ClusterRows): Promise<ClusterRows> {
  const { cluster } = rows;
  const version = failedRelease(cluster)?.workingVersion;
  if (version === undefined || triesReleaseAgain(rows) || (await isWithdrawn(tx, version))) {
    return rows;
  }
  const writer = await releaseThatWroteEtcd(tx, rows);
  const canRead = writer === undefined || compareVersions(etcdMinorOf(version), etcdMinorOf(writer)) >= 0;
  return canRead ? { ...rows, cluster: { ...cluster, workingRelease: version } } : rows;
}

/** After a retry, only the successor of a machine that still serves gets the release again. */
function triesReleaseAgain({ cluster, sets, machines, requests }: ClusterRows): boolean {
  const set = sets.find(({ role }) => role === 'control-plane');
  const isReplacing =
    machines.some((machine) => isReplacedForUpgrade(machine, requests)) ||
    requests.some(({ setId, outdated }) => setId === set?.id && outdated) ||
    machines.some(
      ({ id, setId }) =>
        setId === set?.id && set.sourceKind === 'machines' && !set.wantedMachineIds.includes(id),
    );
  return isReplacing && cluster.restore === undefined && haltedRelease(cluster) === undefined;
}

async function isWithdrawn(tx: Tx, version: string): Promise<boolean> {
  const stored = await tx.talosRelease.findMany({ where: { version }, select: { withdrawal: true } });
  return (
    findRelease(SHIPPED_RELEASES, version)?.withdrawn !== undefined ||
    stored.some(({ withdrawal }) => withdrawal !== null)
  );
}

/** A live etcd keeps the format of its oldest member. If none answers, a rebuild from the newest backup may be next. */
async function releaseThatWroteEtcd(tx: Tx, { cluster, machines }: ClusterRows): Promise<string | undefined> {
  const [oldest] = machines
    .flatMap(({ facts }) => (facts?.etcd === undefined ? [] : (facts.talosVersion ?? [])))
    .sort(compareVersions);
  const id = cluster.restore?.backupId ?? (oldest === undefined ? cluster.backup?.newest?.id : undefined);
  if (id === undefined) {
    return oldest;
  }
  const backup = await tx.etcdBackup.findUnique({ where: { id }, select: { talosVersion: true } });
  return backup?.talosVersion || undefined;
}
