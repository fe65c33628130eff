import { currentReach } from '../../database/cluster-reach';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { ClusterSpec } from '../../domain/clusters/cluster-spec';
import { setPath } from '../../domain/clusters/set-path';
import type { Violation } from '../../domain/shared/errors';
import type { ClusterRow } from '../clusters/cluster-rows';
import { namedMachines } from './awaited-machines';
import type { TemplateReferencesRepository } from './template-references.repository';

/**
 * A role for a prefix must not claim a machine by its ID, because that may be another cluster's, which it would get as soon
 * as it is free. The error is the same whether or not the machine exists.
 */
export async function refuseForeignMachines(
  references: TemplateReferencesRepository,
  tx: TenantTx,
  { spec, existing }: { readonly spec: ClusterSpec; readonly existing: ClusterRow | undefined },
): Promise<Violation[]> {
  const reach = currentReach();
  if (reach === undefined || reach.patterns.length === 0 || reach.clusterIds.includes(existing?.id ?? '')) {
    return [];
  }
  const kept = new Set(existing === undefined ? [] : namedMachines(existing.spec).map(({ id }) => id));
  const added = namedMachines(spec).filter(({ id }) => !kept.has(id));
  const ids = added.map(({ id }) => id);
  // Row-level security shows only the machines of the caller's own clusters.
  const own = await references.seenMachines(tx, ids, existing?.id);
  return added
    .filter(({ id }) => !own.has(id))
    .map(({ id, set }) => ({
      path: `${setPath(set)}.machines`,
      code: 'MACHINE_OUT_OF_SCOPE',
      reason: `A role for a prefix cannot add the machine ${id} by its ID.`,
      remedy: 'Use a machineClass, or ask an operator of the whole tenant to add the machine.',
    }));
}
