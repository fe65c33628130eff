/** The errors that some component has on the screen. */
import { useLayoutEffect } from 'react';

const shown: unknown[] = [];
const listeners = new Set<() => void>();

export const isShown = (error: unknown): boolean => shown.includes(error);

export function onShownErrors(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

export function useShowsError(error: unknown): void {
  useLayoutEffect(() => {
    shown.push(error);
    listeners.forEach((listener) => listener());
    return () => {
      shown.splice(shown.indexOf(error), 1);
      listeners.forEach((listener) => listener());
    };
  }, [error]);
}
