/** The MachineRequestSets of a cluster or a provider, with their requests. */
import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { requestSetsQuery, type RequestSet, type RequestSetFilter } from '../../api/fleet';
import { ClusterLink } from '../../ui/cluster-link';
import { counted, shapeText, titleOfSet } from '../../ui/format';
import { Listing } from '../../ui/lists/listing';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { Empty, Section } from '../../ui/page';
import { State, type Tone } from '../../ui/state';
import { Age } from '../../ui/time';

type Request = RequestSet['requests'][number];

const TONES: Readonly<Record<string, Tone>> = {
  Provisioned: 'ok',
  Joined: 'ok',
  Failed: 'bad',
  Deprovisioned: 'idle',
};

const RequestState = ({ request: { state, step, removing, lastError } }: { request: Request }) => (
  <>
    <State state={state} tone={TONES[state] ?? 'busy'} />
    {step !== null && <Note>{step}</Note>}
    {removing && !state.startsWith('Deprovision') && <Note>To be removed</Note>}
    {lastError !== null && (
      <Note>
        {lastError.message} (<Age at={lastError.at} ago />)
      </Note>
    )}
  </>
);

const providerLink = (name: string) => <Link to={`/platform/providers/${name}`}>{name}</Link>;

const Requests = ({ requests }: { requests: readonly Request[] }) => (
  <PlainTable
    rows={requests}
    idOf={({ name }) => name}
    cells={{
      Request: ({ name }) => name,
      State: (request) => <RequestState request={request} />,
      Provider: ({ provider }) => providerLink(provider),
      Agent: ({ agent }) => agent ?? '–',
      Attempts: ({ attempts }) => attempts,
      Machine: ({ machine }) =>
        machine === null ? (
          '–'
        ) : (
          <>
            {machine.ref}
            {machine.failureDomain !== null && <Note>on {machine.failureDomain}</Note>}
          </>
        ),
      Age: ({ createdAt }) => <Age at={createdAt} />,
    }}
  />
);

/** Each set is a section. */
export function RequestSets(filter: RequestSetFilter) {
  return (
    <Listing
      query={useInfiniteQuery(requestSetsQuery(filter))}
      empty={
        <Empty title="No machine requests">
          Requests appear when a cluster asks a provider for machines.
        </Empty>
      }
    >
      {(sets) =>
        sets.map(({ id, name, tenant, cluster, provider, replicas, shape, requests }) => (
          <Section
            key={id}
            title={
              filter.cluster === undefined
                ? `${titleOfSet(name)} of ${tenant === null ? cluster : `${tenant}/${cluster}`}`
                : titleOfSet(name)
            }
            aside={
              <span className="q-dim">
                {filter.cluster === undefined && tenant !== null && (
                  <>
                    <ClusterLink tenant={tenant} cluster={cluster} /> ·{' '}
                  </>
                )}
                Wants {counted(replicas, 'machine')} with {shapeText(shape)} from {providerLink(provider)}
              </span>
            }
          >
            {requests.length === 0 ? <Empty title="No requests" /> : <Requests requests={requests} />}
          </Section>
        ))
      }
    </Listing>
  );
}
