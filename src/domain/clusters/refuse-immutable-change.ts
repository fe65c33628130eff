/** Immutable after creation: whether the cluster is managed, its provider, and the kind of source of a set that has machines. */
import { describeSet } from '../shared/display-labels';
import type { Violation } from '../shared/errors';
import { isManaged, type ClusterSpec, type MachineSetSpec, type MachineSource } from './cluster-spec';
import { listMachineSets } from './list-machine-sets';
import { setPath } from './set-path';

/** Where a set's machines came from. The class of a pool that an earlier release removed is unknown. */
export interface FormerSource {
  readonly kind: MachineSource['kind'];
  readonly className?: string | undefined;
}

export interface ImmutableChange {
  readonly before: ClusterSpec;
  readonly after: ClusterSpec;
  readonly occupiedSets: readonly string[];
  /** The pools that have left the template, by name. One that returns gets its remaining workers back. */
  readonly removedPools?: ReadonlyMap<string, FormerSource>;
  /** The tenant's own classes among those that the two specs name. The platform offers the others. */
  readonly ownClasses?: ReadonlyMap<string, 'provider' | 'selector'>;
}

export function refuseImmutableChange({
  before,
  after,
  occupiedSets,
  removedPools = new Map(),
  ownClasses,
}: ImmutableChange): Violation[] {
  if (isManaged(before) !== isManaged(after)) {
    return [managedFlag(isManaged(before))];
  }
  const was = before.controlPlane.source;
  const is = after.controlPlane.source;
  const moved = was.kind === 'managed' && is.kind === 'managed' && was.provider !== is.provider;
  // A Set for fast lookups: a template may have thousands of machine sets.
  const occupied = new Set(occupiedSets);
  const sets = new Map<string, FormerSource>([
    ...removedPools,
    ...[before.controlPlane, ...before.workers].map((set) => [set.name, set.source] as const),
  ]);
  const sources = [after.controlPlane, ...after.workers].flatMap((set) =>
    refuseSourceChange(occupied.has(set.name) ? sets.get(set.name) : undefined, set, ownClasses),
  );
  const all = [
    ...(moved ? [providerChange(was.provider)] : []),
    ...(before.features.diskEncryption === after.features.diskEncryption ? [] : [ENCRYPTION]),
    ...(before.features.workloadIdentity && !after.features.workloadIdentity ? [WORKLOAD_IDENTITY] : []),
    ...(namesAnotherBackup(before, after) ? [bootstrapChange(after.name)] : []),
    ...sources,
  ];
  return occupied.has(before.controlPlane.name) && wantsNone(after) ? [...all, LAST_MACHINE] : all;
}

const wantsNone = (spec: ClusterSpec): boolean => listMachineSets(spec)[0]?.replicas === 0;

/** The field may stay after the creation, or be removed. */
function namesAnotherBackup(before: ClusterSpec, after: ClusterSpec): boolean {
  const was = before.controlPlane.bootstrapSpec;
  const is = after.controlPlane.bootstrapSpec;
  return is !== undefined && (is.snapshot !== was?.snapshot || is.clusterUUID !== was.clusterUUID);
}

const bootstrapChange = (cluster: string): Violation => ({
  path: 'ControlPlane.bootstrapSpec',
  code: 'BOOTSTRAP_IMMUTABLE',
  reason: `bootstrapSpec restores a backup only into a new cluster, and ${cluster} exists already.`,
  remedy: `Remove it, or give the template a new name. To restore one of this cluster's own backups, run: quorate backup restore ${cluster} BACKUP`,
});

const ENCRYPTION: Violation = {
  path: 'Cluster.features.diskEncryption',
  code: 'ENCRYPTION_IMMUTABLE',
  reason: 'Talos encrypts a partition only when it creates it.',
  remedy: 'Keep the previous value, or create a new cluster.',
};

const WORKLOAD_IDENTITY: Violation = {
  path: 'Cluster.features.workloadIdentity',
  code: 'WORKLOAD_IDENTITY_IMMUTABLE',
  reason: 'Turning it off would invalidate the service-account token of every pod.',
  remedy: 'Keep workloadIdentity: true. To end the trust, remove the issuer from your cloud account.',
};

const LAST_MACHINE: Violation = {
  path: 'ControlPlane',
  code: 'CONTROL_PLANE_EMPTY',
  reason: 'Removing the last control-plane machine would destroy the cluster state.',
  remedy: 'Keep one machine, or delete the cluster.',
};

const managedFlag = (wasManaged: boolean): Violation => ({
  path: 'ControlPlane.managed',
  code: 'MANAGED_IMMUTABLE',
  reason: wasManaged
    ? 'This cluster has a managed control plane.'
    : 'This cluster does not have a managed control plane.',
  remedy: 'Revert the change, or create a new cluster with another name.',
});

const providerChange = (provider: string): Violation => ({
  path: 'ControlPlane.managed.provider',
  code: 'PROVIDER_IMMUTABLE',
  reason: `The control plane runs on provider ${provider} and cannot be moved.`,
  remedy: `Set it back to ${provider}, or create a new cluster with another name.`,
});

/** Refuses a change of a set's machine source. `was` is undefined if the set has no machines. */
function refuseSourceChange(
  was: FormerSource | undefined,
  set: MachineSetSpec,
  ownClasses: ImmutableChange['ownClasses'],
): Violation[] {
  if (was === undefined || isSameSource(was, set.source) || mayRoll(was, set, ownClasses)) {
    return [];
  }
  return [
    {
      path: setPath(set),
      code: 'SOURCE_IMMUTABLE',
      reason: `The machines of ${describeSet(set.name)} exist, so its source cannot change from ${describeSource(was)} to ${describeSource(set.source)}.`,
      remedy:
        set.role === 'control-plane'
          ? `Set it back to ${describeSource(was)}, or create a new cluster with another name.`
          : 'Rename the pool in the same change. Its old workers then leave as the new ones become ready.',
    },
  ];
}

const isSameSource = (was: FormerSource, is: FormerSource): boolean =>
  was.kind === is.kind && (was.className ?? is.className) === is.className;

/** A pool's requests have one owner, so it rolls only between offered classes, or between those of the tenant's providers. */
function mayRoll(
  was: FormerSource,
  { role, source }: MachineSetSpec,
  own: ImmutableChange['ownClasses'],
): boolean {
  const [from, to] = [was, source].map(({ className }: FormerSource) =>
    className === undefined ? undefined : (own?.get(className) ?? 'offered'),
  );
  return role === 'worker' && from === to && (to === 'offered' || to === 'provider');
}

/** Describes a machine source, including its class: two classes may use different providers. */
function describeSource(source: FormerSource): string {
  switch (source.kind) {
    case 'managed':
      return 'managed machines';
    case 'machines':
      return 'named machines';
    case 'class':
      return source.className === undefined ? 'a machine class' : `machine class ${source.className}`;
  }
}
