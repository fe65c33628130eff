/** A control plane's machines hold its data and the key of its Secrets, so a restore onto a tenant's own can be an export. */
import { isManaged, type ClusterSpec } from '../clusters/cluster-spec';
import type { Violation } from '../shared/errors';

interface Source {
  readonly clusterName: string;
  readonly managed: boolean;
}

export const isExport = (source: Source, target: ClusterSpec): boolean =>
  source.managed && !isManaged(target);

export const warnOfExport = ({ clusterName }: Source): Violation => ({
  path: 'ControlPlane.bootstrapSpec',
  code: 'RESTORE_IS_EXPORT',
  reason:
    `Restoring a backup of the managed cluster ${clusterName} onto your own machines exports it, with the key of its ` +
    'Secrets. Only an admin can do so, and only if the operator allows exports.',
  remedy: 'To keep that key on the platform, restore into a managed control plane.',
});
