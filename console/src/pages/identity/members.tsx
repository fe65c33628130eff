import { NativeSelect, TextInput } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { bindingsQuery } from '../../api/tenant';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ListTable } from '../../ui/lists/listing';
import { Empty, Section } from '../../ui/page';
import { Age } from '../../ui/time';
import { ChangeRole } from '../access/change-role';
import { GRANT_CELLS, GrantFields, grantOf, leastIn } from '../access/grant';
import { useIssuers } from './use-issuers';

const PATH = '/api/v1/tenants/{tenant}/role-bindings';

export function Members({ tenant }: { tenant: string }) {
  const refused = useRefusals(tenant);
  const [issuer] = useIssuers(tenant) ?? [];
  const mayNotList = refused('role-binding', 'list');
  const list = useQuery({ ...bindingsQuery(tenant), enabled: mayNotList === undefined });
  return (
    <Section title="Members" aside={<AddGroup tenant={tenant} />}>
      {mayNotList !== undefined ? (
        <Empty title="You do not have permission to view members">{mayNotList}</Empty>
      ) : (
        <ListTable
          query={list}
          empty={
            issuer === undefined ? (
              <Empty title="No members">
                Members sign in through an identity provider, and none is configured. Invited colleagues get a
                token.
              </Empty>
            ) : (
              <Empty title="No members yet">
                Invite a colleague, or assign a role to a group of your identity provider.
              </Empty>
            )
          }
          idOf={({ id }) => id}
          cells={{
            'Group or user': ({ group }) => group,
            'Identity provider': ({ issuer }) => issuer,
            ...GRANT_CELLS,
            Added: ({ createdAt, createdBy }) => (
              <span className="q-dim">
                <Age at={createdAt} ago /> by {createdBy}
              </span>
            ),
          }}
          actions={({ id: binding, group, ...current }) => (
            <>
              <ChangeRole
                tenant={tenant}
                name={group}
                current={current}
                refused={refused('role-binding', 'update')}
                change={(body) =>
                  api.PATCH(`${PATH}/{binding}`, { params: { path: { tenant, binding } }, body })
                }
              >
                A demotion signs out the users who have their role from here. A promotion applies from their
                next sign-in.
              </ChangeRole>
              <ConfirmButton
                look="row"
                refused={refused('role-binding', 'delete')}
                title={`Remove ${group}`}
                label="Remove"
                isDanger
                act={() => api.DELETE(`${PATH}/{binding}`, { params: { path: { tenant, binding } } })}
              >
                <p>Users who have access only through this group are signed out immediately.</p>
              </ConfirmButton>
            </>
          )}
        />
      )}
    </Section>
  );
}

function AddGroup({ tenant }: { tenant: string }) {
  const issuers = useIssuers(tenant) ?? [];
  return (
    <ConfirmButton
      look="section"
      text="Add group"
      refused={useRefusals(tenant)('role-binding', 'create')}
      title="Add group"
      label="Add"
      initial={{ issuer: issuers[0] ?? '', group: '', ...leastIn(tenant) }}
      act={({ values: { issuer, group, ...grant } }) =>
        api.POST(PATH, { params: { path: { tenant } }, body: { issuer, group, ...grantOf(grant) } })
      }
      instead={
        issuers.length > 0 ? undefined : (
          <Empty title="No identity provider is configured">
            A platform operator can add one with the setting OIDC_ISSUERS. Until then, invite colleagues one
            by one.
          </Empty>
        )
      }
    >
      {({ field, values }) => (
        <>
          <NativeSelect label="Identity provider" data={issuers} {...field('issuer')} />
          <TextInput
            data-autofocus
            required
            label="Group name in the identity provider"
            {...field('group')}
          />
          <GrantFields tenant={tenant} field={field} values={values} />
        </>
      )}
    </ConfirmButton>
  );
}
