import type { ReactNode } from 'react';
import { Link } from 'react-router';
import type { FleetUpgrade } from '../../api/fleet-upgrades';
import { ListTable, type ListQuery } from '../../ui/lists/listing';
import { Note } from '../../ui/lists/plain-table';
import { State } from '../../ui/state';
import { Age } from '../../ui/time';
import { rolloutPath, rolloutTitle } from './rollout-title';

export const RolloutTable = (list: { query: ListQuery<FleetUpgrade>; empty: ReactNode }) => (
  <ListTable
    {...list}
    idOf={({ id }) => id}
    cells={{
      Rollout: (upgrade) => <Link to={rolloutPath(upgrade)}>{rolloutTitle(upgrade)}</Link>,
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
);
