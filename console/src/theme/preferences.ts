/** User preferences in localStorage. Mantine stores the color scheme itself. */
import { useSyncExternalStore } from 'react';

const DEFAULTS = { density: 'comfortable', clock: 'local', views: [] } as const;
/** A saved set of filters and sort order. */
interface View {
  readonly name: string;
  readonly address: string;
}
export interface Preferences {
  readonly density: 'comfortable' | 'compact';
  readonly clock: 'local' | 'utc';
  readonly views: readonly View[];
}
const KEY = 'quorate.preferences';

let current: Preferences = read();
const listeners = new Set<() => void>();

function read(): Preferences {
  try {
    const kept = JSON.parse(localStorage.getItem(KEY) ?? '{}') as Partial<Preferences>;
    return {
      density: kept.density === 'compact' ? 'compact' : DEFAULTS.density,
      clock: kept.clock === 'utc' ? 'utc' : DEFAULTS.clock,
      views: kept.views ?? DEFAULTS.views,
    };
  } catch {
    return DEFAULTS;
  }
}

function show(): void {
  document.documentElement.dataset['density'] = current.density;
}
show();

export function setPreference(change: Partial<Preferences>): void {
  current = { ...current, ...change };
  localStorage.setItem(KEY, JSON.stringify(current));
  show();
  listeners.forEach((listener) => listener());
}

export function usePreferences(): Preferences {
  return useSyncExternalStore(
    (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    () => current,
  );
}
