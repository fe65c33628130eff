import { z } from 'zod';
import { Time } from '../../platform/http/names';
import { declareRoute } from '../../platform/http/route';
import { OperationView } from '../operations/operations.schemas';
import { ClusterParams, ClusterView } from './clusters.schemas';
import { DryRun, DryRunView } from './dry-run.schemas';
import { Reason } from '../../platform/http/reason.schemas';

export const backUpCluster = declareRoute({
  id: 'backUpCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:back-up',
  tag: 'Backups',
  summary: 'Requests an etcd backup; it is listed once complete',
  access: { resource: 'backup', verb: 'create' },
  params: ClusterParams,
  body: z.strictObject({ reason: Reason.optional().describe('Required of platform operators.') }),
  status: 202,
  response: z
    .strictObject({ askedAt: Time.describe('The resulting backup is newer than this time.') })
    .meta({ id: 'BackupRequest' }),
});

export const restoreCluster = declareRoute({
  id: 'restoreCluster',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:restore',
  tag: 'Backups',
  summary: 'Wipes the control plane and restores etcd from a backup of this cluster',
  description:
    'A healthy etcd is backed up first. If that fails, the operation fails with RESTORE_FAILED and changes nothing. A platform admin can restore only the newest verified backup of a managed control plane, and only while no API server serves and etcd has no quorum. That restore is withdrawn if the cluster recovers before the wipe. Use dryRun to see what would be lost.',
  access: { resource: 'backup', verb: 'restore' },
  params: ClusterParams,
  query: DryRun,
  body: z.strictObject({
    backup: z.string().min(1).max(100).describe('Id of the backup.'),
    reason: Reason,
    allowUnprotected: z
      .boolean()
      .default(false)
      .describe(
        'Go on if the backup of the current etcd fails or takes more than 10 minutes. The restore then cannot be undone.',
      ),
  }),
  status: 202,
  response: OperationView,
  alternatives: { 200: DryRunView },
});

export const cancelRestore = declareRoute({
  id: 'cancelRestore',
  method: 'POST',
  path: 'tenants/{tenant}/clusters/{cluster}:cancel-restore',
  tag: 'Backups',
  summary: 'Cancels a restore that has not begun to wipe the control plane',
  description:
    'Its operation fails with RESTORE_CANCELLED, and an automatic rebuild that it had replaced resumes. A platform admin can cancel only a restore that a platform admin requested.',
  access: { resource: 'backup', verb: 'cancel-restore' },
  params: ClusterParams,
  body: z.strictObject({ reason: Reason }),
  response: ClusterView,
});
