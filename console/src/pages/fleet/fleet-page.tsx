/** Fleet health. Each count links to the matching clusters. */
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import type { Schemas } from '../../api/client';
import { fleetAgentsQuery, fleetQuery } from '../../api/fleet';
import { ReadState } from '../../ui/known';
import { counted } from '../../ui/format';
import { HealthBar } from '../../ui/health-bar';
import { ListTable } from '../../ui/lists/listing';
import { Note, PlainTable } from '../../ui/lists/plain-table';
import { Empty, Page, Section } from '../../ui/page';
import { Glyph, ProviderHealth } from '../../ui/state';
import { Age, LastTime } from '../../ui/time';
import { BreakersSection } from '../remediation/breakers-section';
import { AttentionSection } from './attention-section';
import { PROBLEMS, SIGNAL_NAMES, SIGNALS } from './signals';
import list from '../../ui/lists/list.module.css';
import { useAllRows } from '../../api/paging';
import { PLATFORM } from '../../api/platform';
import { providersQuery } from '../../api/tenant';
import { Notice } from '../../ui/notice';
import { CapacityWarnings, FleetCapacity } from '../capacity/capacity';

type Fleet = Schemas['Fleet'];

const CLUSTERS = '/platform/clusters';
/** A queue backlog older than this is shown as a warning. */
const LATE_MS = 30_000;

export function FleetPage() {
  const { data: fleet, error, refetch } = useQuery(fleetQuery);
  return (
    <Page
      title="Fleet"
      lead="Health across all tenants"
      actions={
        fleet !== undefined && (
          <>
            <Link to="/platform/operations">Slowest operations</Link>
            <span className="q-dim">
              Updated <Age at={fleet.at} ago />
            </span>
          </>
        )
      }
    >
      <BreakersSection />
      <OfflineProviders />
      <CapacityWarnings />
      <ReadState of={{ data: fleet, error, refetch }} rows={8} />
      {fleet !== undefined && (
        <>
          <HealthBar to={CLUSTERS} by="verdict" shares={fleet.clusters.verdicts} />
          <AttentionSection />
          <Signals fleet={fleet} />
          <FleetCapacity />
          <Agents />
          <Versions fleet={fleet} />
        </>
      )}
    </Page>
  );
}

/** Counts the problems that no verdict covers. The reconcile queue appears only when it is late. */
function Signals({ fleet: { signals, at } }: { fleet: Fleet }) {
  const shown = SIGNAL_NAMES.filter((name) => name !== 'inquorate').flatMap((name) =>
    signals
      .filter(({ value }) => value === name)
      .filter(({ since }) => PROBLEMS.includes(name) || Date.parse(at) - Date.parse(since) > LATE_MS)
      .map(({ count, since }) => ({ name, count, since, ...SIGNALS[name] })),
  );
  return shown.length === 0 ? null : (
    <Section title="Signals">
      <ul className={list.list}>
        {shown.map(({ name, label, tone, count, since }) => (
          <li key={name}>
            <Glyph tone={tone === 'idle' ? 'warn' : tone} />
            <div className={list.description}>
              <Link to={`${CLUSTERS}?signal=${name}`}>
                {label}: {count}
              </Link>
            </div>
            <span className="q-dim">
              for <Age at={since} />
            </span>
          </li>
        ))}
      </ul>
    </Section>
  );
}

function OfflineProviders() {
  const providers = useAllRows(useInfiniteQuery({ ...providersQuery(PLATFORM), refetchInterval: 10_000 }));
  return providers
    .filter(({ state, health }) => state !== 'Lost' && health === 'Offline')
    .map(({ name }) => (
      <Notice key={name} tone="bad">
        <p>
          The provider <Link to={`/platform/providers/${name}`}>{name}</Link> is offline, so it creates and
          repairs no machine.
        </p>
      </Notice>
    ));
}

function Agents() {
  return (
    <Section title="Agents" aside={<Link to="/platform/providers">Providers</Link>}>
      <ListTable
        query={useInfiniteQuery(fleetAgentsQuery)}
        empty={<Empty title="No agents registered" command="quorate provider list --tenant platform" />}
        idOf={({ provider, name }) => `${provider}/${name}`}
        cells={{
          Agent: ({ name, provider }) => (
            <>
              {name}
              <Note>{provider}</Note>
            </>
          ),
          Health: ({ health }) => <ProviderHealth health={health} />,
          'Last heartbeat': ({ lastHeartbeatAt }) => <LastTime at={lastHeartbeatAt} />,
          'In progress': ({ leases }) => counted(leases, 'machine'),
          Version: ({ softwareVersion }) => softwareVersion,
        }}
      />
    </Section>
  );
}

const COMPONENTS = [
  { name: 'Talos', running: 'runningTalosVersion', wanted: 'talosVersion' },
  { name: 'Kubernetes', running: 'runningKubernetesVersion', wanted: 'kubernetesVersion' },
] as const;

function Versions({ fleet: { clusters } }: { fleet: Fleet }) {
  const rows = COMPONENTS.flatMap((kind) => {
    const shares = [...clusters[`${kind.running}s`], ...clusters[`${kind.wanted}s`]];
    return [...new Set(shares.map(({ value }) => value))].map((version) => ({ ...kind, version }));
  });
  const link = (filter: (typeof rows)[number]['running' | 'wanted'], version: string) => {
    const count = clusters[`${filter}s`].find(({ value }) => value === version)?.count;
    return count === undefined ? (
      <span className="q-dim">None</span>
    ) : (
      <Link to={`${CLUSTERS}?${filter}=${version}`}>{counted(count, 'cluster')}</Link>
    );
  };
  return clusters.total === 0 ? null : (
    <Section title="Versions" aside={<Link to="/platform/versions">Releases</Link>}>
      <PlainTable
        rows={rows}
        idOf={({ name, version }) => name + version}
        cells={{
          Version: ({ name, version }) => `${name} ${version}`,
          'Running in': ({ running, version }) => link(running, version),
          'Wanted by': ({ wanted, version }) => link(wanted, version),
        }}
      />
    </Section>
  );
}
