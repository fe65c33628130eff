import { createContext, use, useId, useLayoutEffect } from 'react';

/** The IDs of the components in a dialog whose input would be lost with it. */
export const UnsavedInputs = createContext<Set<string> | undefined>(undefined);

/** Makes the enclosing dialog ask before Escape or a click beside it discards the input. */
export function useUnsavedInput(hasInput: boolean): void {
  const unsaved = use(UnsavedInputs);
  const id = useId();
  useLayoutEffect(() => {
    if (hasInput) {
      unsaved?.add(id);
    }
    return () => void unsaved?.delete(id);
  }, [hasInput, unsaved, id]);
}
