/** `quorate fleet capacity`, and the part of `quorate provider get` that it shares. */
import type { FleetCapacity, ProviderCapacity } from '../../api/api-types';
import { printText } from '../../output/print-result';
import { renderTable } from '../../output/render-table';
import { GIB } from '../../units';
import type { Session } from '../session';

type Resource = ProviderCapacity['memory'];
type Place = Pick<ProviderCapacity, 'memory' | 'cpus' | 'storage' | 'addresses' | 'placed'> & {
  readonly name: string;
};

/** Without a report, only what Quorate has placed there is known. */
function usedText(resource: Resource, placed: number, unit = 1): string {
  const amount = (count: number): string => `${Math.round(count / unit)}`;
  return resource === null
    ? `${amount(placed)} of ?`
    : `${amount(resource.promised)} of ${amount(resource.total)}`;
}

const placesTable = (title: string, places: readonly Place[]): string =>
  renderTable(places, [
    { title, cell: ({ name }) => name },
    { title: 'MACHINES', cell: ({ placed }) => placed.machines },
    { title: 'MEMORY GIB', cell: ({ memory, placed }) => usedText(memory, placed.memoryBytes, GIB) },
    { title: 'CPUS', cell: ({ cpus, placed }) => usedText(cpus, placed.cpus) },
    { title: 'STORAGE GIB', cell: ({ storage, placed }) => usedText(storage, placed.diskBytes, GIB) },
    { title: 'ADDRESSES', cell: ({ addresses, placed }) => usedText(addresses, placed.machines) },
  ]).trimEnd();

const roomText = (room: readonly { readonly name: string; readonly fits: number | null }[]): string =>
  room.every(({ fits }) => fits === null)
    ? 'not known'
    : room.map(({ name, fits }) => `${fits ?? 'any number of'} ${name}`).join(' or ');

const remarksOf = ({ warnings, notes, sharesWith, failureDomains }: ProviderCapacity): string[] => [
  ...warnings.map((warning) => `Warning: ${warning}`),
  ...failureDomains.flatMap(({ name, closure }) =>
    closure ? `${name} was closed to new machines by ${closure.by}: ${closure.reason}` : [],
  ),
  ...notes,
  ...(sharesWith.length === 0
    ? []
    : [`It shares hosts, storage or addresses with ${sharesWith.join(', ')}.`]),
];

export function providerCapacityLines(capacity: ProviderCapacity): string[] {
  const domains = capacity.failureDomains.map((domain) => ({
    ...domain,
    name: `${domain.name ?? '-'}${domain.problem === null ? '' : ` (${domain.problem})`}`,
  }));
  return [
    `Room for more: ${roomText(capacity.room)}`,
    ...remarksOf(capacity),
    ...(domains.length === 0 ? [] : [placesTable('FAILURE DOMAIN', domains)]),
  ];
}

function fleetText({ sizes, unreported, providers }: FleetCapacity): string {
  const lines = [
    `Room for more control planes: ${roomText(sizes)}`,
    ...(unreported.length === 0 ? [] : [`Not counted, for lack of a report: ${unreported.join(', ')}`]),
    '',
    placesTable('PROVIDER', providers),
    ...providers.flatMap((provider) => [
      '',
      `${provider.name}: room for more: ${roomText(provider.room)}`,
      ...remarksOf(provider).map((remark) => `  ${remark}`),
    ]),
  ];
  return `${lines.join('\n')}\n`;
}

export async function capacity(session: Session): Promise<void> {
  await printText(session, await session.api.get('/fleet/capacity'), 'fleet/capacity', fleetText);
}
