import { useInfiniteQuery } from '@tanstack/react-query';
import { Fragment } from 'react';
import { TextInput } from '@mantine/core';
import { unwrap, api } from '../../api/client';
import { useAction } from '../../api/mutation';
import { rowsOf } from '../../api/paging';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { providersQuery } from '../../api/tenant';
import { ActionButton } from '../../ui/forms/action-button';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ShownOnce } from '../../ui/forms/shown-once';
import { ListTable } from '../../ui/lists/listing';
import { Empty, Page, Section } from '../../ui/page';
import { ProviderHealth, Tag } from '../../ui/state';
import { LastTime, Moment } from '../../ui/time';
import { OfferedClasses } from '../offered-classes/offered-classes';
import { JoinTokens } from './join-tokens';
import { PlacementButtons } from './placement-buttons';
import { ProviderAgents } from './provider-agents';

export function ProvidersPage() {
  const refused = useRefusals(PLATFORM);
  const providers = useInfiniteQuery({ ...providersQuery(PLATFORM), refetchInterval: 10_000 });
  const all = rowsOf(providers.data);
  const join = useAction((name: string) =>
    unwrap(
      api.POST('/api/v1/tenants/{tenant}/providers/{name}/join-tokens', {
        params: { path: { tenant: PLATFORM, name } },
        body: {},
      }),
    ),
  );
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
            Name: ({ name }) => name,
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
          actions={({ name }) => (
            <>
              {' '}
              <ActionButton
                look="section"
                refused={refused('join-token', 'create')}
                loading={join.isPending && join.variables === name}
                onClick={() => join.mutate(name)}
              >
                Add agent
              </ActionButton>
              <PlacementButtons provider={name} />
            </>
          )}
        />
      </Section>
      <OfferedClasses providers={all.filter(({ alias }) => alias === null).map(({ name }) => name)} />
      {all.map(({ name }) => (
        <Fragment key={name}>
          <ProviderAgents provider={name} />
          {refused('join-token', 'list') === undefined && <JoinTokens provider={name} />}
        </Fragment>
      ))}

      {join.data !== undefined && (
        <ShownOnce title="Agent join token" secret={join.data.token} close={join.reset}>
          <p>
            Pass this token to the agent as <code>AGENT_JOIN_TOKEN</code>. It expires at{' '}
            <Moment at={join.data.expiresAt} />.
          </p>
        </ShownOnce>
      )}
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
