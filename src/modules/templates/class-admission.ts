import { Injectable } from '@nestjs/common';
import { refuseUnlimited } from '../../domain/clusters/check-unavailable-fields';
import type { ClusterSpec, MachineSetSpec } from '../../domain/clusters/cluster-spec';
import { setPath } from '../../domain/clusters/set-path';
import { isOfferSafe } from '../../domain/providers/check-offer';
import { countMachines, withWanted, type ClassHolding } from '../../domain/quota/offered-machines';
import { DomainError, type Violation } from '../../domain/shared/errors';
import { Config } from '../../platform/config/config';
import { TemplateReferencesRepository } from './template-references.repository';
import { OfferedClassRepository } from '../machines/offered-classes/offered-class.repository';
import { visibleOffers, type VisibleOffer } from '../machines/offered-classes/visible-offers';
import { TenantProviderRepository } from '../providers/tenant-provider.repository';
import { currentReach } from '../../database/cluster-reach';
import type { TenantTx } from '../../database/tenant-unit-of-work';
import { rangeOf } from '../../domain/clusters/autoscale-range';
import { refuseAutoscaledSelector } from '../../domain/autoscaling/check-autoscale';
import type { MachineShape } from '../../domain/sizes/size-tiers';

interface ClassUse {
  readonly set: MachineSetSpec;
  readonly className: string;
  readonly wanted: number;
}

export interface ClassVerdict {
  readonly violations: readonly Violation[];
  /** The tenant's quota of each offered class. */
  readonly limits: ReadonlyMap<string, number>;
  /** The shapes that the caller may read, of the classes whose machines a provider creates. */
  readonly shapes: ReadonlyMap<string, MachineShape>;
  /** For a template without errors. Throws QUOTA_EXCEEDED or MACHINE_CLASS_UNAVAILABLE. */
  readonly admit: () => void;
}

/** Checks the machine classes that a template names: the tenant's own, and those that the platform offers. */
@Injectable()
export class ClassAdmission {
  constructor(
    private readonly config: Config,
    private readonly references: TemplateReferencesRepository,
    private readonly offered: OfferedClassRepository,
    private readonly providers: TenantProviderRepository,
  ) {}

  /** With `hold`, the verdict stays true until the transaction ends, and the tenant's other syncs wait. */
  async check(tx: TenantTx, spec: ClusterSpec, hold = false): Promise<ClassVerdict> {
    const uses = [spec.controlPlane, ...spec.workers].flatMap((set): ClassUse[] => {
      const { source } = set;
      return source.kind === 'class'
        ? [{ set, className: source.className, wanted: source.size === 'unlimited' ? 0 : source.size }]
        : [];
    });
    if (uses.length === 0) {
      return { violations: [], limits: new Map(), shapes: new Map(), admit: () => undefined };
    }
    if (hold) {
      await this.offered.hold(tx);
    }
    const own = await this.references.knownClasses(
      tx,
      uses.map(({ className }) => className),
    );
    const others = uses.filter(({ className }) => !own.has(className));
    const found =
      others.length === 0 ? { classes: [], holdings: [] } : await this.offered.offeredTo(tx.tenantId);
    const offers = visibleOffers(found);
    const isOffered = (className: string): boolean => offers.some(({ name }) => name === className);
    // A cluster-scoped caller may not read the tenant's providers.
    const isHelpDue = currentReach() === undefined && !others.every(({ className }) => isOffered(className));
    const providers = isHelpDue ? await this.providers.list(tx, { size: 1, after: undefined }) : undefined;
    const violations = uses.flatMap((use) => {
      const kind = own.get(use.className);
      if (kind !== undefined) {
        return kind === 'provider' ? refuseUnlimited(use.set) : refuseAutoscaledSelector(use.set);
      }
      if (!isOffered(use.className)) {
        return [this.unknown(use, offers, providers?.items[0]?.name)];
      }
      return use.set.role === 'worker' ? refuseUnlimited(use.set) : [forWorkersOnly(use)];
    });
    const admit = (): void => {
      const sets = others.map((use) => ({ ...use, set: use.set.name, range: rangeOf(use.set.source) }));
      const after = withWanted(found.holdings, spec.name, sets);
      offers.forEach((offer) => admitGrowth(offer, after));
    };
    const usable = offers.filter(({ name }) => !own.has(name));
    const shapes = new Map([
      ...usable.map(({ name, shape }) => [name, shape] as const),
      ...(await this.ownShapes(tx, own)),
    ]);
    return { violations, limits: new Map(usable.map(({ name, limit }) => [name, limit])), shapes, admit };
  }

  private async ownShapes(
    tx: TenantTx,
    own: ReadonlyMap<string, 'provider' | 'selector'>,
  ): Promise<(readonly [string, MachineShape])[]> {
    const names = [...own].flatMap(([name, kind]) => (kind === 'provider' ? name : []));
    return names.length === 0 || currentReach() !== undefined ? [] : this.references.classShapes(tx, names);
  }

  private unknown(
    { set, className }: ClassUse,
    offers: readonly VisibleOffer[],
    provider?: string,
  ): Violation {
    const use =
      offers.length > 0 && set.role === 'worker'
        ? `Use a class that the platform offers: ${offers.map(({ name }) => name).join(', ')}`
        : 'Use a class from quorate machine-class list';
    const convert =
      offers.length > 0
        ? ' To run an Omni template on a managed control plane and offered classes, use quorate template sync --convert.'
        : '';
    return {
      path: `${setPath(set)}.machineClass.name`,
      code: 'MACHINE_CLASS_UNKNOWN',
      reason: `Machine class ${JSON.stringify(className)} not found.`,
      remedy: `${use}. Or ${this.howToGetClass(className, provider)}.${convert}`,
      missing: className,
    };
  }

  /** Suggests only what works on this installation. */
  howToGetClass(name = 'NAME', provider?: string): string {
    const { LINK_URL, TENANT_PROVIDERS } = this.config.values;
    const create = `quorate machine-class create ${/^[a-z0-9-]{1,63}$/.test(name) ? name : 'NAME'}`;
    if (LINK_URL !== undefined && provider === undefined) {
      return `create one for machines that you have joined: ${create} --selector LABELS`;
    }
    return TENANT_PROVIDERS || provider !== undefined
      ? `create one on a provider of your own: ${create} --provider ${provider ?? 'PROVIDER'}`
      : 'ask the platform operator to offer one';
  }
}

const forWorkersOnly = ({ set, className }: ClassUse): Violation => ({
  path: `${setPath(set)}.machineClass.name`,
  code: 'MACHINE_CLASS_FOR_WORKERS',
  reason: `The platform offers machine class ${className} only for workers.`,
  remedy: 'Use a managed control plane, or a machine class of your own.',
});

/** A tenant that is over its quota may still keep or reduce its machines. */
function admitGrowth(offer: VisibleOffer, after: readonly ClassHolding[]): void {
  const { name, limit, used } = offer;
  const wanted = countMachines(after, name);
  if (wanted <= used) {
    return;
  }
  if (wanted > limit) {
    const asked = countMachines(
      after.map((holding) => ({ ...holding, held: 0 })),
      name,
    );
    const old = asked < wanted ? ', counting removed workers until they are destroyed' : '';
    throw new DomainError(
      'limited',
      'QUOTA_EXCEEDED',
      `the quota is ${limit} machines of class ${name}; ${wanted} requested${old}`,
    );
  }
  if (!isOfferSafe(offer)) {
    throw new DomainError(
      'refused',
      'MACHINE_CLASS_UNAVAILABLE',
      `machine class ${name} cannot supply new machines now`,
    );
  }
}
