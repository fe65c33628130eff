/**
 * Adopts machines that the restored records lack. A machine that accepts a cluster's certificates belongs to that
 * cluster.
 */
import { parseConfigDocuments, valueAt } from '../../../domain/machine-config/config-document';
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { DomainError } from '../../../domain/shared/errors';
import { WorkerLags } from '../../../domain/shared/worker-lags';
import { adoptMachine, type UnknownMachine } from '../providers/adopt-machine';
import type { SystemPrisma } from '../../../database/prisma/prisma-clients';
import type { RecoveredCluster } from './prisma-recovered-clusters';
import type { ClusterSecrets } from '../../../reconcile/ports/cluster-secrets';
import type { ConfiguredTarget, TalosMachines } from '../../../reconcile/ports/talos-machines';

export interface AdoptionTools {
  readonly system: SystemPrisma;
  readonly secrets: ClusterSecrets;
  readonly talos: TalosMachines;
}

const NO_ANSWER = 'did not answer, so its cluster is unknown; run this command again';

/** @returns the outcome, for the operator. */
export async function adoptIntoItsCluster(
  tools: AdoptionTools,
  machine: UnknownMachine,
  clusters: readonly RecoveredCluster[],
): Promise<string> {
  const { system, secrets, talos } = tools;
  const { talosEndpoint, kubernetesEndpoint, providerId } = machine;
  const supplied = await system.machineRequestSet.findMany({
    where: { providerId },
    select: { clusterId: true },
  });
  for (const { id, name } of clusters.filter((one) =>
    supplied.some(({ clusterId }) => clusterId === one.id),
  )) {
    if (await secrets.has(id)) {
      const target = {
        talosEndpoint,
        kubernetesEndpoint,
        role: 'control-plane',
        secrets: await secrets.load(id),
      } as const;
      const first = await probe(talos, target);
      const facts = first.contact === 'unreachable' ? await probe(talos, target) : first;
      if (facts.contact === 'maintenance') {
        break;
      }
      if (facts.contact !== 'foreign') {
        const role = facts.contact === 'configured' ? await readRole(talos, target) : undefined;
        if (role === undefined) {
          return NO_ANSWER;
        }
        return (await adoptMachine(system, id, { ...machine, role }, facts))
          ? `assigned to ${name}`
          : `has the certificates of ${name}, but fits none of its machine sets`;
      }
    }
  }
  return 'no matching cluster';
}

/** A timeout that this process caused must not end the command for the other machines. */
const probe = (talos: TalosMachines, target: ConfiguredTarget): Promise<MachineFacts> =>
  talos.probe(target).catch((error: unknown) => {
    if (error instanceof WorkerLags) {
      return { contact: 'unreachable' };
    }
    throw error;
  });

async function readRole(
  talos: TalosMachines,
  target: ConfiguredTarget,
): Promise<ConfiguredTarget['role'] | undefined> {
  try {
    const documents = parseConfigDocuments(await talos.readConfig(target));
    return documents.some((one) => valueAt(one, 'machine.type') === 'worker') ? 'worker' : 'control-plane';
  } catch (error) {
    if (error instanceof DomainError) {
      return undefined;
    }
    throw error;
  }
}
