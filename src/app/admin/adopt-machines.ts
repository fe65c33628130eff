/**
 * Adopts machines created since the platform backup. A machine that accepts a cluster's certificates belongs to that
 * cluster.
 */
import { adoptMachine, type UnknownMachine } from '../../infrastructure/prisma/providers/adopt-machine';
import type { SystemPrisma } from '../../infrastructure/prisma/prisma-clients';
import type { RecoveredCluster } from '../../infrastructure/prisma/platform-backups/prisma-recovered-clusters';
import type { ClusterSecrets } from '../../reconcile/ports/cluster-secrets';
import type { TalosMachines } from '../../reconcile/ports/talos-machines';

export interface AdoptionTools {
  readonly system: SystemPrisma;
  readonly secrets: ClusterSecrets;
  readonly talos: TalosMachines;
}

/** @returns the machine's cluster, or undefined if none matches. */
export async function findItsCluster(
  { system, secrets, talos }: AdoptionTools,
  machine: UnknownMachine,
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
