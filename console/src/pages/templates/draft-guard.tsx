import { useBeforeUnload, useBlocker } from 'react-router';
import { DiscardDialog } from '../../ui/forms/dialog';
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
    <DiscardDialog label="Discard and leave" keep={() => blocker.reset()} discard={() => blocker.proceed()}>
      Your changes to the template have not been applied.
    </DiscardDialog>
  ) : null;
}
