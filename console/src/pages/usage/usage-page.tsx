import { Button, NativeSelect } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from 'react-router';
import { usageQuery } from '../../api/monitoring';
import { PLATFORM } from '../../api/platform';
import { planePath } from '../../ui/cluster-link';
import { LabelFilter } from '../../ui/lists/label-filter';
import { ListTable } from '../../ui/lists/listing';
import { PlainTable } from '../../ui/lists/plain-table';
import { Empty, Page, Section } from '../../ui/page';
import { Tag } from '../../ui/state';
import { useUrlState } from '../../ui/use-url-state';
import { labelCells } from './label-cells';
import { monthsAgo } from './months';
import { UsageTotals } from './usage-totals';

export function UsagePage() {
  const { tenant = PLATFORM } = useParams();
  const isFleet = tenant === PLATFORM;
  const [state, setState] = useUrlState(['from', 'clusterLabels']);
  const months = Array.from({ length: 13 }, (_, count) => monthsAgo(count));
  const { value: from, to } = months.find(({ value }) => value === state.from) ?? monthsAgo(0);
  const { clusterLabels } = state;
  const request = { from, to, ...(clusterLabels !== undefined && { clusterLabels }) };
  const query = useQuery(usageQuery(tenant, request));
  const workers = query.data?.workers;
  const csv = `/api/v1/${isFleet ? 'fleet' : `tenants/${tenant}`}/usage:export?${new URLSearchParams(request).toString()}`;
  const ofTenant = isFleet && { Tenant: (row: { tenant: string }) => row.tenant };
  return (
    <Page
      title="Usage"
      lead="Control-plane, worker and service-address hours per calendar month (UTC), including deleted clusters"
      actions={
        <>
          <LabelFilter
            label="Split by cluster labels"
            placeholder="Split by labels: team"
            text={clusterLabels}
            set={(keys) => setState({ clusterLabels: keys })}
          />
          <NativeSelect
            aria-label="Month"
            data={months.map(({ value, label }) => ({ value, label }))}
            value={from}
            onChange={({ target }) => setState({ from: target.value })}
          />
          <Button component="a" variant="default" download href={`${csv}&of=totals`}>
            Download CSV
          </Button>
        </>
      }
    >
      {query.data !== undefined && (
        <UsageTotals usage={query.data} isFleet={isFleet} csv={csv} clusterLabels={clusterLabels} />
      )}
      <Section
        title="By cluster"
        aside={
          <a download href={csv}>
            Control-plane hours as CSV
          </a>
        }
      >
        <ListTable
          query={query}
          empty={<Empty title="No control plane ran in this month" />}
          idOf={({ clusterId, tier }) => clusterId + tier}
          cells={{
            Cluster: ({ tenant: owner, cluster, deleted }) => (
              <>
                {deleted ? (
                  cluster
                ) : (
                  <Link
                    to={
                      tenant === PLATFORM
                        ? planePath({ tenant: owner, cluster })
                        : `/t/${tenant}/clusters/${cluster}`
                    }
                  >
                    {cluster}
                  </Link>
                )}{' '}
                {deleted && <Tag>Deleted</Tag>}
              </>
            ),
            ...ofTenant,
            ...labelCells(clusterLabels),
            Size: ({ tier }) => tier,
            Hours: ({ hours }) => hours.toFixed(2),
          }}
        />
      </Section>
      {workers !== undefined && workers.length > 0 && (
        <Section
          title="Workers of offered classes"
          aside={
            <a download href={`${csv}&of=workers`}>
              Worker hours as CSV
            </a>
          }
        >
          <PlainTable
            rows={workers}
            idOf={({ clusterId, machineClass }) => clusterId + machineClass}
            cells={{
              Cluster: ({ cluster, deleted }) => (
                <>
                  {cluster} {deleted && <Tag>Deleted</Tag>}
                </>
              ),
              ...ofTenant,
              ...labelCells(clusterLabels),
              Class: ({ machineClass }) => machineClass,
              Hours: ({ hours }) => hours.toFixed(2),
            }}
          />
        </Section>
      )}
    </Page>
  );
}
