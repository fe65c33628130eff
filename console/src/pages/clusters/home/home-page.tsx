/** Tenant overview: health, clusters with their next steps, problems and running operations. */
import { Button } from '@mantine/core';
import { useInfiniteQuery, useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import { Link, useParams } from 'react-router';
import { operationsQuery, type Operation } from '../../../api/cluster';
import { clusterListParams, clustersQuery, clusterSummaryQuery } from '../../../api/clusters';
import { eventsQuery, stuckQuery } from '../../../api/tenant';
import { derived, ReadState, together, type Read } from '../../../ui/known';
import { HealthBar } from '../../../ui/health-bar';
import { NewCluster } from '../new-cluster';
import { Empty, Page, Section } from '../../../ui/page';
import { Glyph } from '../../../ui/state';
import { Age, TimedText } from '../../../ui/time';
import { nameOfOperation, displayLabel } from '../../../ui/format';
import classes from '../../../ui/lists/list.module.css';
import { YourClusters } from './your-clusters';
import { toneOfVerdict } from '../../../ui/verdict';
import { attentionRows, type AttentionRow } from './attention-rows';

export function HomePage() {
  const { tenant = '' } = useParams();
  const { data: summary, error, refetch } = useQuery(clusterSummaryQuery(tenant));
  return (
    <Page title="Home" tab={tenant} actions={<NewCluster tenant={tenant} />}>
      <ReadState of={{ data: summary, error, refetch }} />
      {summary?.total === 0 && (
        <Empty title="No clusters yet" command="quorate cluster create NAME --recommended --wait">
          Select New cluster, then choose a name, a size and the number of workers.
        </Empty>
      )}
      {summary !== undefined && summary.total > 0 && (
        <>
          <HealthBar to={`/t/${tenant}/clusters`} by="verdict" shares={summary.verdicts} />
          <YourClusters tenant={tenant} total={summary.total} />
          <Attention tenant={tenant} />
          <Running tenant={tenant} />
          <Recent tenant={tenant} />
        </>
      )}
    </Page>
  );
}

/** The maximum number of entries shown per category. */
const SHOWN = 6;
const UNHEALTHY = 'unavailable,unknown,at-risk,restoring';

function useAttention(tenant: string): Read<AttentionRow[]> {
  const unhealthy = useInfiniteQuery(clustersQuery(tenant, { verdict: UNHEALTHY }));
  const listed = useInfiniteQuery(clustersQuery(tenant, clusterListParams({})));
  const stuck = useQuery(stuckQuery(tenant));
  return derived(together(unhealthy, listed, stuck), ([worst, first, { items }]) =>
    attentionRows(
      [worst, first].flatMap(({ pages }) => pages[0]?.items ?? []),
      items,
    ),
  );
}

function Attention({ tenant }: { tenant: string }) {
  const attention = useAttention(tenant);
  const rows = attention.data;
  const [showsAll, setShowsAll] = useState(false);
  return (
    <Section
      title="Needs attention"
      aside={
        rows !== undefined &&
        rows.length > SHOWN &&
        !showsAll && (
          <Button variant="subtle" size="xs" onClick={() => setShowsAll(true)}>
            Show {rows.length - SHOWN} more
          </Button>
        )
      }
    >
      <ReadState of={attention} rows={2} />
      {rows === undefined ? null : rows.length === 0 ? (
        <p className={classes.line}>
          <Glyph tone="ok" /> No clusters need attention
        </p>
      ) : (
        <ul className={classes.list}>
          {(showsAll ? rows : rows.slice(0, SHOWN)).map(({ cluster, verdict, problem, advice, since }) => (
            <li key={cluster}>
              <Glyph tone={verdict ? toneOfVerdict(verdict) : 'warn'} />
              <div className={classes.description}>
                <Link to={`/t/${tenant}/clusters/${cluster}`}>{cluster}</Link>
                <span className="q-dim">
                  <TimedText text={problem} />
                </span>
                <span>
                  <TimedText text={advice} />
                </span>
              </div>
              {since !== null && (
                <span className="q-dim">
                  for <Age at={since} />
                </span>
              )}
            </li>
          ))}
        </ul>
      )}
    </Section>
  );
}

function Running({ tenant }: { tenant: string }) {
  const { data } = useQuery(operationsQuery(tenant, { state: 'Running' }));
  const running = data?.items.filter(({ finishedAt }) => finishedAt === null);
  return running === undefined || running.length === 0 ? null : (
    <Section title="Running operations">
      <ul className={classes.list}>
        {running.map((operation) => (
          <li key={operation.id}>
            <Glyph tone="busy" />
            <div className={classes.description}>
              <Link to={`/t/${tenant}/clusters/${operation.cluster ?? ''}`}>
                {nameOfOperation(operation)}: {operation.cluster}
              </Link>
              <span className="q-dim">{progressOf(operation)}</span>
            </div>
            <span className="q-dim">
              <Age at={operation.createdAt} />
            </span>
          </li>
        ))}
      </ul>
    </Section>
  );
}

function progressOf({ steps, message }: Operation): string {
  const done = steps.filter(({ state }) => state === 'done').length;
  const current = steps.find(({ state }) => state === 'running');
  return `${done} of ${steps.length} steps done. ${current === undefined ? message : displayLabel(current.name)}`;
}

/** The verdict's own events sum these up, and say whether the Kubernetes API still serves. */
const CONTROL_PLANE_DETAILS: readonly string[] = [
  'Degraded',
  'NotServing',
  'NotAvailable',
  'PartlyAvailable',
  'Overloaded',
  'MembersUnhealthy',
  'MembershipUnknown',
  'QuorumLost',
  'WaitingForMachines',
];

function Recent({ tenant }: { tenant: string }) {
  const { data } = useQuery(eventsQuery(tenant));
  const listed = new Set<string | null>(useAttention(tenant).data?.map(({ cluster }) => cluster));
  // Routine events belong to a cluster's timeline, as do those of a problem that is listed above.
  const warnings = data?.items
    .filter(({ type, reason }) => type === 'Warning' && !CONTROL_PLANE_DETAILS.includes(reason))
    .filter(({ cluster }) => !listed.has(cluster))
    .slice(0, SHOWN);
  return warnings === undefined || warnings.length === 0 ? null : (
    <Section title="Recent warnings">
      <ul className={classes.list}>
        {warnings.map(({ id, cluster, reason, message, lastAt }) => (
          <li key={id}>
            <Glyph tone="warn" />
            <div className={classes.description}>
              <span>
                {cluster !== null && <Link to={`/t/${tenant}/clusters/${cluster}/timeline`}>{cluster}</Link>}{' '}
                {displayLabel(reason)}
              </span>
              <span className="q-dim">
                <TimedText text={message} />
              </span>
            </div>
            <span className="q-dim">
              <Age at={lastAt} ago />
            </span>
          </li>
        ))}
      </ul>
    </Section>
  );
}
