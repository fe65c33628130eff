/** Decides whether new machines get a cluster's last working Talos release. Only a cluster that awaits another pays for the queries. */
import { restartingVersion } from '../../../domain/kubernetes/components';
import {
  isOneUpgradeBehind,
  lastWorkingRelease,
  prefersTarget,
} from '../../../domain/planner/observe/changes/working-release';
import { ownBackupOf } from '../../../domain/planner/observe/etcd/observe-backups';
import { findRelease } from '../../../domain/versions/release';
import { SHIPPED_RELEASES } from '../../../domain/versions/shipped-releases';
import { compareVersions, minorOf, readVersion } from '../../../domain/versions/parse-version';
import type { Prisma } from '../../../generated/prisma/client';
import type { ClusterRows } from '../../../reconcile/cluster/cluster-rows';
import { runningVersionOf } from '../../../domain/planner/observe/changes/observe-talos-versions';
import { canTakeOver, type ClusterData } from '../../../domain/backups/can-take-over';

type Tx = Prisma.TransactionClient;

export async function withWorkingRelease(tx: Tx, stored: ClusterRows): Promise<ClusterRows> {
  const rows = withWithdrawal(await withLostKubernetes(tx, stored));
  const { cluster, sets, machines, requests } = rows;
  const set = sets.find(({ role }) => role === 'control-plane');
  const members = machines.filter(({ setId }) => setId === set?.id);
  const remediations = rows.remediations.filter(({ setId }) => setId === set?.id);
  const records = { cluster, members, requests, remediations };
  const version = lastWorkingRelease(records);
  if (version === undefined || isWithdrawn(rows, version)) {
    return rows;
  }
  if (prefersTarget(records, version) && cluster.isTalosWithdrawn !== true) {
    return rows;
  }
  const isPatch = minorOf(version) === minorOf(cluster.spec.talosVersion);
  return isPatch || canTakeOver(version, await readClusterData(tx, rows))
    ? { ...rows, cluster: { ...cluster, workingRelease: version } }
    : rows;
}

function withWithdrawal(rows: ClusterRows): ClusterRows {
  const { cluster, machines } = rows;
  const wanted = cluster.spec.talosVersion;
  const hasReached = machines.length > 0 && machines.every((machine) => runningVersionOf(machine) === wanted);
  return hasReached || !isWithdrawn(rows, wanted)
    ? rows
    : { ...rows, cluster: { ...cluster, isTalosWithdrawn: true } };
}

/** The records of lost machines are gone, so only the backup tells whether the template's Kubernetes version has run. */
async function withLostKubernetes(tx: Tx, rows: ClusterRows): Promise<ClusterRows> {
  const { cluster, machines } = rows;
  const isKnown = machines.some(({ kubernetes }) => kubernetes?.versions.apiServer !== undefined);
  const id = isKnown ? undefined : ownBackupOf(cluster);
  if (id === undefined) {
    return rows;
  }
  const backup = await tx.etcdBackup.findUnique({ where: { id }, select: { kubernetesVersion: true } });
  const apiServer = backup?.kubernetesVersion ?? '';
  return readVersion(apiServer) !== undefined && isOneUpgradeBehind(apiServer, cluster.spec.kubernetesVersion)
    ? { ...rows, lostKubernetes: { apiServer } }
    : rows;
}

async function readClusterData(tx: Tx, rows: ClusterRows): Promise<ClusterData> {
  const configured = rows.machines.flatMap(({ kubernetes }) => kubernetes?.versions ?? []);
  return {
    writtenBy: await releaseThatWroteEtcd(tx, rows),
    kubernetesVersion: restartingVersion(
      [...configured, rows.lostKubernetes ?? {}],
      rows.cluster.spec.kubernetesVersion,
    ),
  };
}

const isWithdrawn = ({ withdrawnTalos = [] }: ClusterRows, version: string): boolean =>
  findRelease(SHIPPED_RELEASES, version)?.withdrawn !== undefined || withdrawnTalos.includes(version);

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
