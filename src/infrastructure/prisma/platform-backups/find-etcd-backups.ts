/** After a platform restore, adds the etcd backups that are in the store but in no record. */
import { damageOf } from '../../../domain/backups/evaluate-damage';
import { isOfFormerEtcd } from '../../../domain/backups/is-of-former-etcd';
import type { ClusterSpec } from '../../../domain/clusters/cluster-spec';
import { counted } from '../../../domain/shared/counted';
import { recountNewest } from '../../../database/statements/backup-status';
import { readNullable } from '../../../database/statements/json-columns';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import {
  BackupArchive,
  type BackupName,
  type StoredSnapshot,
} from '../../../reconcile/backup/backup-archive';
import type { BackupKeys } from '../../../reconcile/backup/backup-keys';
import { timeOf } from '../../../reconcile/backup/platform-archive';
import type { BackupStore } from '../../../reconcile/ports/backup-store';
import { reasonOf } from '../../../reconcile/runtime/reason-of';
import { RestoreView } from '../../../domain/planner/model/stored/backups';

export interface EtcdBackupTools {
  readonly system: SystemPrisma;
  readonly store: BackupStore;
  readonly keys: BackupKeys;
}

export async function findEtcdBackups(tools: EtcdBackupTools, say: (line: string) => void): Promise<void> {
  const { system, store } = tools;
  for (const { id: clusterId } of await system.cluster.findMany({ select: { id: true } })) {
    const known = (await system.etcdBackup.findMany({ where: { clusterId } })).map(({ id }) => id);
    const found = (await store.list(clusterId)).filter((id) => !known.includes(id));
    for (const id of found) {
      say(
        await add(tools, { clusterId, id }).catch(
          (error: unknown) =>
            `Cannot use etcd backup ${clusterId}/${id}: ${damageOf(error) ?? reasonOf(error)}.`,
        ),
      );
    }
    // The journal does not follow a cluster's summary of its backups.
    if (known.length + found.length > 0) {
      await recountNewest(system, clusterId);
    }
  }
  const listed = await system.etcdBackup.count({ where: { retiredAt: null } });
  say(`${counted(listed, 'etcd backup is', 'etcd backups are')} listed.`);
}

async function add(tools: EtcdBackupTools, name: BackupName): Promise<string> {
  const { id, clusterId } = name;
  const stored = await measure(tools, name);
  const {
    tenantId,
    name: clusterName,
    managed,
    spec,
    restore,
    bootstrappedAt,
  } = await tools.system.cluster.findUniqueOrThrow({ where: { id: clusterId } });
  const { talosVersion, kubernetesVersion } = spec as unknown as ClusterSpec;
  const takenAt = timeOf(id);
  const abandoned = isOfFormerEtcd(takenAt, {
    bootstrappedAt: bootstrappedAt ?? undefined,
    restoreBegunAt: readNullable({ restore }, 'restore', RestoreView)?.begunAt,
  });
  await tools.system.etcdBackup.create({
    data: {
      id,
      tenantId,
      clusterId,
      clusterName,
      managed,
      takenAt,
      talosVersion,
      kubernetesVersion,
      ...stored,
      abandoned,
      reason: 'schedule',
      verifiedAt: new Date(),
    },
  });
  return `Found etcd backup ${id} of ${clusterName}, taken at ${takenAt.toISOString()}.`;
}

async function measure({ store, keys }: EtcdBackupTools, name: BackupName): Promise<StoredSnapshot> {
  const seen = { bytes: 0, sha256: '' };
  await new BackupArchive(store).verify(name, await keys.load(name.clusterId), undefined, seen);
  let storedBytes = 0;
  for await (const { length } of store.get(`${name.clusterId}/${name.id}`)) {
    storedBytes += length;
  }
  return { snapshotBytes: seen.bytes, storedBytes, sha256: seen.sha256 };
}
