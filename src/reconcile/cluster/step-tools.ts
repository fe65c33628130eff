/** The ports that step executors use. */
import type { BackupArchive } from '../backup/backup-archive';
import type { BackupScheduleRepository } from '../backup/backup-schedule.repository';
import type { BackupKeys } from '../backup/backup-keys';
import type { JournalWriter } from '../backup/journal-writer';
import type { EtcdSnapshots } from '../ports/etcd-snapshots';
import type { ClusterSecrets } from '../ports/cluster-secrets';
import type { ClusterNodes } from '../ports/cluster-nodes';
import type { Discovery } from '../ports/discovery';
import type { KubernetesObjects } from '../ports/kubernetes-objects';
import type { PlatformConfigs } from '../ports/platform-configs';
import type { Schematics } from '../ports/schematics';
import type { TalosMachines } from '../ports/talos-machines';
import type { ClusterStateRepository } from './cluster-state.repository';
import type { ConfigSettings } from './config/machine-config-inputs';
import type { EtcdMaintenance } from '../ports/etcd-maintenance';
import type { AutoscalerCertificates } from '../ports/autoscaler-certificates';
import type { ReconcileLog } from '../runtime/reconcile-metrics';

export interface RestoreTools {
  /** Access to etcd backups; absent if the installation has no backup store. */
  readonly backups?: {
    readonly archive: BackupArchive;
    readonly repository: Pick<BackupScheduleRepository, 'listKept'>;
    readonly keys: BackupKeys;
    readonly snapshots: EtcdSnapshots;
  };
}

export interface StepTools extends RestoreTools {
  readonly store: ClusterStateRepository;
  readonly secrets: ClusterSecrets;
  readonly autoscalerCertificates: AutoscalerCertificates;
  readonly platformConfigs: PlatformConfigs;
  /** Absent if the installation has no backup store. */
  readonly journal?: Pick<JournalWriter, 'tryFlush'>;
  readonly talos: TalosMachines;
  readonly etcd: EtcdMaintenance;
  readonly nodes: ClusterNodes;
  readonly discovery: Discovery;
  readonly embeddedDiscovery?: Discovery;
  readonly schematics: Schematics;
  readonly kubernetes: KubernetesObjects;
  readonly settings: ConfigSettings;
  readonly now: () => Date;
  /** For an error whose text tenants must not read. */
  readonly log?: ReconcileLog;
}
