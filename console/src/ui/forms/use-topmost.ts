import { useId, useLayoutEffect } from 'react';

/** The open dialogs, from the bottom up. */
let open: readonly string[] = [];

export const isDialogOpen = (): boolean => open.length > 0;

/** Mantine gives Escape to every open modal. This returns a `close` that does nothing while another one is above. */
export function useCloseIfTopmost(close: () => void): () => void {
  const id = useId();
  useLayoutEffect(() => {
    open = [...open, id];
    return () => {
      open = open.filter((one) => one !== id);
    };
  }, [id]);
  return () => {
    if (open.at(-1) === id) {
      close();
    }
  };
}
