import { useInfiniteQuery } from '@tanstack/react-query';
import { fleetUpgradesQuery } from '../../api/fleet-upgrades';
import { Empty, Page } from '../../ui/page';
import { NewConversion } from './new-conversion';
import { NewFleetUpgrade } from './new-fleet-upgrade';
import { RolloutTable } from './rollout-table';

export function FleetUpgradesPage() {
  const upgrades = useInfiniteQuery(fleetUpgradesQuery('upgrades'));
  return (
    <Page
      title="Upgrades"
      lead="Staged upgrades and config rollouts of managed clusters across tenants"
      actions={
        <>
          <NewConversion />
          <NewFleetUpgrade />
        </>
      }
    >
      <RolloutTable
        query={upgrades}
        empty={
          <Empty title="No fleet upgrades yet">
            A fleet upgrade starts with a canary cluster and continues if it stays healthy.
          </Empty>
        }
      />
    </Page>
  );
}
