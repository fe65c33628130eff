/** The tenant's own machines. Managed control plane machines belong to the platform. */
import { keepPreviousData, useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useNavigate, useParams } from 'react-router';
import { api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { classesQuery, optionsQuery } from '../../api/templates';
import { ownMachinesQuery, type MachineListParams, providersQuery } from '../../api/tenant';
import { shapeText } from '../../ui/format';
import { ActionButton, RequestButton } from '../../ui/forms/action-button';
import { Listing, ListTable } from '../../ui/lists/listing';
import { Empty, Page, Section } from '../../ui/page';
import { ProviderHealth } from '../../ui/state';
import { LastTime } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { labelsText } from './labels';
import { useClassHint } from './machine-classes';
import { MACHINE_FILTERS, MachineFilter } from './machine-filter';
import { MachineTable } from './machine-table';

export function OwnMachinesPage() {
  const { tenant = '' } = useParams();
  const navigate = useNavigate();
  const { data: options } = useQuery(optionsQuery);
  const refused =
    useRefusals(tenant)('machine-join-token', 'create') ??
    (options?.machineJoining === false
      ? 'Joining machines is turned off on this installation. Add workers to a cluster from a machine class.'
      : undefined);
  return (
    <Page
      title="Machines"
      actions={
        <ActionButton refused={refused} onClick={() => void navigate('add')}>
          Add machines
        </ActionButton>
      }
      lead="Your own machines. Managed control planes and workers from the platform are listed with their clusters."
    >
      <Machines tenant={tenant} />
      <Classes tenant={tenant} />
      <Providers tenant={tenant} />
    </Page>
  );
}

function Machines({ tenant }: { tenant: string }) {
  const [url, setUrl] = useUrlState(MACHINE_FILTERS);
  const isFiltered = MACHINE_FILTERS.some((name) => url[name] !== undefined);
  return (
    <Section title="Machines">
      <MachineFilter tenant={tenant} chosen={url} choose={setUrl} />
      <Listing
        query={useInfiniteQuery({
          ...ownMachinesQuery(tenant, url as MachineListParams),
          refetchInterval: 15_000,
          placeholderData: keepPreviousData,
        })}
        empty={
          isFiltered ? (
            <Empty title="No machines match the filters" />
          ) : (
            <Empty title="No machines yet">
              Machines appear when they join with a token, or when a provider creates or discovers them.
            </Empty>
          )
        }
      >
        {(rows) => <MachineTable tenant={tenant} rows={rows} />}
      </Listing>
    </Section>
  );
}

function Classes({ tenant }: { tenant: string }) {
  const refused = useRefusals(tenant);
  const hint = useClassHint();
  const remove = (name: string) =>
    api.DELETE('/api/v1/tenants/{tenant}/machine-classes/{name}', { params: { path: { tenant, name } } });
  return (
    <Section title="Machine classes">
      <ListTable
        query={useQuery(classesQuery(tenant))}
        empty={
          <Empty title="No machine classes yet" command={hint.command}>
            Workers come from a machine class. {hint.text}
          </Empty>
        }
        idOf={({ name }) => name}
        cells={{
          Class: ({ name }) => name,
          Resources: ({ selector, ...shape }) =>
            selector !== null ? `Machines with ${labelsText(selector) || 'any labels'}` : shapeText(shape),
          Source: ({ provider, quota }) =>
            quota === null ? provider || '–' : `Platform, ${quota.used} of ${quota.limit} in use`,
        }}
        actions={({ name, quota }) =>
          quota === null && (
            <RequestButton look="row" refused={refused('machine-class', 'delete')} act={() => remove(name)}>
              Delete
            </RequestButton>
          )
        }
      />
    </Section>
  );
}

function Providers({ tenant }: { tenant: string }) {
  const refused = useRefusals(tenant)('provider', 'delete');
  return (
    <Section title="Providers">
      <ListTable
        // The watch omits heartbeats.
        query={useInfiniteQuery({ ...providersQuery(tenant), refetchInterval: 30_000 })}
        empty={
          <Empty title="No providers">
            Managed control planes and the classes that the platform offers need no provider.
          </Empty>
        }
        idOf={({ name }) => name}
        cells={{
          Provider: ({ name }) => name,
          State: ({ state }) => <ProviderHealth health={state} />,
          'Last heartbeat': ({ lastHeartbeatAt }) => <LastTime at={lastHeartbeatAt} />,
        }}
        actions={({ name, machineClasses }) => (
          <ConfirmButton
            look="row"
            isDanger
            refused={refused}
            title={`Delete the provider ${name}`}
            label="Delete"
            instead={
              machineClasses.length === 0
                ? undefined
                : `Delete its machine classes first: ${machineClasses.join(', ')}.`
            }
            act={() =>
              api.DELETE('/api/v1/tenants/{tenant}/providers/{name}', { params: { path: { tenant, name } } })
            }
          >
            <p>
              Its agents and join tokens are revoked. Its free machines are forgotten, but not destroyed. No
              cluster may have one of its machines.
            </p>
          </ConfirmButton>
        )}
      />
    </Section>
  );
}
