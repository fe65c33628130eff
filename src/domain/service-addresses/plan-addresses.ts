/** Decides what a template's `features.serviceAddresses` assigns and releases. */
import { rangeOf } from '../clusters/autoscale-range';
import type { ClusterSpec, MachineSetSpec } from '../clusters/cluster-spec';
import { counted } from '../shared/counted';
import type { Violation } from '../shared/errors';
import type { AddressRange } from './address-range';
import { addressesOf, type Assignment } from './assignment';
import { freeAddresses, type Claimant, type Supply } from './free-addresses';
import type { Consequence } from '../shared/consequence';

const PATH = 'Cluster.features.serviceAddresses';

/** A provider that has, or once had, a range. */
export interface AddressProvider extends Pick<Supply, 'restsFrom'> {
  readonly id: string;
  /** Its offered classes, without those that the tenant's own hide. */
  readonly classNames: readonly string[];
  /** Null if it is refused, or no agent has one any more. */
  readonly range: AddressRange | null;
  readonly isVerified: boolean;
  readonly appliedRevision: bigint;
}

export interface AddressFacts extends Pick<Supply, 'assignments' | 'machines'> {
  readonly providers: readonly AddressProvider[];
}

export interface AddressChange extends Pick<Claimant, 'granted'> {
  readonly tenantId: string;
  readonly spec: ClusterSpec;
  readonly existing: { readonly id: string; readonly spec: ClusterSpec } | undefined;
}

export interface AddressPlan {
  readonly providerId?: string | undefined;
  readonly added: readonly string[];
  readonly released: readonly Assignment[];
  readonly violations: readonly Violation[];
  /** Why the provider cannot supply the addresses now. */
  readonly shortage?: string | undefined;
  readonly warnings: readonly Violation[];
  readonly consequences: readonly Consequence[];
}

export const NO_ADDRESSES: AddressPlan = {
  added: [],
  released: [],
  violations: [],
  warnings: [],
  consequences: [],
};

export const wantedAddresses = (spec: ClusterSpec | undefined): number =>
  spec?.features.serviceAddresses ?? 0;

const describeCount = (count: number): string => counted(count, 'service address', 'service addresses');

/** The pools whose workers can announce the provider's addresses. */
export const poolsOn = (provider: AddressProvider | undefined, { workers }: ClusterSpec): MachineSetSpec[] =>
  workers.filter(
    ({ source }) => source.kind === 'class' && provider?.classNames.includes(source.className) === true,
  );

/** All addresses of a cluster are of one provider: at first, that of its first pool that has a range. */
export function providerOf(
  providers: readonly AddressProvider[],
  spec: ClusterSpec,
  [oldest]: readonly Assignment[],
): AddressProvider | undefined {
  if (oldest !== undefined) {
    return providers.find(({ id }) => id === oldest.providerId);
  }
  return spec.workers.flatMap((pool) =>
    providers.filter((one) => one.range !== null && poolsOn(one, spec).includes(pool)),
  )[0];
}

export function planAddresses(change: AddressChange, facts: AddressFacts): AddressPlan {
  const { spec, existing } = change;
  const held = addressesOf(facts.assignments, existing?.id);
  const provider = providerOf(facts.providers, spec, held);
  const wanted = wantedAddresses(spec);
  const released = held.slice(wanted);
  const missing = wanted - held.length;
  const supplied = missing > 0 ? supply(change, facts, provider, missing) : {};
  return {
    ...NO_ADDRESSES,
    providerId: provider?.id,
    released,
    warnings: wanted > 0 && provider !== undefined ? warnOfPools(change, provider, held.length) : [],
    consequences: [
      ...released.map(({ address }) => ({
        what: `service address ${address} released; it can then go to another tenant`,
        destructive: true,
      })),
      ...(missing > 0 ? [{ what: `Assigns ${describeCount(missing)}`, destructive: false }] : []),
    ],
    ...supplied,
  };
}

function supply(
  { tenantId, spec, existing, granted }: AddressChange,
  facts: AddressFacts,
  provider: AddressProvider | undefined,
  count: number,
): Partial<AddressPlan> {
  if (provider === undefined || provider.range === null) {
    return { violations: [unsupported(spec, facts.providers, provider !== undefined)] };
  }
  if (!provider.isVerified) {
    return { shortage: 'the provider has yet to report which service addresses are in use' };
  }
  const free = freeAddresses(
    { ...facts, range: provider.range, restsFrom: provider.restsFrom },
    { tenantId, clusterId: existing?.id, sourceId: spec.controlPlane.bootstrapSpec?.clusterUUID, granted },
  );
  return free.length < count
    ? {
        shortage: `the provider does not have ${counted(count, 'more free service address', 'more free service addresses')}`,
      }
    : { added: free.slice(0, count) };
}

/** It names classes, because a tenant must not learn the names of the platform's providers. */
function unsupported(
  { workers }: ClusterSpec,
  providers: readonly AddressProvider[],
  hasSome: boolean,
): Violation {
  const used = new Set(workers.flatMap(({ source }) => (source.kind === 'class' ? source.className : [])));
  const usable = providers.flatMap(({ range, classNames }) => (range === null ? [] : classNames));
  const ask = 'Ask the platform operator to give the provider a range of service addresses.';
  const violation = { path: PATH, code: 'SERVICE_ADDRESSES_UNSUPPORTED' };
  if (hasSome) {
    return {
      ...violation,
      reason: "The provider of the cluster's service addresses assigns no more.",
      remedy: ask,
    };
  }
  return {
    ...violation,
    reason:
      used.size === 0
        ? 'Service addresses need a pool of a machine class that the platform offers.'
        : `The provider of machine class ${[...used].join(' or ')} has no service addresses.`,
    remedy: usable.length === 0 ? ask : `Add a pool of one of these classes: ${usable.join(', ')}.`,
  };
}

function hasWorkers({ source }: MachineSetSpec): boolean {
  return source.kind === 'class' && (rangeOf(source)?.max ?? source.size) !== 0;
}

function warnOfPools(
  { spec, existing }: AddressChange,
  provider: AddressProvider,
  held: number,
): Violation[] {
  const pools = poolsOn(provider, spec);
  if (!pools.some(hasWorkers)) {
    const classes = provider.classNames.join(', ');
    return [
      {
        path: PATH,
        code: 'SERVICE_ADDRESSES_UNREACHABLE',
        reason: 'No worker would be on the provider of the service addresses, so none could announce them.',
        remedy: classes === '' ? 'Remove the field.' : `Keep a worker of one of these classes: ${classes}.`,
      },
    ];
  }
  const namesOf = (sets: readonly MachineSetSpec[]): string =>
    sets
      .map(({ name }) => name)
      .sort()
      .join();
  const isOutdated =
    existing !== undefined &&
    held > 0 &&
    (held !== wantedAddresses(spec) || namesOf(poolsOn(provider, existing.spec)) !== namesOf(pools));
  return isOutdated
    ? [
        {
          path: PATH,
          code: 'METALLB_OBJECTS_CHANGE',
          reason: "This changes the cluster's service addresses, or the pools that can announce them.",
          remedy: `Afterwards, run: quorate cluster address metallb ${spec.name} | kubectl apply -f -`,
        },
      ]
    : [];
}
