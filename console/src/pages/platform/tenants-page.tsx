import { TextInput } from '@mantine/core';
import { useInfiniteQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Link, useNavigate } from 'react-router';
import { useTenantMutation } from '../../api/mutation';
import { unwrap, api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, tenantsQuery } from '../../api/platform';
import { ActionButton } from '../../ui/action-button';
import { ConfirmDialog } from '../../ui/confirm-dialog';
import { DataTable, moreOf } from '../../ui/data-table';
import { Loading, Page } from '../../ui/page';
import { ProblemNotice } from '../../ui/problem-notice';
import { Age } from '../../ui/time';

export function TenantsPage() {
  const tenants = useInfiniteQuery(tenantsQuery);
  const refused = useRefusals(PLATFORM);
  const [isCreating, setCreating] = useState(false);
  return (
    <Page
      title="Tenants"
      actions={
        <ActionButton refused={refused('tenant', 'create')} onClick={() => setCreating(true)}>
          New tenant
        </ActionButton>
      }
    >
      {tenants.error !== null && <ProblemNotice error={tenants.error} retry={tenants.refetch} />}
      {tenants.isPending && <Loading />}
      {tenants.data !== undefined && (
        <DataTable
          caption="Tenants"
          rows={tenants.data.pages.flatMap(({ items }) => items)}
          idOf={({ name }) => name}
          readMore={moreOf(tenants)}
          columns={[
            { title: 'Name', cell: ({ name }) => <Link to={`/platform/tenants/${name}`}>{name}</Link> },
            { title: 'Display name', cell: ({ displayName }) => displayName },
            { title: 'Age', width: '110px', cell: ({ createdAt }) => <Age at={createdAt} /> },
          ]}
        />
      )}
      {isCreating && <NewTenant close={() => setCreating(false)} />}
    </Page>
  );
}

function NewTenant({ close }: { close: () => void }) {
  const [name, setName] = useState('');
  const navigate = useNavigate();
  const create = useTenantMutation(PLATFORM, () => unwrap(api.POST('/api/v1/tenants', { body: { name } })));
  return (
    <ConfirmDialog
      title="New tenant"
      label="Create"
      act={async () => {
        await create.mutateAsync();
        await navigate(`/platform/tenants/${name}`);
      }}
      close={close}
    >
      <TextInput
        data-autofocus
        label="Name"
        description="Lowercase letters, digits and hyphens. Cannot be changed later."
        value={name}
        onChange={(event) => setName(event.currentTarget.value)}
        required
      />
    </ConfirmDialog>
  );
}
