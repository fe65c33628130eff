import { useBeforeUnload } from 'react-router';
import { type Loss, useLoss } from '../../ui/forms/use-loss';
import type { Sync } from './sync-button';

const DRAFT: Loss = {
  text: 'Your changes to the template have not been applied.',
  isLostBy: ({ currentLocation, nextLocation }) => currentLocation.pathname !== nextLocation.pathname,
};

/** Asks before a draft is lost by leaving the page. A sync leaves the page itself. */
export function useDraftGuard(isDirty: boolean, sync: Sync): void {
  const asks = isDirty && !sync.isPending;
  useLoss(asks ? DRAFT : undefined);
  useBeforeUnload((event) => {
    if (asks) {
      event.preventDefault();
    }
  });
}
