/** What leaving the page would lose. `LeaveGuard` asks about it. */
import { useId, useLayoutEffect, useSyncExternalStore } from 'react';
import { type BlockerFunction, NavigationType } from 'react-router';

export interface Loss {
  readonly text: string;
  readonly isLostBy: BlockerFunction;
}

/** The state of a navigation that the search starts. It opens above dialogs too. */
export const FROM_SEARCH = 'search';

/** For a dialog, which covers the page's links, and whose own action may navigate. */
export const bypassesDialog: BlockerFunction = ({ historyAction, nextLocation }) =>
  historyAction === NavigationType.Pop || nextLocation.state === FROM_SEARCH;

const losses = new Map<string, Loss>();
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

function announce(): void {
  for (const listener of listeners) {
    listener();
  }
}

export function useLoss(loss: Loss | undefined): void {
  const id = useId();
  useLayoutEffect(() => {
    if (loss === undefined) {
      return undefined;
    }
    losses.set(id, loss);
    announce();
    return () => {
      losses.delete(id);
      announce();
    };
  }, [id, loss]);
}

export const isLostBy: BlockerFunction = (move) => [...losses.values()].some((loss) => loss.isLostBy(move));

export const useLatestLoss = (): string | undefined =>
  useSyncExternalStore(subscribe, () => [...losses.values()].at(-1)?.text);
