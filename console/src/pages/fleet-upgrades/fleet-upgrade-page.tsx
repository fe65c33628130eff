import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link, useParams } from 'react-router';
import { type Schemas, api } from '../../api/client';
import {
  fleetUpgradeClustersQuery,
  fleetUpgradeQuery,
  type FleetUpgrade,
  type FleetUpgradeAction,
} from '../../api/fleet-upgrades';
import { useRefusals } from '../../api/permissions';
import { PLATFORM } from '../../api/platform';
import { ClusterLink } from '../../ui/cluster-link';
import { Facts } from '../../ui/facts';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { HealthBar } from '../../ui/health-bar';
import { DataTable, type Column } from '../../ui/lists/data-table';
import { Empty, Loading, Page, Section } from '../../ui/page';
import { ProblemNotice } from '../../ui/problem-notice';
import { State } from '../../ui/state';
import { Age, Moment, formatDuration } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';
import { rolloutTitle } from './rollout-title';

type Cluster = Schemas['FleetUpgradeCluster'];

const columns: readonly Column<Cluster>[] = [
  {
    title: 'Cluster',
    width: '32%',
    cell: ({ name }) => {
      const [tenant = '', cluster = ''] = name.split('/');
      return <ClusterLink tenant={tenant} cluster={cluster} />;
    },
  },
  { title: 'State', width: '132px', cell: ({ state }) => <State state={state} /> },
  { title: 'Message', cell: ({ message }) => message },
  {
    title: 'Ended',
    width: '110px',
    room: 'some',
    cell: ({ endedAt }) => endedAt && <Age at={endedAt} ago />,
  },
];

export function FleetUpgradePage() {
  const { upgrade: id = '' } = useParams();
  const { data: upgrade, error, refetch } = useQuery(fleetUpgradeQuery(id));
  const back = <Link to="/platform/upgrades">Upgrades</Link>;
  if (upgrade === undefined) {
    return (
      <Page title="Upgrade" back={back}>
        {error === null ? <Loading /> : <ProblemNotice error={error} retry={refetch} />}
      </Page>
    );
  }
  const { clusters, tenants, stages, endedAt } = upgrade;
  return (
    <Page
      title={rolloutTitle(upgrade)}
      lead={upgrade.message}
      back={back}
      actions={<Actions upgrade={upgrade} />}
    >
      <HealthBar
        to={`/platform/upgrades/${id}`}
        by="state"
        shares={clusters.map(({ state, count }) => ({ value: state, count }))}
      />
      <Section title="Details">
        <Facts
          facts={{
            State: <State state={upgrade.state} />,
            Reason: upgrade.reason,
            'Started by': upgrade.by,
            Started: <Moment at={upgrade.startedAt} />,
            Ended: endedAt && <Moment at={endedAt} />,
            Tenants: tenants.length === 0 ? 'all' : tenants.join(', '),
            Stages: [...stages, 'all'].join(', '),
            'Soak time': formatDuration(upgrade.soakSeconds * 1000),
            Concurrency: upgrade.atOnce,
            'Halts after': `${upgrade.stopAfter} failed`,
          }}
        />
      </Section>
      <Clusters id={id} />
    </Page>
  );
}

function Clusters({ id }: { id: string }) {
  const [{ state }] = useUrlState(['state']);
  const found = useInfiniteQuery(fleetUpgradeClustersQuery(id, state as Cluster['state'] | undefined));
  return (
    <Section
      title={state === undefined ? 'Clusters in upgrade order' : `Clusters: ${state}`}
      aside={state !== undefined && <Link to={`/platform/upgrades/${id}`}>Show all</Link>}
    >
      <DataTable
        caption="Clusters in this upgrade"
        columns={columns}
        query={found}
        empty={<Empty title="No clusters match the filters" />}
        idOf={({ name }) => name}
      />
    </Section>
  );
}

const WORDS: Readonly<Record<FleetUpgradeAction, readonly [string, string]>> = {
  pause: ['Pause', 'Running cluster upgrades finish. The others wait until you resume.'],
  resume: ['Resume', 'Earlier failures no longer count toward the failure limit.'],
  abort: ['Abort', 'Running cluster upgrades finish. The remaining clusters are not upgraded.'],
};

const ACTIONS: Readonly<Partial<Record<FleetUpgrade['state'], readonly FleetUpgradeAction[]>>> = {
  Running: ['pause', 'abort'],
  Paused: ['resume', 'abort'],
  Halted: ['resume', 'abort'],
};

function Actions({ upgrade: { id, state } }: { upgrade: FleetUpgrade }) {
  const refused = useRefusals(PLATFORM);
  return ACTIONS[state]?.map((verb) => (
    <ConfirmButton
      key={verb}
      look={verb === 'resume' ? 'primary' : 'plain'}
      refused={refused('fleet-upgrade', verb)}
      title={`${WORDS[verb][0]} upgrade`}
      label={WORDS[verb][0]}
      isDanger={verb === 'abort'}
      act={() => api.POST(`/api/v1/fleet/upgrades/{upgrade}:${verb}`, { params: { path: { upgrade: id } } })}
    >
      <p>{WORDS[verb][1]}</p>
    </ConfirmButton>
  ));
}
