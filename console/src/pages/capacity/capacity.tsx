/** The room on the platform's providers, for the fleet and for one provider. */
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { capacityQuery } from '../../api/fleet';
import { useAllRows } from '../../api/paging';
import { PLATFORM } from '../../api/platform';
import { providersQuery } from '../../api/tenant';
import { Known } from '../../ui/known';
import { bytes, grouped } from '../../ui/format';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { Meter, toneOfUse } from '../../ui/meter';
import { Notice } from '../../ui/notice';
import { Section } from '../../ui/page';
import { ProviderHealth } from '../../ui/state';
import { TimedText } from '../../ui/time';
import { ClosureButton } from './closure-button';
import classes from './capacity.module.css';

type Capacity = Schemas['ProviderCapacity'];
type Place = Pick<Capacity, 'memory' | 'cpus' | 'storage' | 'addresses' | 'placed'>;

/** Without a report, only what Quorate has placed there is known. */
function amountOf(
  label: string,
  resource: Capacity['memory'],
  placed: number,
  format: (count: number) => string,
): ReactNode {
  if (resource === null) {
    return (
      <span className={classes.amount}>
        {format(placed)}
        <Note>Unknown total</Note>
      </span>
    );
  }
  const { total, promised, available } = resource;
  if (available === null) {
    return (
      <Meter label={label} used={promised} limit={total} format={format} tone="idle">
        <Note>Not enforced</Note>
      </Meter>
    );
  }
  const isOvercommitted = available > 0 && promised + available > total;
  return (
    <Meter
      label={label}
      used={promised}
      limit={total}
      format={format}
      tone={toneOfUse(promised, promised + available)}
    >
      <Note>
        {format(available)} {isOvercommitted ? 'with overcommit' : 'available'}
      </Note>
    </Meter>
  );
}

const AMOUNTS = {
  Machines: ({ placed }: Place) => grouped(placed.machines),
  Memory: ({ memory, placed }: Place) => amountOf('Memory', memory, placed.memoryBytes, bytes),
  CPUs: ({ cpus, placed }: Place) => amountOf('CPUs', cpus, placed.cpus, grouped),
  Storage: ({ storage, placed }: Place) => amountOf('Storage', storage, placed.diskBytes, bytes),
  Addresses: ({ addresses, placed }: Place) => amountOf('Addresses', addresses, placed.machines, grouped),
};

interface Fit {
  readonly name: string;
  readonly fits: number | null;
  readonly kind?: 'size' | 'class';
  readonly spread?: number | null;
}

const Room = ({ room, hasHosts = false }: { room: readonly Fit[]; hasHosts?: boolean }) =>
  room.some(({ fits }) => fits !== null) && (
    <dl className={classes.room} aria-label="Room for more">
      {room.map(({ name, fits, kind = 'size', spread = null }) => (
        <div key={name}>
          <dt>
            {kind === 'size' ? 'Size' : 'Class'} {name}
          </dt>
          <dd>
            <strong className="q-number">{fits === null ? 'No limit' : `${grouped(fits)} more`}</strong>
            {hasHosts && spread !== null && spread !== fits && (
              <Note>{grouped(spread)} on separate hosts</Note>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );

const providerLink = (name: string): ReactNode => <Link to={`/platform/providers/${name}`}>{name}</Link>;

/** The warnings of one provider, or of all. */
export function CapacityWarnings({ provider }: { provider?: string }) {
  const { data } = useQuery(capacityQuery);
  return data?.providers
    .filter(({ name, warnings }) => warnings.length > 0 && (provider ?? name) === name)
    .map(({ name, warnings }) => (
      <Notice key={name} tone="warn">
        <p>
          {provider === undefined ? <>The provider {providerLink(name)}</> : 'It'} lacks capacity.{' '}
          {warnings.join(' ')}
        </p>
      </Notice>
    ));
}

function CapacitySection({ children }: { children: (capacity: Schemas['FleetCapacity']) => ReactNode }) {
  const { data, error, refetch } = useQuery(capacityQuery);
  return (
    <Section
      title="Capacity"
      aside={<span className="q-dim">Allocated to VMs, including those that are not Quorate’s</span>}
    >
      <Known of={{ data, error, refetch }} rows={2}>
        {children}
      </Known>
    </Section>
  );
}

export function FleetCapacity() {
  const states = useAllRows(useInfiniteQuery({ ...providersQuery(PLATFORM), refetchInterval: 10_000 }));
  const stateOf = ({ name }: Capacity): ReactNode => {
    const state = states.find((one) => one.name === name)?.state;
    return state !== undefined && <ProviderHealth health={state} />;
  };
  return (
    <CapacitySection>
      {({ sizes, unreported, providers, memory, storage }) => (
        <>
          <Room room={sizes} />
          <div className={classes.table} tabIndex={0} role="region" aria-label="Providers">
            <PlainTable
              rows={providers}
              idOf={({ name }) => name}
              cells={{ Provider: ({ name }) => providerLink(name), State: stateOf, ...AMOUNTS }}
            />
          </div>
          <div className={classes.remarks}>
            {sizes.some(({ fits }) => fits !== null) && (
              <p>Each size is counted as if no other were added, on the providers that have an alias.</p>
            )}
            {unreported.length > 0 && (
              <p>The room of {unreported.join(', ')} is not known, so it is not counted.</p>
            )}
            {memory !== null &&
              storage !== null &&
              providers.some(({ sharesWith }) => sharesWith.length > 0) && (
                <p>
                  Some providers share hosts or storage. Counted once, {bytes(memory.promised)} of{' '}
                  {bytes(memory.total)} of memory and {bytes(storage.promised)} of {bytes(storage.total)} of
                  storage are promised.
                </p>
              )}
          </div>
        </>
      )}
    </CapacitySection>
  );
}

export const ProviderCapacity = ({ provider }: { provider: string }) => (
  <CapacitySection>
    {({ providers }) =>
      providers
        .filter(({ name }) => name === provider)
        .map((one) => <Hosts key={one.name} {...one} all={providers} />)
    }
  </CapacitySection>
);

type Domain = Capacity['failureDomains'][number];

/** The providers that have a failure domain of this name, which is as open or closed. */
const withSameDomain = (providers: readonly Capacity[], { name, closure }: Domain): string[] =>
  providers
    .filter(({ failureDomains }) =>
      failureDomains.some((one) => one.name === name && (one.closure === null) === (closure === null)),
    )
    .map((one) => one.name);

type HostsProps = Capacity & { readonly all: readonly Capacity[] };

const Hosts = ({ name: provider, room, failureDomains, notes, sharesWith, all }: HostsProps) => (
  <>
    <Room room={room} hasHosts={failureDomains.length > 1} />
    {failureDomains.length > 0 && (
      <div className={classes.table} tabIndex={0} role="region" aria-label="Failure domains">
        <PlainTable
          rows={failureDomains}
          idOf={({ name }) => name ?? ''}
          cells={{
            'Failure domain': ({ name, problem, closure, onlyClosed }) => (
              <>
                {name === null ? (
                  'Unnamed'
                ) : (
                  <Link
                    to={`/platform/clusters?${new URLSearchParams({ provider, failureDomain: name }).toString()}`}
                  >
                    {name}
                  </Link>
                )}
                {closure !== null && (
                  <Note>
                    Closed by {closure.by}: {closure.reason}
                  </Note>
                )}
                {problem !== null && !onlyClosed && <Note>It {problem}</Note>}
              </>
            ),
            ...AMOUNTS,
          }}
          actions={(domain) =>
            domain.name !== null && (
              <ClosureButton
                failureDomain={domain.name}
                isClosed={domain.closure !== null}
                providers={withSameDomain(
                  all.filter(({ name }) => name === provider || sharesWith.includes(name)),
                  domain,
                )}
              />
            )
          }
        />
      </div>
    )}
    <div className={classes.remarks}>
      {notes.map((note) => (
        <p key={note}>
          <TimedText text={note} />
        </p>
      ))}
      {sharesWith.length > 0 && <p>It shares hosts, storage or addresses with {sharesWith.join(', ')}.</p>}
    </div>
  </>
);
