/** What a tenant and an operator both see of a support session. */
import { Button } from '@mantine/core';
import { Link } from 'react-router';
import { useMay } from '../../api/permissions';
import type { SupportSession } from '../../api/support';
import { Note } from '../../ui/lists/plain-table';

export const SessionReasons = ({ session: { reason, elevation } }: { session: SupportSession }) => (
  <>
    {reason}
    {elevation !== null && (
      <Note>
        {elevation.clusters.length === 0 ? 'Made read-only again' : 'Elevated'} by {elevation.by}:{' '}
        {elevation.reason}
      </Note>
    )}
  </>
);

interface SessionLogProps {
  readonly tenant: string;
  readonly session: SupportSession;
  /** The path of the tenant's audit log for this reader. */
  readonly log: string;
}

export const SessionLog = ({ tenant, session, log }: SessionLogProps) =>
  useMay(tenant, 'audit', 'list') && (
    <Button component={Link} to={`${log}?session=${session.id}`} size="xs" variant="subtle">
      View actions
    </Button>
  );
