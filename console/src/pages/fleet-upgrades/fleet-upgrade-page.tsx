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
import { ReadState } from '../../ui/known';
import { ClusterLink } from '../../ui/cluster-link';
import { Facts } from '../../ui/facts';
import { ConfirmButton } from '../../ui/forms/confirm-dialog';
import { HealthBar } from '../../ui/health-bar';
import { DataTable, type Column } from '../../ui/lists/data-table';
import { Empty, Page, Section } from '../../ui/page';
import { State, toneOf, type Tone } from '../../ui/state';
import { Age, Moment, formatDuration } from '../../ui/time';
import { useUrlState } from '../../ui/use-url-state';
import { TwoLines } from '../../ui/lists/two-lines';
import { rolloutPath, rolloutTitle } from './rollout-title';

type Cluster = Schemas['FleetUpgradeCluster'];

type Kind = FleetUpgrade['kind'];

/** What a kind of rollout is called, and what it does to a cluster. */
const NOUNS: Readonly<Record<Kind, readonly [rollout: string, changes: string]>> = {
  versions: ['upgrade', 'cluster upgrades'],
  patch: ['upgrade', 'cluster upgrades'],
  config: ['config rollout', 'config changes'],
  drain: ['drain', 'moves'],
  'lost-site': ['recovery', 'restores'],
  conversion: ['conversion', 'replacements'],
};

/** A restore discards data, and a cluster that was not restored may still be down. */
const toneOfMember = ({ state, cause, lostWrites }: Cluster): Tone =>
  state !== 'Failed' && (lostWrites !== null || cause === 'NotRestored') ? 'warn' : toneOf(state);

const PARTS = [
  { title: 'Talos', key: 'talosVersion' },
  { title: 'Kubernetes', key: 'kubernetesVersion' },
] as const;

/** A column for each version that the rollout changes. */
const versionColumns = (upgrade: FleetUpgrade): Column<Cluster>[] =>
  PARTS.filter(({ key }) => upgrade[key] !== null).map(({ title, key }) => ({
    title,
    width: '96px',
    cell: ({ state, earlierVersions }) => {
      const from = earlierVersions?.[key];
      const changes = from !== upgrade[key] && state !== 'Skipped';
      return from !== undefined && <TwoLines text={changes ? `${from} → ${upgrade[key]}` : from} />;
    },
  }));

const columnsOf = (upgrade: FleetUpgrade): readonly Column<Cluster>[] => [
  {
    title: 'Cluster',
    width: '20%',
    cell: ({ name }) => {
      const [tenant = '', cluster = ''] = name.split('/');
      return <ClusterLink tenant={tenant} cluster={cluster} />;
    },
  },
  {
    title: 'State',
    width: '180px',
    cell: (member) => <State state={member.label} tone={toneOfMember(member)} />,
  },
  ...versionColumns(upgrade),
  { title: 'Message', cell: ({ message }) => <TwoLines text={message} /> },
  {
    title: 'Ended',
    width: '110px',
    room: 'some',
    cell: ({ endedAt }) => endedAt && <Age at={endedAt} ago />,
  },
];

const scopeOf = ({ patchOnly }: FleetUpgrade): string =>
  patchOnly ? 'Patch releases only' : 'Includes minor upgrades';

export function FleetUpgradePage() {
  const { upgrade: id = '', provider } = useParams();
  const { data: upgrade, error, refetch } = useQuery(fleetUpgradeQuery(id));
  const source = upgrade === undefined ? provider : upgrade.drain?.from;
  const back =
    source === undefined ? (
      <Link to="/platform/upgrades">Upgrades</Link>
    ) : (
      <Link to="/platform/providers">Providers</Link>
    );
  if (upgrade === undefined) {
    return (
      <Page title="Rollout" back={back}>
        <ReadState of={{ data: upgrade, error, refetch }} />
      </Page>
    );
  }
  const { kind, clusters, tenants, stages, endedAt } = upgrade;
  // A lost site's clusters are all restored at once, whatever fails.
  const terms = kind !== 'lost-site' && {
    Tenants: kind === 'drain' ? null : tenants.join(', ') || 'all',
    Scope: kind === 'versions' ? scopeOf(upgrade) : null,
    Stages: [...stages, 'all'].join(', '),
    'Soak time': formatDuration(upgrade.soakSeconds * 1000),
    Concurrency: upgrade.atOnce,
    'Halts after': `${upgrade.stopAfter} failed`,
  };
  return (
    <Page
      title={rolloutTitle(upgrade)}
      lead={
        <>
          <State state={upgrade.state} /> {upgrade.message}
        </>
      }
      back={back}
      actions={<Actions upgrade={upgrade} />}
    >
      <HealthBar
        to={rolloutPath(upgrade)}
        by="state"
        shares={clusters.map(({ state, label, count }) => ({ value: state, label, count }))}
      />
      <Clusters upgrade={upgrade} />
      <Section title="Details">
        <Facts
          facts={{
            Reason: upgrade.reason,
            'Started by': upgrade.by,
            Started: <Moment at={upgrade.startedAt} />,
            Ended: endedAt && <Moment at={endedAt} />,
            ...terms,
          }}
        />
      </Section>
    </Page>
  );
}

function Clusters({ upgrade }: { upgrade: FleetUpgrade }) {
  const [{ state }] = useUrlState(['state']);
  const found = useInfiniteQuery(
    fleetUpgradeClustersQuery(upgrade.id, state as Cluster['state'] | undefined),
  );
  const label = upgrade.clusters.find((one) => one.state === state)?.label ?? state;
  const all = upgrade.kind === 'lost-site' ? 'Clusters' : 'Clusters in rollout order';
  return (
    <Section
      title={label === undefined ? all : `Clusters: ${label}`}
      aside={state !== undefined && <Link to={rolloutPath(upgrade)}>Show all</Link>}
    >
      <DataTable
        caption={`Clusters in this ${NOUNS[upgrade.kind][0]}`}
        isWide
        columns={columnsOf(upgrade)}
        query={found}
        empty={<Empty title="No clusters match the filters" />}
        idOf={({ name }) => name}
      />
    </Section>
  );
}

const wordsOf = (changes: string): Readonly<Record<FleetUpgradeAction, readonly [string, string]>> => ({
  pause: ['Pause', `Running ${changes} finish. The others wait until you resume.`],
  resume: ['Resume', 'Earlier failures no longer count toward the failure limit.'],
  abort: ['Abort', `Running ${changes} finish. The remaining clusters stay as they are.`],
});

const ACTIONS: Readonly<Partial<Record<FleetUpgrade['state'], readonly FleetUpgradeAction[]>>> = {
  Running: ['pause', 'abort'],
  Paused: ['resume', 'abort'],
  Halted: ['resume', 'abort'],
};

function Actions({ upgrade: { id, state, kind } }: { upgrade: FleetUpgrade }) {
  const [noun, changes] = NOUNS[kind];
  const words = wordsOf(changes);
  const refused = useRefusals(PLATFORM);
  return ACTIONS[state]?.map((verb) => (
    <ConfirmButton
      key={verb}
      look={verb === 'resume' ? 'primary' : 'plain'}
      refused={refused('fleet-upgrade', verb)}
      title={`${words[verb][0]} ${noun}`}
      label={words[verb][0]}
      isDanger={verb === 'abort'}
      act={() => api.POST(`/api/v1/fleet/upgrades/{upgrade}:${verb}`, { params: { path: { upgrade: id } } })}
    >
      <p>{words[verb][1]}</p>
    </ConfirmButton>
  ));
}
