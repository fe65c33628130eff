import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { fleetClustersQuery, type FleetCluster } from '../../api/fleet';
import { ClusterLink } from '../../ui/cluster-link';
import list from '../../ui/lists/list.module.css';
import { Listing } from '../../ui/lists/listing';
import { Empty, Section } from '../../ui/page';
import { Glyph } from '../../ui/state';
import { Age, TimedText } from '../../ui/time';
import { causeOf, SIGNALS } from './signals';
import { isIncident } from '../../api/verdict';
import { healthLabel, toneOfVerdict } from '../../ui/verdict';

const SHOWN = 8;

const isDown = ({ verdict }: FleetCluster): boolean => toneOfVerdict(verdict) === 'bad';
const urgency = (row: FleetCluster): number => Number(isDown(row)) + Number(isIncident(row.verdict));

/** Names the clusters that need an operator: those that are down first, then the longest waiting. */
export function AttentionSection() {
  const query = useInfiniteQuery(fleetClustersQuery({ order: 'waitsSince', needsAttention: 'true' }));
  const items = query.data?.pages[0]?.items.toSorted((a, b) => urgency(b) - urgency(a));
  return (
    <Section
      title="Needs attention"
      aside={
        items !== undefined &&
        items.length > SHOWN && <Link to="/platform/clusters?needsAttention=true">Show all</Link>
      }
    >
      <Listing
        query={{
          data: items && { items: items.slice(0, SHOWN) },
          error: query.error,
          refetch: query.refetch,
        }}
        empty={<Empty title="No clusters need attention" />}
      >
        {(rows) => (
          <ul className={list.list}>
            {rows.map((row) => (
              <Row key={row.id} row={row} />
            ))}
          </ul>
        )}
      </Listing>
    </Section>
  );
}

function Row({ row }: { row: FleetCluster }) {
  const { problems, message, since } = causeOf(row);
  const labels = [healthLabel(row), ...problems.map((name) => SIGNALS[name].label)].join(' · ');
  return (
    <li>
      <Glyph tone={isDown(row) ? 'bad' : 'warn'} />
      <div className={list.description}>
        <ClusterLink tenant={row.tenant} cluster={row.name} />
        <span className="q-dim">
          <TimedText text={message === '' ? labels : `${labels}: ${message}`} />
        </span>
      </div>
      {since !== null && (
        <span className="q-dim">
          for <Age at={since} />
        </span>
      )}
    </li>
  );
}
