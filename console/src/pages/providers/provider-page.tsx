/** One provider of the platform. */
import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from 'react-router';
import { api, unwrap } from '../../api/client';
import { useAction } from '../../api/mutation';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, providerQuery } from '../../api/platform';
import { Command } from '../../ui/copy';
import { Facts } from '../../ui/facts';
import { ActionButton } from '../../ui/forms/action-button';
import { ShownOnce } from '../../ui/forms/shown-once';
import { Loading, Page, Section } from '../../ui/page';
import { ProblemNotice } from '../../ui/problem-notice';
import { ProviderHealth } from '../../ui/state';
import { Moment } from '../../ui/time';
import { JoinTokens } from './join-tokens';
import { PlacementButtons } from './placement-buttons';
import { ProviderAgents } from './provider-agents';
import { LossNotice } from '../moves/provider-loss';

export function ProviderPage() {
  const { provider: name = '' } = useParams();
  const refused = useRefusals(PLATFORM);
  const { data, error } = useQuery(providerQuery(name));
  return (
    <Page
      title={name}
      back={<Link to="/platform/providers">Providers</Link>}
      actions={data && <PlacementButtons provider={name} />}
    >
      {error !== null && <ProblemNotice error={error} />}
      {error === null && data === undefined && <Loading />}
      {error === null && data !== undefined && (
        <>
          {data.loss !== null && <LossNotice provider={name} loss={data.loss} />}
          <Section title="Overview">
            <Facts
              facts={{
                Health: <ProviderHealth health={data.health} />,
                Type: data.type ?? 'Not reported',
                Abilities: data.abilities.join(', ') || 'None reported',
                Machines:
                  data.failureDomains
                    .map((one) => `${one.machines}${one.name === null ? '' : ` in ${one.name}`}`)
                    .join(', ') || '0',
                'Open requests': data.openRequests,
                'Last error':
                  data.lastError === null ? 'None' : `${data.lastError.source}: ${data.lastError.message}`,
              }}
            />
          </Section>
          <Section title="Add an agent" framed={false} aside={<NewJoinToken provider={name} />}>
            <p>Run this where the agent can reach the infrastructure, with the settings of its type.</p>
            <Command>{data.agentCommand}</Command>
          </Section>
          <ProviderAgents provider={name} />
          {refused('join-token', 'list') === undefined && <JoinTokens provider={name} />}
        </>
      )}
    </Page>
  );
}

function NewJoinToken({ provider }: { provider: string }) {
  const join = useAction((name: string) =>
    unwrap(
      api.POST('/api/v1/tenants/{tenant}/providers/{name}/join-tokens', {
        params: { path: { tenant: PLATFORM, name } },
        body: {},
      }),
    ),
  );
  return (
    <>
      <ActionButton
        look="section"
        refused={useRefusals(PLATFORM)('join-token', 'create')}
        loading={join.isPending}
        onClick={() => join.mutate(provider)}
      >
        New join token
      </ActionButton>
      {join.data !== undefined && (
        <ShownOnce title="Agent join token" secret={join.data.token} close={join.reset}>
          <p>
            Pass this token to the agent as <code>AGENT_JOIN_TOKEN</code>. It expires at{' '}
            <Moment at={join.data.expiresAt} />.
          </p>
        </ShownOnce>
      )}
    </>
  );
}
