import { useInfiniteQuery } from '@tanstack/react-query';
import { useTenantMutation } from '../../api/mutation';
import { unwrap, api } from '../../api/client';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, providersQuery } from '../../api/platform';
import { ActionButton } from '../../ui/action-button';
import { Listing } from '../../ui/listing';
import { Empty, Page, Section } from '../../ui/page';
import { PlainTable } from '../../ui/plain-table';
import { ProblemNotice } from '../../ui/problem-notice';
import { ShownOnce } from '../../ui/shown-once';
import { ProviderHealth, Tag } from '../../ui/state';
import { LastTime, Moment } from '../../ui/time';
import { JoinTokens } from './join-tokens';

export function ProvidersPage() {
  const refused = useRefusals(PLATFORM);
  const providers = useInfiniteQuery(providersQuery);
  const join = useTenantMutation(PLATFORM, (name: string) =>
    unwrap(
      api.POST('/api/v1/tenants/{tenant}/providers/{name}/join-tokens', {
        params: { path: { tenant: PLATFORM, name } },
        body: {},
      }),
    ),
  );
  return (
    <Page title="Providers" lead="Infrastructure providers for managed control planes">
      {join.error !== null && <ProblemNotice error={join.error} />}
      <Section title="Platform providers">
        <Listing
          query={providers}
          empty={<Empty title="No providers" command="quorate provider list --tenant platform" />}
        >
          {(rows) => (
            <PlainTable
              rows={rows}
              idOf={({ name }) => name}
              cells={{
                Name: ({ name }) => name,
                Health: ({ health }) => <ProviderHealth health={health} />,
                'Last heartbeat': ({ lastHeartbeatAt }) => <LastTime at={lastHeartbeatAt} />,
                'Name shown to tenants': ({ hidden, alias, name }) =>
                  hidden ? <Tag>{alias ?? 'hidden'}</Tag> : name,
              }}
              actions={({ name }) => (
                <ActionButton
                  size="xs"
                  variant="default"
                  refused={refused('join-token', 'create')}
                  loading={join.isPending && join.variables === name}
                  onClick={() => join.mutate(name)}
                >
                  Add agent
                </ActionButton>
              )}
            />
          )}
        </Listing>
      </Section>
      {refused('join-token', 'list') === undefined &&
        providers.data?.pages
          .flatMap(({ items }) => items)
          .map(({ name }) => <JoinTokens key={name} provider={name} />)}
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
