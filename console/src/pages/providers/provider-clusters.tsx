import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { Button } from '@mantine/core';
import { fleetClustersQuery, type FleetCluster } from '../../api/fleet';
import { ClusterLink } from '../../ui/cluster-link';
import { counted } from '../../ui/format';
import { PlainTable } from '../../ui/lists/plain-table';
import { Listing } from '../../ui/lists/listing';
import { Empty, Section } from '../../ui/page';
import { ClusterHealth } from '../../ui/verdict';

/** The agents and join tokens below must stay within reach. */
const SHOWN = 20;

/** The clusters with machines on a provider. */
export function ProviderClusters({ provider }: { provider: string }) {
  const found = useInfiniteQuery(fleetClustersQuery({ provider, order: 'name' }));
  const here = ({ placements }: FleetCluster) => placements.filter((one) => one.provider === provider);
  const all = `/platform/clusters?provider=${provider}`;
  return (
    <Section title="Clusters" aside={<Link to={all}>Filter and search</Link>}>
      <Listing query={found} empty={<Empty title="No cluster has a machine here" />} more={null}>
        {(rows) => (
          <>
            <PlainTable
              rows={rows.slice(0, SHOWN)}
              idOf={({ id }) => id}
              cells={{
                Cluster: ({ tenant, name }) => <ClusterLink tenant={tenant} cluster={name} />,
                Health: (cluster) => <ClusterHealth {...cluster} />,
                'Machines here': (cluster) => describeMachines(here(cluster)),
                'Failure domains': (cluster) =>
                  [...new Set(here(cluster).flatMap(({ failureDomain }) => failureDomain ?? []))].join(
                    ', ',
                  ) || '–',
              }}
            />
            {rows.length > SHOWN && (
              <Button component={Link} to={all} variant="subtle" fullWidth>
                Show all {found.hasNextPage ? '' : `${rows.length} `}clusters
              </Button>
            )}
          </>
        )}
      </Listing>
    </Section>
  );
}

function describeMachines(placements: FleetCluster['placements']): string {
  const machines = placements.reduce((sum, one) => sum + one.machines, 0);
  return counted(machines, placements[0]?.role === 'worker' ? 'worker' : 'control-plane machine');
}
