/** What lies between a managed cluster's template and its machines: requests to providers, and the platform's patches. */
import type { MachineRequestSet, ReadOnlyPatch } from '../../api/api-types';
import { isTable, printList, type ListShape } from '../../output/print-result';
import { relativeAge } from '../../output/relative-age';
import type { Session } from '../session';

interface RequestRow {
  readonly set: MachineRequestSet;
  /** Undefined for a set without requests. */
  readonly request: MachineRequestSet['requests'][number] | undefined;
}

function stateCell({ request }: RequestRow): string {
  if (request === undefined) {
    return '';
  }
  const { state, step, removing } = request;
  const detail = step ?? (removing && !state.startsWith('Deprovision') ? 'to be removed' : null);
  return detail === null ? state : `${state} (${detail})`;
}

const NO_SETS = 'No matching MachineRequestSets.';

const requestShape = (now: number): ListShape<RequestRow> => ({
  noun: 'request',
  name: ({ set, request }) => request?.name ?? set.name,
  none: NO_SETS,
  columns: [
    {
      title: 'CLUSTER',
      cell: ({ set }) => (set.tenant === null ? set.cluster : `${set.tenant}/${set.cluster}`),
    },
    { title: 'SET', cell: ({ set }) => set.name },
    { title: 'WANTED', cell: ({ set }) => set.replicas, wide: true },
    { title: 'REQUEST', cell: ({ request }) => request?.name },
    { title: 'PROVIDER', cell: ({ set, request }) => (request ?? set).provider },
    { title: 'STATE', cell: stateCell },
    { title: 'AGENT', cell: ({ request }) => request?.agent },
    { title: 'ATTEMPTS', cell: ({ request }) => request?.attempts },
    { title: 'MACHINE', cell: ({ request }) => request?.machine?.ref },
    { title: 'FAILURE DOMAIN', cell: ({ request }) => request?.machine?.failureDomain, wide: true },
    { title: 'AGE', cell: ({ set, request }) => relativeAge((request ?? set).createdAt, now), wide: true },
    { title: 'LAST ERROR', cell: ({ request }) => request?.lastError?.message },
  ],
});

interface SetFlags {
  readonly tenant?: string;
  readonly cluster?: string;
  readonly provider?: string;
}

export async function requestSets(session: Session, { tenant, cluster, provider }: SetFlags): Promise<void> {
  const sets = await session.api.list('/fleet/request-sets', { query: { tenant, cluster, provider } });
  if (!isTable(session.format)) {
    await printList(session, sets, {
      noun: 'request-set',
      name: ({ name }) => name,
      none: NO_SETS,
      columns: [],
    });
    return;
  }
  const rows = sets.flatMap((set): RequestRow[] =>
    set.requests.length === 0
      ? [{ set, request: undefined }]
      : set.requests.map((request) => ({ set, request })),
  );
  await printList(session, rows, requestShape(session.now));
}

const PATCH_SHAPE: ListShape<ReadOnlyPatch> = {
  noun: 'patch',
  name: ({ name }) => name,
  none: 'The cluster has no machine yet, so no patch applies.',
  columns: [
    { title: 'ROLE', cell: ({ role }) => role },
    { title: 'WEIGHT', cell: ({ weight }) => weight },
    { title: 'NAME', cell: ({ name }) => name },
    { title: 'ORIGIN', cell: ({ origin }) => origin },
    { title: 'MACHINES', cell: ({ machines }) => machines.join(', '), wide: true },
    { title: 'FIELDS', cell: ({ fields }) => fields.join(', ') },
  ],
};

export async function patches(session: Session, cluster: string): Promise<void> {
  const { items } = await session.api.get('clusters/{cluster}/read-only-patches', { cluster });
  await printList(session, items, PATCH_SHAPE);
}
