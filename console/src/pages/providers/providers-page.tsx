import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { TextInput } from '@mantine/core';
import { api } from '../../api/client';
import { rowsOf } from '../../api/paging';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { providersQuery } from '../../api/tenant';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ListTable } from '../../ui/lists/listing';
import { Empty, Page, Section } from '../../ui/page';
import { ProviderHealth, Tag } from '../../ui/state';
import { LastTime } from '../../ui/time';
import { OfferedClasses } from '../offered-classes/offered-classes';

export function ProvidersPage() {
  const providers = useInfiniteQuery({ ...providersQuery(PLATFORM), refetchInterval: 10_000 });
  const all = rowsOf(providers.data);
  return (
    <Page
      title="Providers"
      lead="Infrastructure for managed control planes and for the workers that you offer. Tenants never see it."
      actions={<NewProvider />}
    >
      <Section title="Platform providers">
        <ListTable
          query={providers}
          empty={<Empty title="No providers">Select New provider, then add an agent to it.</Empty>}
          idOf={({ name }) => name}
          cells={{
            Name: ({ name }) => <Link to={`/platform/providers/${name}`}>{name}</Link>,
            Health: ({ health }) => <ProviderHealth health={health} />,
            'Last heartbeat': ({ lastHeartbeatAt }) => <LastTime at={lastHeartbeatAt} />,
            Runs: ({ aliases }) =>
              aliases.length === 0 ? (
                'Workers, or moved control planes'
              ) : (
                <>
                  Control planes, as{' '}
                  {aliases.map((alias) => (
                    <Tag key={alias}>{alias}</Tag>
                  ))}
                </>
              ),
          }}
        />
      </Section>
      <OfferedClasses providers={all.filter(({ alias }) => alias === null).map(({ name }) => name)} />
    </Page>
  );
}

function NewProvider() {
  return (
    <ConfirmButton
      text="New provider"
      refused={useRefusals(PLATFORM)('provider', 'create')}
      title="New provider"
      label="Create"
      initial={{ name: '', alias: '' }}
      act={({ values: { name, alias } }) =>
        api.POST('/api/v1/tenants/{tenant}/providers', {
          params: { path: { tenant: PLATFORM } },
          body: { name, alias: alias || undefined },
        })
      }
    >
      {({ field }) => (
        <>
          <TextInput
            data-autofocus
            required
            label="Name"
            description="Lowercase letters, digits and hyphens."
            {...field('name')}
          />
          <TextInput
            label="Alias"
            description="Templates select a provider for managed control planes by its alias. Leave it empty for a provider of workers."
            {...field('alias')}
          />
        </>
      )}
    </ConfirmButton>
  );
}
