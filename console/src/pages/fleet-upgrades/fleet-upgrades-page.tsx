import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { fleetUpgradesQuery } from '../../api/fleet-upgrades';
import { ListTable } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { Empty, Page } from '../../ui/page';
import { State } from '../../ui/state';
import { Age } from '../../ui/time';
import { NewFleetUpgrade } from './new-fleet-upgrade';
import { rolloutTitle } from './rollout-title';

export function FleetUpgradesPage() {
  const upgrades = useInfiniteQuery(fleetUpgradesQuery);
  return (
    <Page
      title="Upgrades"
      lead="Staged upgrades of managed clusters across tenants"
      actions={<NewFleetUpgrade />}
    >
      <ListTable
        query={upgrades}
        empty={
          <Empty title="No fleet upgrades yet">
            A fleet upgrade starts with a canary cluster and continues if it stays healthy.
          </Empty>
        }
        idOf={({ id }) => id}
        cells={{
          Versions: (upgrade) => <Link to={`/platform/upgrades/${upgrade.id}`}>{rolloutTitle(upgrade)}</Link>,
          State: ({ state }) => <State state={state} />,
          Progress: ({ message, reason, automatic }) => (
            <>
              {message}
              <Note>{automatic ? `Automatic: ${reason}` : reason}</Note>
            </>
          ),
          Started: ({ startedAt }) => <Age at={startedAt} ago />,
        }}
      />
    </Page>
  );
}
