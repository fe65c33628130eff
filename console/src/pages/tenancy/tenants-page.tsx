import { Button, Checkbox, Group } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Link } from 'react-router';
import { describeProblems } from '../../../../src/domain/shared/display-labels';
import type { Schemas } from '../../api/client';
import { freezeQuery } from '../../api/freeze';
import { useMay } from '../../api/permissions';
import { PLATFORM, tenantsQuery } from '../../api/platform';
import { useRefreshOn } from '../../live/refresh';
import { DataTable } from '../../ui/lists/data-table';
import { SelectorFilter } from '../../ui/lists/label-filter';
import { Page, Empty } from '../../ui/page';
import { State } from '../../ui/state';
import { Age } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';
import { EditQuotaDefaults } from '../quota/quota-defaults';
import { NewTenant } from './new-tenant';

const TONES = { Active: 'ok', Suspended: 'warn', Deleted: 'idle' } as const;

export function TenantsPage() {
  const maySeeAccess = useMay(PLATFORM, 'access', 'list-all');
  const [isDeleted, setDeleted] = useState(false);
  const [{ labelSelector }, setUrl] = useUrlState(['labelSelector']);
  // The frame polls the freeze.
  const { data: freeze } = useQuery({ ...freezeQuery, enabled: false });
  useRefreshOn(freeze?.revisions?.clusters, [PLATFORM, 'Tenant', 'list']);
  return (
    <Page
      title="Tenants"
      actions={
        <>
          {maySeeAccess && (
            <Button component={Link} to="/platform/access" variant="default">
              Tenant access
            </Button>
          )}
          <EditQuotaDefaults />
          <NewTenant />
        </>
      }
    >
      <Group role="search">
        <SelectorFilter text={labelSelector} set={(text) => setUrl({ labelSelector: text })} />
        <Checkbox
          label="Show deleted tenants instead"
          checked={isDeleted}
          onChange={(event) => setDeleted(event.currentTarget.checked)}
        />
      </Group>
      <DataTable
        caption="Tenants"
        query={useInfiniteQuery(tenantsQuery(isDeleted, labelSelector))}
        empty={<Empty title={labelSelector === undefined ? 'No tenants' : 'No tenants match the selector'} />}
        idOf={({ name }) => name}
        columns={[
          { title: 'Name', cell: ({ name }) => <Link to={`/platform/tenants/${name}`}>{name}</Link> },
          { title: 'Display name', room: 'some', cell: ({ displayName }) => displayName },
          {
            title: 'State',
            width: '130px',
            cell: ({ state }) => <State state={state} tone={TONES[state]} />,
          },
          { title: 'Clusters', width: '100px', room: 'some', cell: ({ clusters }) => clusters?.total ?? '–' },
          { title: 'Health', cell: ({ clusters }) => (clusters?.total ? <Health {...clusters} /> : '–') },
          { title: 'Age', width: '110px', room: 'some', cell: ({ createdAt }) => <Age at={createdAt} /> },
        ]}
      />
    </Page>
  );
}

function Health(counts: NonNullable<Schemas['Tenant']['clusters']>) {
  const problems = describeProblems(counts);
  return problems === '' ? (
    <State state="No problems" tone="ok" />
  ) : (
    <State state={problems} tone={counts.unavailable > 0 ? 'bad' : 'warn'} />
  );
}
