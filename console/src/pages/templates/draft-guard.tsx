import { Button, Group } from '@mantine/core';
import { useBeforeUnload, useBlocker } from 'react-router';
import { Dialog } from '../../ui/forms/dialog';
import type { Sync } from './sync-button';

/** Asks before a draft is lost by leaving the page. */
export function DraftGuard({ isDirty, sync }: { isDirty: boolean; sync: Sync }) {
  // A sync leaves the page itself.
  const asks = isDirty && !sync.isPending;
  const blocker = useBlocker(
    ({ currentLocation, nextLocation }) => asks && currentLocation.pathname !== nextLocation.pathname,
  );
  useBeforeUnload((event) => {
    if (asks) {
      event.preventDefault();
    }
  });
  return blocker.state === 'blocked' ? (
    <Dialog title="Discard your changes?" onClose={() => blocker.reset()}>
      <p>Your changes to the template have not been applied.</p>
      <Group justify="end" gap="xs" mt="md">
        <Button data-autofocus variant="default" onClick={() => blocker.reset()}>
          Keep editing
        </Button>
        <Button color="red" onClick={() => blocker.proceed()}>
          Discard and leave
        </Button>
      </Group>
    </Dialog>
  ) : null;
}
