/** The members from which a backup is tried. */
import { doubtfulSources, orderSources } from '../../domain/backups/order-sources';
import type { SecretsBundle } from '../../domain/machine-config/secrets/secrets-bundle';
import type { EtcdSnapshots } from '../ports/etcd-snapshots';
import type { ConfiguredTarget } from '../ports/talos-machines';
import type { BackupTask } from './backup-schedule.repository';

type Source = BackupTask['machines'][number];

/**
 * Gives the members that were healthy at their last probe, and then the others that are healthy now. A member without a
 * leader also sends a snapshot, but of old data, so those are asked for their status first.
 */
export async function* backupSources(
  snapshots: Pick<EtcdSnapshots, 'status'>,
  machines: readonly Source[],
  secrets: SecretsBundle,
): AsyncGenerator<ConfiguredTarget> {
  const targetOf = ({ talosEndpoint, kubernetesEndpoint }: Source): ConfiguredTarget => ({
    talosEndpoint,
    kubernetesEndpoint,
    role: 'control-plane',
    secrets,
  });
  yield* orderSources(machines).map(targetOf);
  const asked = await Promise.all(
    doubtfulSources(machines).map(async (machine): Promise<Source[]> => {
      const etcd = await snapshots.status(targetOf(machine));
      const isSameMember = etcd !== undefined && etcd.memberId === machine.history?.memberId;
      return isSameMember ? [{ ...machine, facts: { contact: 'configured', etcd } }] : [];
    }),
  );
  yield* orderSources(asked.flat()).map(targetOf);
}
