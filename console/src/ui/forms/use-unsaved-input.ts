import { createContext, use, useId, useLayoutEffect } from 'react';
import { bypassesDialog, type Loss, useLoss } from './use-loss';

export const UNSAVED: Loss = { text: 'What you have entered has not been saved.', isLostBy: bypassesDialog };

/** The IDs of the components in a dialog whose input would be lost with it. */
export const UnsavedInputs = createContext<Set<string> | undefined>(undefined);

/** Makes the enclosing dialog ask before Escape, a click beside it, the search or the browser's Back button discards the input. */
export function useUnsavedInput(hasInput: boolean): void {
  const unsaved = use(UnsavedInputs);
  const id = useId();
  useLoss(hasInput && unsaved !== undefined ? UNSAVED : undefined);
  useLayoutEffect(() => {
    if (hasInput) {
      unsaved?.add(id);
    }
    return () => void unsaved?.delete(id);
  }, [hasInput, unsaved, id]);
}
