import { Button, Checkbox, NativeSelect } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Fragment } from 'react';
import { Link } from 'react-router';
import { rowsSoFar } from '../../api/paging';
import {
  capacityQuery,
  fleetClustersQuery,
  fleetQuery,
  type FleetCluster,
  type FleetListParams,
} from '../../api/fleet';
import { ClusterLink } from '../../ui/cluster-link';
import { displayLabel } from '../../ui/format';
import { DataTable, type Column } from '../../ui/lists/data-table';
import { SelectorFilter } from '../../ui/lists/label-filter';
import { Search } from '../../ui/lists/search';
import { TwoLines } from '../../ui/lists/two-lines';
import { Empty, Page } from '../../ui/page';
import { Tag } from '../../ui/state';
import { Age } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';
import { causeOf, PROBLEMS, SIGNAL_NAMES, SIGNALS } from './signals';
import classes from './fleet.module.css';
import { readyWorkers, ClusterHealth } from '../../ui/verdict';
import { runningVersion, VERSION_FILTERS } from '../clusters/running-version';

const FILTERS = [
  'needsAttention',
  'search',
  'labelSelector',
  'state',
  'verdict',
  'waitsFor',
  'signal',
  'talosVersion',
  'kubernetesVersion',
  'runningTalosVersion',
  'runningKubernetesVersion',
  'provider',
  'failureDomain',
] as const;

/** A narrow column, in which a version that is changing takes two lines. */
const detail = (
  title: string,
  width: string,
  textOf: (cluster: FleetCluster) => string,
): Column<FleetCluster> => ({
  title,
  width,
  room: 'much',
  cell: (cluster) => <TwoLines text={textOf(cluster)} />,
});

const columns: readonly Column<FleetCluster>[] = [
  {
    title: 'Cluster',
    width: '18%',
    order: 'name',
    cell: ({ tenant, name }) => <ClusterLink tenant={tenant} cluster={name} />,
  },
  { title: 'Health', width: '184px', cell: (cluster) => <ClusterHealth {...cluster} /> },
  { title: 'Cause', room: 'some', cell: (cluster) => <Cause cluster={cluster} /> },
  {
    title: 'Since',
    width: '76px',
    room: 'some',
    order: 'waitsSince',
    cell: (cluster) => {
      const { since } = causeOf(cluster);
      return since !== null && <Age at={since} />;
    },
  },
  { title: 'Workers', width: '108px', room: 'most', cell: ({ verdict }) => readyWorkers(verdict) },
  detail('Talos', '88px', (cluster) => runningVersion(cluster, 'talos')),
  detail('Kubernetes', '92px', (cluster) => runningVersion(cluster, 'kubernetes')),
  detail('Size', '68px', ({ size }) => size ?? 'self-hosted'),
  detail('Provider', '96px', ({ placements }) =>
    [...new Set(placements.map(({ provider }) => provider))].join(', '),
  ),
];

function Cause({ cluster }: { cluster: FleetCluster }) {
  const { problems, message } = causeOf(cluster);
  return (
    <TwoLines text={message}>
      {problems.map((signal) => (
        <Fragment key={signal}>
          <Tag tone={SIGNALS[signal].tone}>{SIGNALS[signal].label}</Tag>{' '}
        </Fragment>
      ))}
    </TwoLines>
  );
}

const named = (names: readonly string[]) =>
  [...new Set(names)].sort().map((value) => ({ value, label: value }));

/** Lists the clusters that a count on the fleet page links to. */
export function FleetClustersPage() {
  const [url, setUrl] = useUrlState([...FILTERS, 'order'] as const);
  const request = { order: 'waitsSince', ...url } as FleetListParams;
  const found = useInfiniteQuery(fleetClustersQuery(request));
  const { data: fleet } = useQuery(fleetQuery);

  const providers = rowsSoFar(useQuery(capacityQuery).data?.providers);
  const domains = providers
    .filter(({ name }) => name === (url.provider ?? name))
    .flatMap(({ failureDomains }) => failureDomains.flatMap(({ name }) => name ?? []));

  const showAll = (): void => setUrl(Object.fromEntries(FILTERS.map((name) => [name, undefined])));
  const choice = (
    label: string,
    field: (typeof FILTERS)[number],
    options: readonly { value: string; label: string }[],
  ) => {
    const value = url[field] ?? '';
    const isNew = value !== '' && !options.some((option) => option.value === value);
    return (
      <NativeSelect
        aria-label={label}
        value={value}
        onChange={(event) => setUrl({ [field]: event.currentTarget.value })}
        data={[
          { value: '', label: `${label}: any` },
          ...options,
          ...(isNew ? [{ value, label: value }] : []),
        ]}
      />
    );
  };
  const shares = (values: readonly { value: string; count: number }[] = []) =>
    values.map(({ value, count }) => ({ value, label: `${displayLabel(value)} (${count})` }));
  return (
    <Page title="Clusters" tab="Fleet" back={<Link to="/platform">Fleet</Link>}>
      <div className={classes.filter} role="search">
        <Search
          label="Tenant or cluster"
          placeholder="Tenant / cluster"
          text={url.search ?? ''}
          set={(search) => setUrl({ search })}
        />
        <SelectorFilter text={url.labelSelector} set={(labelSelector) => setUrl({ labelSelector })} />
        {choice('Health', 'verdict', shares(fleet?.clusters.verdicts))}
        {url.state !== undefined && choice('State', 'state', shares(fleet?.clusters.states))}
        {choice('Waiting for', 'waitsFor', shares(fleet?.waits))}
        {choice(
          'Signal',
          'signal',
          SIGNAL_NAMES.filter((value) => PROBLEMS.includes(value) || value === url.signal).map((value) => ({
            value,
            label: SIGNALS[value].label,
          })),
        )}
        {/* A link may filter by the wanted version. */}
        {VERSION_FILTERS.filter(({ field, isWanted }) => !isWanted || url[field] !== undefined).map(
          ({ name, field }) => (
            <Fragment key={field}>{choice(name, field, shares(fleet?.clusters[`${field}s`]))}</Fragment>
          ),
        )}
        {choice('Provider', 'provider', named(providers.map(({ name }) => name)))}
        {(domains[0] !== undefined || url.failureDomain !== undefined) &&
          choice('Failure domain', 'failureDomain', named(domains))}
        <Checkbox
          label="Needs attention"
          checked={url.needsAttention === 'true'}
          onChange={({ target }) => setUrl({ needsAttention: target.checked ? 'true' : undefined })}
        />
      </div>
      <DataTable
        caption="Clusters of all tenants"
        columns={columns}
        query={found}
        empty={
          <Empty
            title="No clusters match the filters"
            action={
              <Button variant="default" onClick={showAll}>
                Show all
              </Button>
            }
          />
        }
        idOf={({ id }) => id}
        order={{ by: request.order ?? 'waitsSince', set: (order) => setUrl({ order }) }}
      />
    </Page>
  );
}
