/** One provider of the platform. */
import { useQuery } from '@tanstack/react-query';
import { Link, useParams } from 'react-router';
import { api, unwrap, type Schemas } from '../../api/client';
import { useAction } from '../../api/mutation';
import { useRefusals } from '../../api/permissions';
import { PLATFORM, providerQuery } from '../../api/platform';
import { ReadState } from '../../ui/known';
import { Command } from '../../ui/copy';
import { Facts } from '../../ui/facts';
import { ActionButton } from '../../ui/forms/action-button';
import { ShownOnce } from '../../ui/forms/shown-once';
import { Page, Section } from '../../ui/page';
import { ProviderHealth } from '../../ui/state';
import { Moment } from '../../ui/time';
import { TYPES_WITH_CHOICE } from '../../../../src/domain/shared/isolation-choice';
import { IsolationButton } from './isolation-button';
import { JoinTokens } from './join-tokens';
import { PlacementButtons } from './placement-buttons';
import { ProviderAgents } from './provider-agents';
import { LossNotice } from '../moves/provider-loss';
import { DrainNotice } from '../moves/provider-drain';
import { CapacityWarnings, ProviderCapacity } from '../capacity/capacity';
import { BreakersSection } from '../remediation/breakers-section';
import { ProviderClusters } from './provider-clusters';

type Provider = Schemas['ProviderDetails'];

export function ProviderPage() {
  const { provider: name = '' } = useParams();
  const refused = useRefusals(PLATFORM);
  const { data, error, refetch } = useQuery(providerQuery(name));
  return (
    <Page
      title={name}
      back={<Link to="/platform/providers">Providers</Link>}
      lead={data && <ProviderHealth health={data.state} />}
      actions={data && <PlacementButtons provider={data} />}
    >
      <ReadState of={{ data, error, refetch }} />
      {data !== undefined && (
        <>
          <LossNotice provider={data} />
          <DrainNotice provider={data} />
          <BreakersSection provider={name} />
          <CapacityWarnings provider={name} />
          <Overview provider={data} />
          {data.health === 'NeverSeen' && <AddAgent provider={data} />}
          <ProviderCapacity provider={name} />
          <ProviderClusters provider={name} />
          <ProviderAgents provider={name} />
          {refused('join-token', 'list') === undefined && <JoinTokens provider={name} />}
          {data.health !== 'NeverSeen' && <AddAgent provider={data} />}
        </>
      )}
    </Page>
  );
}

const rangeText = ({
  first,
  last,
  assigned,
  resting,
  free,
}: NonNullable<Provider['serviceAddresses']>): string =>
  `${first}–${last}: ${assigned} assigned, ${resting} resting, ${free} free`;

const hasChoice = ({ type }: Provider): boolean => TYPES_WITH_CHOICE.includes(type ?? '');

const Overview = ({ provider }: { provider: Provider }) => (
  <Section title="Overview" aside={hasChoice(provider) && <IsolationButton provider={provider} />}>
    <Facts
      facts={{
        Aliases:
          provider.machineClasses.length > 0
            ? null
            : provider.aliases.join(', ') || 'None, so it gets no new cluster',
        'Offered classes': provider.machineClasses.join(', ') || null,
        'Agent health': <ProviderHealth health={provider.health} />,
        Type: provider.type ?? 'Not reported',
        Abilities: provider.abilities.join(', ') || 'None reported',
        Isolation: hasChoice(provider) ? (provider.isolation ?? 'permissive, until you choose') : null,
        'Service addresses': provider.serviceAddresses && rangeText(provider.serviceAddresses),
        'Open requests': (
          <>
            {provider.openRequests} · <Link to="requests">All machine requests</Link>
          </>
        ),
        'Last error': provider.lastError && `${provider.lastError.source}: ${provider.lastError.message}`,
      }}
    />
  </Section>
);

const AddAgent = ({ provider: { name, agentCommand } }: { provider: Provider }) => (
  <Section title="Add an agent" framed={false} aside={<NewJoinToken provider={name} />}>
    <p>Run this where the agent can reach the infrastructure, with the settings of its type.</p>
    <Command>{agentCommand}</Command>
  </Section>
);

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
