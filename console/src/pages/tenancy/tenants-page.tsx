import { Checkbox, TextInput } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Link, useNavigate } from 'react-router';
import { unwrap, api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, tenantsQuery } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { DataTable } from '../../ui/lists/data-table';
import { Page, Empty } from '../../ui/page';
import { State } from '../../ui/state';
import { Age } from '../../ui/time';
import { InvitationLink } from '../invitations/invitations';
import { EditQuotaDefaults, NewTenantQuota } from '../quota/quota-defaults';

const TONES = { Active: 'ok', Suspended: 'warn', Deleted: 'idle' } as const;

export function TenantsPage() {
  const [isDeleted, setDeleted] = useState(false);
  return (
    <Page
      title="Tenants"
      actions={
        <>
          <EditQuotaDefaults />
          <NewTenant />
        </>
      }
    >
      <Checkbox
        label="Show deleted tenants instead"
        checked={isDeleted}
        onChange={(event) => setDeleted(event.currentTarget.checked)}
      />
      <DataTable
        caption="Tenants"
        query={useInfiniteQuery(tenantsQuery(isDeleted))}
        empty={<Empty title="No tenants" />}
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

function Health({ atRisk, unavailable }: NonNullable<Schemas['Tenant']['clusters']>) {
  const risk = atRisk > 0 ? `${atRisk} at risk` : undefined;
  return unavailable > 0 ? (
    <State state={`${unavailable} unavailable${risk === undefined ? '' : `, ${risk}`}`} tone="bad" />
  ) : (
    <State state={risk ?? 'No problems'} tone={risk === undefined ? 'ok' : 'warn'} />
  );
}

function NewTenant() {
  const navigate = useNavigate();
  const [created, setCreated] = useState<Schemas['CreatedTenant']>();
  return (
    <>
      <ConfirmButton
        text="New tenant"
        refused={useRefusals(PLATFORM)('tenant', 'create')}
        title="New tenant"
        label="Create"
        initial={{ name: '', displayName: '' }}
        act={({ values: { name, displayName } }) =>
          unwrap(api.POST('/api/v1/tenants', { body: { name, displayName: displayName || undefined } })).then(
            setCreated,
          )
        }
      >
        {({ field }) => (
          <>
            <TextInput
              data-autofocus
              required
              label="Name"
              description="Lowercase letters, digits and hyphens. Cannot be changed later."
              {...field('name')}
            />
            <TextInput label="Display name" {...field('displayName')} />
            <NewTenantQuota />
            <p className="q-dim">You get an invitation link for the tenant’s first admin.</p>
          </>
        )}
      </ConfirmButton>
      {created !== undefined && (
        <InvitationLink
          invitation={created.invitation}
          close={() => void navigate(`/platform/tenants/${created.name}`)}
        />
      )}
    </>
  );
}
