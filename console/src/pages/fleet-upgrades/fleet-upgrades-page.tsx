import { useInfiniteQuery } from '@tanstack/react-query';
import { Link } from 'react-router';
import { fleetUpgradesQuery, type FleetUpgrade } from '../../api/fleet-upgrades';
import { ListTable } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { Empty, Page } from '../../ui/page';
import { State } from '../../ui/state';
import { Age } from '../../ui/time';
import { NewFleetUpgrade } from './new-fleet-upgrade';

/** Formats the targets, such as `Talos 1.13.9, Kubernetes 1.36.4`. */
export const versionsOf = ({
  talosVersion,
  kubernetesVersion,
  platformConfig,
  drain,
}: FleetUpgrade): string =>
  [
    talosVersion && `Talos ${talosVersion}`,
    kubernetesVersion && `Kubernetes ${kubernetesVersion}`,
    platformConfig && 'Platform config',
    drain &&
      (drain.isLost === true
        ? `Loss of ${drain.from}, restoring at ${drain.to}`
        : `Drain of ${drain.from} to ${drain.to}`),
  ]
    .filter(Boolean)
    .join(', ');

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
          Versions: (upgrade) => <Link to={`/platform/upgrades/${upgrade.id}`}>{versionsOf(upgrade)}</Link>,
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
