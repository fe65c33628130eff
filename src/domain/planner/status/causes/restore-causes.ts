/** Waits for backups, in restores, and in moves. Tenants read them, so a move is only called maintenance. */
import { counted } from '../../../shared/counted';
import type { RestoreWait } from '../../model/wait';
import { MOVE_FOR_TENANTS } from '../../moves/move-texts';
import { describeWindow } from '../../observe/changes/observe-window';
import { describeLoss } from '../../observe/etcd/quorum-loss';
import { TENANT_COMMANDS, OPERATOR_COMMANDS } from '../advised-commands';
import { tellTenant, tellOperators } from '../remedies';
import { adviseOnControlPlane, adviseOnLoss } from '../stuck-advice';
import { NOTIFY_DELAY_MS, type CauseRules } from './cause-rule';
import { PROVIDER_LIMIT_MS } from './supply-causes';
import { MINUTE_MS } from '../../../shared/units';
import type { ReadFailure } from '../../model/stored/backups';
import { isWaitingRestore } from '../../observe/etcd/waiting-restore';
import { adviseOnUnreadBackup } from '../advise-on-unread-backup';

const DEFERRED_WORK = {
  upgrade: 'upgrades are',
  config: "the platform's config change is",
  move: `${MOVE_FOR_TENANTS} is`,
} as const;

const describeUnread = ({ message }: ReadFailure): string => `the restore cannot read its backup: ${message}`;

export const RESTORE_CAUSES: CauseRules<RestoreWait> = {
  Backup: {
    summary: 'backing up etcd before a risky step',
    text: ({ before }) => `backing up etcd before ${before}`,
    actor: 'nobody',
  },
  BackupFailing: {
    summary: 'the backup before a risky step keeps failing',
    text: ({ before }, { cluster }) =>
      `backing up etcd before ${before}; ${counted(cluster.backup?.failures ?? 0, 'attempt has', 'attempts have')} failed`,
    actor: 'either',
    remedy: 'Check etcd and the backup store.',
    advise: (_, snapshot) => adviseOnControlPlane(snapshot, 'Check etcd and the backup store.'),
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  BackupAwaitsEtcd: { summary: 'waiting for an etcd member to back up', actor: 'nobody' },
  BackupRunning: { summary: 'the repair is waiting for a running backup', actor: 'nobody' },
  BackupStore: {
    summary:
      'new certificates and keys are not sent to machines until they are saved in the backup store, which is unavailable',
    actor: 'platform',
    remedy: 'A platform operator must fix the backup store.',
    stuck: 'never',
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  Restore: {
    summary: 'etcd has lost its quorum',
    text: (loss, snapshot) => describeLoss(snapshot, loss),
    actor: 'either',
    remedy: 'Recover the machines, or restore a backup.',
    advise: (_, snapshot) => adviseOnLoss(snapshot),
    // The verdict raises the alarm at once, and a repair or a rebuild may still end the outage.
    stuck: { kind: 'Cluster', after: 0 },
    notifyAfterMs: NOTIFY_DELAY_MS,
  },
  RestoreRunning: {
    summary: 'the restore has not finished',
    actor: 'either',
    remedy: "Resolve the cluster's other waits.",
    advise: (_, { cluster: { name, managed } }) => {
      const see = 'See what is blocking it:';
      const remedy = tellTenant(managed ? 'platform' : 'tenant', see, TENANT_COMMANDS.explain(name));
      return managed ? tellOperators(remedy, see, OPERATOR_COMMANDS.inspect(name)) : remedy;
    },
    stuck: { kind: 'Cluster', after: PROVIDER_LIMIT_MS },
    notifyAfterMs: 0,
  },
  RestoreCheck: {
    summary: 'verifying the backup before the restore',
    text: (_, { cluster: { restore } }) =>
      restore?.readFailure === undefined
        ? 'verifying the backup before the restore'
        : describeUnread(restore.readFailure),
    actor: 'nobody',
  },
  RestoreAwaitsRelease: {
    summary: 'the restore is waiting for a machine with a working Talos release',
    actor: 'nobody',
  },
  RestoreCannotRead: {
    summary: 'the restore cannot read its backup',
    text: ({ failure }) => describeUnread(failure),
    actor: 'either',
    remedy: "Fix the backup store or the tenant's bucket, or cancel the restore.",
    advise: ({ failure }, snapshot) => {
      const { actor, next } = adviseOnUnreadBackup(snapshot, failure);
      const { name, restore } = snapshot.cluster;
      const remedy = isWaitingRestore(restore)
        ? tellTenant(actor, `${next} To cancel it now:`, TENANT_COMMANDS.cancelRestore(name))
        : tellTenant(actor, next);
      return actor === 'platform' ? tellOperators(remedy, `${next} The worker's log has the error.`) : remedy;
    },
    stuck: { kind: 'Cluster', after: MINUTE_MS },
    notifyAfterMs: 0,
  },
  Fencing: { summary: 'waiting for the provider to remove the machine before the rebuild', actor: 'nobody' },
  RestoreWipe: { summary: 'wiping before the etcd restore', actor: 'nobody' },
  RestoreCleanup: {
    summary: "the restore is removing the backup's outdated credentials",
    text: ({ stale }) => `the restore is waiting for the removal of the backup's ${stale}`,
    actor: 'nobody',
  },
  RestoreAwaitsCa: {
    summary: 'the restore is waiting for the current CA to reach the cluster',
    text: ({ lacking }) => `the restore is waiting for ${lacking} to get the current CA`,
    actor: 'nobody',
  },
  RestoreWipesVolumes: {
    summary: 'the machine may have local volumes, so only a restore that a person requests wipes it',
    actor: 'tenant',
    remedy: 'Start the lost machine, or copy the data that you need and restore the newest backup.',
    stuck: 'never',
    notifyAfterMs: 0,
  },
  ProtectedFromRestore: {
    summary: 'the machine is protected, so it is not wiped for a restore',
    actor: 'either',
    remedy: 'Unprotect the machine.',
    advise: (_, snapshot) => adviseOnControlPlane(snapshot, 'Unprotect the machine.'),
    stuck: 'never',
    notifyAfterMs: 0,
  },
  LostSiteShutdown: {
    summary: 'the machine is being shut down, because its infrastructure is lost',
    actor: 'nobody',
  },
  LostMachineServes: {
    summary:
      'the machine cannot be shut down and still serves the old etcd, so the restore waits until a platform operator powers it off',
    actor: 'platform',
    remedy: 'The machine must be stopped at its provider.',
    stuck: 'never',
    notifyAfterMs: 0,
  },
  MoveAwaitsHealth: {
    summary: `${MOVE_FOR_TENANTS} is waiting for a healthy control plane without other changes`,
    actor: 'nobody',
  },
  MaintenanceWindow: {
    summary: "the platform's work is waiting for the maintenance window",
    text: ({ work, opensAt }) => `${DEFERRED_WORK[work]} ${describeWindow({ kind: 'window', opensAt })}`,
    actor: 'nobody',
  },
};
