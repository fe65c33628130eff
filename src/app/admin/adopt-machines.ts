/**
 * Machines that took somebody's place since the backup: no row owns them, and they know whose they are. One that answers to
 * the certificates of a cluster is a machine of that cluster.
 */
import { adoptMachine, type StrangeMachine } from '../../infrastructure/prisma/providers/adopt-machine';
import type { SystemPrisma } from '../../infrastructure/prisma/prisma-clients';
import type { RecoveredCluster } from '../../infrastructure/prisma/platform-backups/prisma-recovered-clusters';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import type { TalosMachines } from '../../reconcile/ports/talos-machines';

export interface AdoptionTools {
  readonly system: SystemPrisma;
  readonly secrets: ClusterSecrets;
  readonly talos: TalosMachines;
}

/** @returns whom it belongs to now; undefined when it answers to none of them. */
export async function findItsCluster(
  { system, secrets, talos }: AdoptionTools,
  machine: StrangeMachine,
  clusters: readonly RecoveredCluster[],
): Promise<string | undefined> {
  const { talosEndpoint, kubernetesEndpoint } = machine;
  for (const { id, name } of clusters) {
    if (await secrets.has(id)) {
      const target = {
        talosEndpoint,
        kubernetesEndpoint,
        role: 'control-plane',
        secrets: await secrets.load(id),
      } as const;
      const facts = await talos.probe(target);
      if (facts.contact === 'configured' && facts.etcd !== undefined) {
        return (await adoptMachine(system, id, machine, facts)) ? name : undefined;
      }
    }
  }
  return undefined;
}
