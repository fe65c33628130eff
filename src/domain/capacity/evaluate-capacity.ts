/** Judges each platform provider's room. One without a current report is never taken for full. */
import { counted } from '../shared/counted';
import { formatTime } from '../shared/format-time';
import type { MachineShape, SizeTier } from '../sizes/size-tiers';
import { currentDomains, type CapacityReport, type DomainCapacity } from './capacity-report';
import { noteIgnoredClosures, withClosed, type ClosableProvider } from './closed-domains';
import { countGroups, largestFirst, type GroupRoom, type MachineGroup } from './count-room';
import { RoomLedger } from './room-ledger';

/** Machines of one shape that Quorate has placed in one failure domain. */
export interface PlacedMachines extends MachineGroup {
  readonly domain: string;
}

export interface ProviderLoad extends ClosableProvider {
  readonly hasAlias: boolean;
  readonly isLost: boolean;
  readonly offeredClasses: readonly { readonly name: string; readonly shape: MachineShape }[];
  /** The newest report of its active agents. */
  readonly report: CapacityReport | null;
  readonly placed: readonly PlacedMachines[];
  /** The tenants' machines that it has refused for lack of room, and has yet to create. */
  readonly refused: number;
}

export interface Room extends GroupRoom {
  readonly kind: 'size' | 'class';
  readonly name: string;
}

export interface CapacityVerdict {
  /** Empty without a current report. */
  readonly room: readonly Room[];
  /** Each is a reason to alert the operator. */
  readonly warnings: readonly string[];
  readonly notes: readonly string[];
}

const SINGLE_HOST = 'It has a single host, so no machine can be replaced while that host is down.';

/** What a lost provider reports is of no use. */
export function usableDomains(provider: ProviderLoad, now: Date): readonly DomainCapacity[] | undefined {
  const domains = provider.isLost ? undefined : currentDomains(provider.report, now);
  return domains && withClosed(domains, provider.closed);
}

/** @param all every provider of the platform, because others may have machines on the same hosts. */
export function evaluateCapacity(
  provider: ProviderLoad,
  all: readonly ProviderLoad[],
  sizes: readonly SizeTier[],
  now: Date,
): CapacityVerdict {
  const { refused, hasAlias, offeredClasses } = provider;
  const refusals = refused > 0 ? [`It has refused ${counted(refused, 'machine')} for lack of room.`] : [];
  const domains = usableDomains(provider, now);
  if (domains === undefined) {
    const notes = [describeSilence(provider), ...noteIgnoredClosures(provider)];
    return { room: [], warnings: provider.isLost ? [] : refusals, notes };
  }
  const room: Room[] =
    offeredClasses.length > 0
      ? offeredClasses.map(({ name, shape }) => ({
          kind: 'class',
          name,
          ...countGroups(domains, { machines: 1, shape }),
        }))
      : sizes.map((size) => ({ kind: 'size', name: size.name, ...countGroups(domains, size) }));
  const isFull =
    (hasAlias || offeredClasses.length > 0) && room.length > 0 && room.every(({ fits }) => fits === 0);
  const full = `No further ${offeredClasses.length > 0 ? 'worker' : 'control plane'} fits.`;
  const used = domains.filter(({ name }) => provider.placed.some(({ domain }) => domain === name));
  const isSingle = domains.length === 1;
  return {
    room,
    warnings: [...refusals, ...(isFull ? [full] : []), ...(isSingle ? [] : warnOfHostLoss(used, all, now))],
    notes: [...(isSingle ? [SINGLE_HOST] : []), ...noteIgnoredClosures(provider)],
  };
}

function describeSilence({ report, isLost }: ProviderLoad): string {
  if (isLost) {
    return 'It was declared lost, so its room does not count.';
  }
  return report === null
    ? 'It reports no capacity, so only the machines that Quorate has placed there are known.'
    : `It has reported no capacity since ${formatTime(new Date(report.reportedAt))}, so its room is not known.`;
}

/** Of these hosts, names the one that would leave the most machines without a replacement. */
function warnOfHostLoss(
  domains: readonly DomainCapacity[],
  all: readonly ProviderLoad[],
  now: Date,
): string[] {
  const [worst] = domains
    .map((host) => ({ host: host.name, ...replaceMachinesOf(host, all, now) }))
    .sort((a, b) => b.left - a.left);
  return worst === undefined || worst.left === 0
    ? []
    : [
        `If ${worst.host} fails, the other hosts have no room for ${worst.left} of its ${counted(worst.machines, 'machine')}.`,
      ];
}

/** Each machine is replaced by its own provider. One that has no other host is left out, because room would not help it. */
export function replaceMachinesOf(
  host: DomainCapacity,
  all: readonly ProviderLoad[],
  now: Date,
): { readonly machines: number; readonly left: number } {
  const groups = all.flatMap((provider) => {
    const domains = usableDomains(provider, now) ?? [];
    const own = domains.find((domain) => isSameHost(domain, host));
    const others = domains.filter((domain) => domain !== own);
    return provider.placed
      .filter(({ domain }) => domain === own?.name && others.length > 0)
      .map((group) => ({ ...group, others }));
  });
  const ledger = new RoomLedger();
  let machines = 0;
  let left = 0;
  for (const group of largestFirst(groups)) {
    machines += group.machines;
    left +=
      group.machines - ledger.place(group.others, { shape: group.shape, isRepair: true }, group.machines);
  }
  return { machines, left };
}

/** Providers share a host if they share its memory. */
export const isSameHost = (a: DomainCapacity, b: DomainCapacity): boolean =>
  a === b || (a.memory !== undefined && a.memory.id === b.memory?.id);
