import { NativeSelect, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { useTenantMutation } from '../../api/mutation';
import { unwrap, api, type Schemas } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { bindingsQuery, issuersQuery } from '../../api/tenant';
import { ActionButton } from '../../ui/action-button';
import { ConfirmDialog } from '../../ui/confirm-dialog';
import { Dialog } from '../../ui/dialog';
import { Listing } from '../../ui/listing';
import { Empty, Section } from '../../ui/page';
import { PlainTable } from '../../ui/plain-table';
import { Age } from '../../ui/time';
import { GRANT_CELLS, GrantFields, grantOf, LEAST } from './grant';

const PATH = '/api/v1/tenants/{tenant}/role-bindings';

export function Members({ tenant }: { tenant: string }) {
  const refused = useRefusals(tenant);
  const mayNotList = refused('role-binding', 'list');
  const list = useQuery({ ...bindingsQuery(tenant), enabled: mayNotList === undefined });
  const [isAdding, setAdding] = useState(false);
  const [leaving, setLeaving] = useState<Schemas['RoleBinding']>();
  const remove = useTenantMutation(tenant, (binding: string) =>
    unwrap(api.DELETE(`${PATH}/{binding}`, { params: { path: { tenant, binding } } })),
  );
  return (
    <Section
      title="Members"
      aside={
        <ActionButton
          size="xs"
          variant="default"
          refused={refused('role-binding', 'create')}
          onClick={() => setAdding(true)}
        >
          Add group
        </ActionButton>
      }
    >
      {mayNotList !== undefined ? (
        <Empty title="You do not have permission to view members">{mayNotList}</Empty>
      ) : (
        <Listing
          query={list}
          empty={
            <Empty title="No groups yet" command="quorate member add corp:developers --role operator">
              Assign a role to an identity provider group to give its members access.
            </Empty>
          }
        >
          {(rows) => (
            <PlainTable
              rows={rows}
              idOf={({ id }) => id}
              cells={{
                Group: ({ group }) => group,
                'Identity provider': ({ issuer }) => issuer,
                ...GRANT_CELLS,
                Added: ({ createdAt, createdBy }) => (
                  <span className="q-dim">
                    <Age at={createdAt} ago /> by {createdBy}
                  </span>
                ),
              }}
              actions={(binding) => (
                <ActionButton
                  size="xs"
                  variant="subtle"
                  refused={refused('role-binding', 'delete')}
                  onClick={() => setLeaving(binding)}
                >
                  Remove…
                </ActionButton>
              )}
            />
          )}
        </Listing>
      )}
      {isAdding && <AddGroup tenant={tenant} close={() => setAdding(false)} />}
      {leaving !== undefined && (
        <ConfirmDialog
          title={`Remove ${leaving.group}`}
          label="Remove"
          isDanger
          act={() => remove.mutateAsync(leaving.id)}
          close={() => setLeaving(undefined)}
        >
          <p>Users who have access only through this group are signed out immediately.</p>
        </ConfirmDialog>
      )}
    </Section>
  );
}

function AddGroup({ tenant, close }: { tenant: string; close: () => void }) {
  const { data: issuers } = useQuery(issuersQuery);
  const [group, setGroup] = useState('');
  const [chosen, choose] = useState<string>();
  const [grant, setGrant] = useState(LEAST);
  const names = (issuers?.items ?? []).filter(({ realm }) => realm === 'tenants').map(({ name }) => name);
  const issuer = chosen ?? names[0];
  const add = useTenantMutation(tenant, (from: string) =>
    unwrap(
      api.POST(PATH, { params: { path: { tenant } }, body: { issuer: from, group, ...grantOf(grant) } }),
    ),
  );
  return issuer === undefined ? (
    <Dialog onClose={close} title="Add group">
      <Empty title="No identity provider is configured">
        Ask your platform operator to add one. Until then, use API tokens.
      </Empty>
    </Dialog>
  ) : (
    <ConfirmDialog title="Add group" label="Add" act={() => add.mutateAsync(issuer)} close={close}>
      <NativeSelect
        label="Identity provider"
        data={names}
        value={issuer}
        onChange={(event) => choose(event.currentTarget.value)}
      />
      <TextInput
        data-autofocus
        label="Group name in the identity provider"
        value={group}
        onChange={(event) => setGroup(event.currentTarget.value)}
        required
      />
      <GrantFields grant={grant} change={setGrant} />
    </ConfirmDialog>
  );
}
