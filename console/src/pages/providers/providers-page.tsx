import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { TextInput } from '@mantine/core';
import { api, type Schemas } from '../../api/client';
import { rowsOf, rowsSoFar } from '../../api/paging';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { providersQuery } from '../../api/tenant';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ListTable } from '../../ui/lists/listing';
import { Empty, Page, Section } from '../../ui/page';
import { ProviderHealth, Tag } from '../../ui/state';
import { LastTime } from '../../ui/time';
import { capacityQuery } from '../../api/fleet';
import { fleetUpgradesQuery } from '../../api/fleet-upgrades';
import { OfferedClasses } from '../offered-classes/offered-classes';
import { RolloutTable } from '../fleet-upgrades/rollout-table';
import { NAME_RULE } from '../../../../src/domain/shared/display-labels';

export function ProvidersPage() {
  const providers = useInfiniteQuery({ ...providersQuery(PLATFORM), refetchInterval: 10_000 });
  const rollouts = useInfiniteQuery(fleetUpgradesQuery('providers'));
  const { data: capacity } = useQuery(capacityQuery);
  const forWorkers = rowsSoFar(providers.data).filter(({ alias, loss }) => alias === null && loss === null);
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
            State: ({ state }) => <ProviderHealth health={state} />,
            Runs: (provider) => <Use provider={provider} />,
            Machines: ({ name }) => capacity?.providers.find((one) => one.name === name)?.placed.machines,
            'Last heartbeat': ({ lastHeartbeatAt }) => <LastTime at={lastHeartbeatAt} />,
          }}
        />
      </Section>
      {rollouts.data !== undefined && rowsOf(rollouts.data).length > 0 && (
        <Section title="Drains and losses">
          <RolloutTable query={rollouts} empty={null} />
        </Section>
      )}
      <OfferedClasses providers={forWorkers.map(({ name }) => name)} />
    </Page>
  );
}

function Use({ provider: { aliases, machineClasses, loss } }: { provider: Schemas['Provider'] }) {
  if (loss !== null) {
    return `Nothing new: ${loss.to} takes its clusters`;
  }
  const names = [...aliases, ...machineClasses];
  return names.length === 0 ? (
    'Nothing new: it has no alias or offered class'
  ) : (
    <>
      {aliases.length > 0 ? 'Control planes' : 'Workers'}, as{' '}
      {names.map((name) => (
        <Tag key={name}>{name}</Tag>
      ))}
    </>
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
            description={`Use ${NAME_RULE}.`}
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
