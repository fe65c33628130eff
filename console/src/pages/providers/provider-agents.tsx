import { useQuery } from '@tanstack/react-query';
import { api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, providerAgentsQuery } from '../../api/platform';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { ListTable } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { Empty, Section } from '../../ui/page';
import { LastTime } from '../../ui/time';

export function ProviderAgents({ provider }: { provider: string }) {
  const refused = useRefusals(PLATFORM)('provider-agent', 'revoke');
  const revoke = (agent: string) =>
    api.DELETE('/api/v1/tenants/{tenant}/providers/{name}/agents/{agent}', {
      params: { path: { tenant: PLATFORM, name: provider, agent } },
    });
  return (
    <Section title={`Agents of ${provider}`}>
      <ListTable
        query={useQuery(providerAgentsQuery(provider))}
        empty={<Empty title="No agents" />}
        idOf={({ name }) => name}
        cells={{
          Name: ({ name }) => name,
          State: ({ revokedAt, problem, joinTokenRevoked }) => (
            <>
              {revokedAt === null ? 'Active' : 'Revoked'}
              {revokedAt === null && problem !== null && <Note>{problem}</Note>}
              {revokedAt === null && joinTokenRevoked && (
                <Note>
                  Its join token is revoked. It needs a new one to start without its state directory.
                </Note>
              )}
            </>
          ),
          'Power operations': ({ supportsPower }) => (supportsPower ? 'Yes' : 'No'),
          Inventory: ({ reportsInventory }) =>
            reportsInventory ? (
              'Yes'
            ) : (
              <>
                No<Note>A deleted machine only shows as unreachable</Note>
              </>
            ),
          Version: ({ softwareVersion }) => softwareVersion,
          'Last heartbeat': ({ lastHeartbeatAt }) => <LastTime at={lastHeartbeatAt} />,
        }}
        actions={({ name, revokedAt }) =>
          revokedAt === null && (
            <ConfirmButton
              look="row"
              refused={refused}
              title={`Revoke agent ${name}`}
              label="Revoke"
              isDanger
              act={() => revoke(name)}
            >
              <p>
                The agent loses access at once, and its machines stay. The join token that it used is revoked
                too. Other agents with that token keep working, and this list marks them: they need a new
                token at their next start, unless they keep their state directory.
              </p>
            </ConfirmButton>
          )
        }
      />
    </Section>
  );
}
