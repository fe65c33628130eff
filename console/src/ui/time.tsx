import {
  Children,
  cloneElement,
  Fragment,
  isValidElement,
  useSyncExternalStore,
  type ReactNode,
} from 'react';
import { splitTimes } from './split-times';
import { usePreferences, type Preferences } from '../theme/preferences';

const TICK_MS = 1000;
const listeners = new Set<() => void>();
let now = Date.now();
let timer: ReturnType<typeof setInterval> | undefined;

/** One clock for the whole page, in whole seconds. */
function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  now = Date.now();
  timer ??= setInterval(() => {
    now = Date.now();
    listeners.forEach((tell) => tell());
  }, TICK_MS);
  return () => {
    listeners.delete(listener);
    if (listeners.size === 0) {
      clearInterval(timer);
      timer = undefined;
    }
  };
}

const UNITS = [
  ['d', 86_400],
  ['h', 3600],
  ['min', 60],
  ['s', 1],
] as const;

/** Formats a duration in its largest unit: `42 s`, `5 min`, `3 h`, `12 d`. */
export function formatDuration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const [unit, size] = UNITS.find(([, size]) => seconds >= size) ?? ['s', 1];
  return `${Math.floor(seconds / size)} ${unit}`;
}

/** Re-renders only when the formatted text changes. */
export function useSpanSince(at: number): string {
  return useSyncExternalStore(subscribe, () => formatDuration(now - at));
}

/** Re-renders every minute, because expiry produces no watch event. */
export const useEachMinute = (): unknown => useSyncExternalStore(subscribe, () => Math.floor(now / 60_000));

/** The remaining time, such as `42 min`. */
export function useTimeUntil(at: string): string {
  return useSyncExternalStore(subscribe, () => formatDuration(Date.parse(at) - now));
}

const momentOf = (at: string, clock: Preferences['clock']): string =>
  new Intl.DateTimeFormat(undefined, {
    dateStyle: 'medium',
    timeStyle: 'medium',
    ...(clock === 'utc' && { timeZone: 'UTC' }),
  }).format(new Date(at));

export function useMoment(at: string): string {
  return momentOf(at, usePreferences().clock);
}

export function Age({ at, ago = false }: { at: string; ago?: boolean }) {
  const span = useSpanSince(Date.parse(at));
  const { clock } = usePreferences();
  return (
    <time
      dateTime={at}
      className="q-number"
      // Formats on hover, to keep long lists cheap to render.
      onPointerEnter={({ currentTarget }) => (currentTarget.title = momentOf(at, clock))}
    >
      {ago ? `${span} ago` : span}
    </time>
  );
}

export const LastTime = ({ at }: { at: string | null }) => (at === null ? 'never' : <Age at={at} ago />);

/** A text of the server, with its ISO 8601 times in the reader's zone and format. */
export function useTimedText(text: string): string {
  const { clock } = usePreferences();
  return splitTimes(text)
    .map((part) => (part.isTime ? momentOf(part.text, clock) : part.text))
    .join('');
}

export const TimedText = ({ text }: { text: string }): string => useTimedText(text);

/** The elements of running text. Code and commands are not among them, and keep their times as they are. */
const PROSE: readonly unknown[] = [Fragment, 'div', 'p', 'span', 'strong', 'ul', 'li'];

/** Does the same for all text in some content. Notices, notes, facts and tables pass theirs through here. */
export function withLocalTimes(content: ReactNode): ReactNode {
  if (typeof content === 'string') {
    return splitTimes(content).some(({ isTime }) => isTime) ? <TimedText text={content} /> : content;
  }
  if (Array.isArray(content)) {
    return Children.map(content as ReactNode[], withLocalTimes);
  }
  if (isValidElement<{ children?: ReactNode }>(content) && PROSE.includes(content.type)) {
    return cloneElement(content, undefined, withLocalTimes(content.props.children));
  }
  return content;
}

export function Moment({ at }: { at: string }) {
  return (
    <time dateTime={at} className="q-number">
      {useMoment(at)}
    </time>
  );
}
