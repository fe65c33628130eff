/** Reads whether discovery has shown a machine any other. Quorate's own path to the service says nothing about that. */
import type { MachineFacts } from '../../../domain/machines/machine-facts';
import { listResources, LONG_LIST_BYTES } from '../read-resource';
import type { TalosConnection } from '../connection/talos-connection';

/** Talos lists the machine itself without asking the service, and lists nothing while discovery is off. */
export async function readAffiliates(
  connection: TalosConnection,
  deadline: number,
): Promise<Pick<MachineFacts, 'seesOnlyItself'>> {
  const found = await listResources(
    connection,
    ['cluster', 'Affiliates.cluster.talos.dev'],
    deadline,
    LONG_LIST_BYTES,
  );
  return found.length === 1 ? { seesOnlyItself: true } : {};
}
