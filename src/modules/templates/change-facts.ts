/** Gathers the facts from which the domain names a change's effects. A preview and its sync use the same. */
import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';
import { TenantUnitOfWork, type TenantTx } from '../../database/tenant-unit-of-work';
import { listMachineSets } from '../../domain/clusters/list-machine-sets';
import { listEffects } from '../../domain/consent/list-effects';
import { listLeavingMachines, type RunningMachine } from '../../domain/preview/leaving-machines';
import type { Effect } from '../../domain/shared/effect';
import type { MachineStorage } from '../../domain/storage/local-volumes';
import { findReverts } from '../../domain/templates/writers/writer-record';
import { ClusterMachineRepository } from '../clusters/machines/cluster-machine.repository';
import { ClusterVolumes } from '../clusters/ports/cluster-volumes';
import { RequestedClassRepository } from '../machines/requested-class.repository';
import { changeOf } from './check-writers';
import type { ChangeTerms, TemplateSource } from './ports/template-compiler';
import type { SyncPlan } from './sync-plan';
import type { ReviewedTemplate } from './plan-sync';
import { claimConsequences, type ManifestChange } from '../../domain/preview/manifest-consequences';
import type { OwnedClaim } from '../../domain/storage/owned-claims';

type Specs = Pick<SyncPlan, 'spec' | 'existing'>;
type Reviewed = Pick<ReviewedTemplate, 'spec' | 'existing' | 'review'>;

/** The machines whose storage was asked for, and what those that can have any hold. */
export interface StorageReading {
  readonly hostnames: readonly string[];
  readonly found: readonly MachineStorage[];
  /** Undefined unless they were listed, which happens if the change deletes objects. */
  readonly claims: readonly OwnedClaim[] | undefined;
}

export interface MachineFacts {
  readonly machines: readonly RunningMachine[];
  readonly storage: StorageReading;
}

@Injectable()
export class ChangeFacts {
  constructor(
    private readonly work: TenantUnitOfWork,
    private readonly machines: ClusterMachineRepository,
    private readonly requests: RequestedClassRepository,
    private readonly volumes: ClusterVolumes,
  ) {}

  /** Lists the cluster's machines, and marks those that the user chose to remove first. */
  async running(tx: TenantTx, { existing }: Specs, source: TemplateSource): Promise<RunningMachine[]> {
    if (existing === undefined) {
      return [];
    }
    const { items } = await this.machines.list(tx, existing.id, { size: 10_000, after: undefined });
    const classes = await this.requests.classesOf(existing.id);
    return items.map((machine) => ({
      ...machine,
      className: classes.get(machine.id),
      isChosen: source.removeFirst?.includes(machine.name) === true,
    }));
  }

  /** What the machines hold that the change may remove, and the `pending` ones. Call it outside a transaction. */
  async storage(
    specs: Reviewed,
    machines: readonly RunningMachine[],
    pending: readonly string[] = [],
  ): Promise<StorageReading> {
    const hostnames = [...new Set([...pending, ...leaving(specs, machines)])];
    const { existing, review } = specs;
    if (existing === undefined) {
      return { hostnames, found: [], claims: undefined };
    }
    const [found, claims] = await Promise.all([
      this.volumes.read(existing.id, hostnames),
      review.possibleOwners.length === 0 ? undefined : this.volumes.listOwnedClaims(existing.id),
    ]);
    return { hostnames, found, claims };
  }

  /** Reads the storage for a sync that has not locked the cluster yet. */
  async storageBeforeSync(
    tenantId: string,
    specs: Reviewed,
    source: TemplateSource,
  ): Promise<StorageReading> {
    const machines = changesSets(specs)
      ? await this.work.run(tenantId, (tx) => this.running(tx, specs, source))
      : [];
    return this.storage(specs, machines);
  }

  /** The effects of a sync that has locked the cluster. */
  async effectsOfSync(
    tx: TenantTx,
    plan: SyncPlan,
    request: ChangeRequest,
    storage: StorageReading,
  ): Promise<Effect[]> {
    const machines = changesSets(plan) ? await this.running(tx, plan, request.source) : [];
    return effectsOf(plan, request, { machines, storage });
  }
}

export interface ChangeRequest extends Pick<ChangeTerms, 'writer'> {
  readonly source: TemplateSource;
}

/** A refused change has neither an action nor a plan for its addresses. */
export function effectsOf(
  change: Specs & ManifestChange & Partial<Pick<SyncPlan, 'action' | 'addresses'>>,
  { source, writer }: ChangeRequest,
  { machines, storage }: MachineFacts,
): Effect[] {
  const { spec, existing, action, objects, possibleOwners, addresses } = change;
  if (existing === undefined || action === 'none') {
    return [];
  }
  // A machine that has joined the leaving ones since the reading may hold anything.
  const unread = leaving(change, machines)
    .filter((hostname) => !storage.hostnames.includes(hostname))
    .map((hostname): MachineStorage => ({ hostname, hasDataDisk: false, volumes: undefined }));
  return listEffects({
    before: existing.spec,
    after: spec,
    machines,
    storage: [...storage.found, ...unread],
    others: [
      ...objects,
      ...claimConsequences(possibleOwners, storage.claims, source.isReduced),
      ...(addresses?.consequences ?? []),
    ],
    reverts: findReverts(existing.writers ?? {}, changeOf(change), writer),
    isScaling: source.isScaling === true,
  });
}

const leaving = ({ existing, spec }: Specs, machines: readonly RunningMachine[]): readonly string[] =>
  existing === undefined ? [] : listLeavingMachines(existing.spec, spec, machines).names;

/** No machine leaves unless a set's source changes. */
function changesSets({ existing, spec }: Specs): boolean {
  const [before, after] = [existing?.spec ?? spec, spec].map((one) =>
    listMachineSets(one).map(({ name, source }) => ({ name, source })),
  );
  return !isDeepStrictEqual(before, after);
}
