import { currentReach } from '../../database/cluster-reach';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import type { ClusterSpec, MachineSetSpec } from '../../domain/clusters/cluster-spec';
import { setPath } from '../../domain/clusters/set-path';
import type { Violation } from '../../domain/shared/errors';
import type { ClusterRow } from '../clusters/cluster-rows';
import { namedMachines } from './awaited-machines';
import type { TemplateReferencesRepository } from './template-references.repository';

interface Change {
  readonly spec: ClusterSpec;
  readonly existing: ClusterRow | undefined;
}

/**
 * A role for a prefix must not claim the tenant's own machines, by their IDs or through a selector. They may be another
 * cluster's, which it would get as soon as they are free, with the data on their user volumes.
 */
export async function refuseForeignMachines(
  references: TemplateReferencesRepository,
  tx: TenantTx,
  change: Change,
): Promise<Violation[]> {
  const reach = currentReach();
  if (
    reach === undefined ||
    reach.patterns.length === 0 ||
    reach.clusterIds.includes(change.existing?.id ?? '')
  ) {
    return [];
  }
  return [...(await refuseNamed(references, tx, change)), ...(await refuseSelected(references, tx, change))];
}

/** The error is the same whether or not the machine exists. */
async function refuseNamed(
  references: TemplateReferencesRepository,
  tx: TenantTx,
  { spec, existing }: Change,
): Promise<Violation[]> {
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
      remedy: "Use a provider's machineClass, or ask an operator of the whole tenant to add the machine.",
    }));
}

interface ClassUse {
  readonly set: MachineSetSpec;
  readonly className: string;
}

const classUses = ({ controlPlane, workers }: ClusterSpec): ClassUse[] =>
  [controlPlane, ...workers].flatMap((set) =>
    set.source.kind === 'class' ? { set, className: set.source.className } : [],
  );

/** A stored set keeps its class. */
async function refuseSelected(
  references: TemplateReferencesRepository,
  tx: TenantTx,
  { spec, existing }: Change,
): Promise<Violation[]> {
  const stored = existing === undefined ? [] : classUses(existing.spec);
  const added = classUses(spec).filter(
    ({ set, className }) =>
      !stored.some((one) => setPath(one.set) === setPath(set) && one.className === className),
  );
  const kinds = await references.knownClasses(
    tx,
    added.map(({ className }) => className),
  );
  return added
    .filter(({ className }) => kinds.get(className) === 'selector')
    .map(({ set, className }) => ({
      path: `${setPath(set)}.machineClass`,
      code: 'MACHINE_OUT_OF_SCOPE',
      reason: `A role for a prefix cannot add the class ${className}, which selects among the tenant's own machines.`,
      remedy: "Use a provider's machineClass, or ask an operator of the whole tenant to make this change.",
    }));
}
