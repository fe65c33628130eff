import type { Schemas } from '../../api/client';
import { capitalized } from '../../ui/format';

type Window = NonNullable<Schemas['Maintenance']['window']>;

/** A window is a rule in a zone of its own, so the text names that zone. */
export function windowText(window: Omit<Window, 'isOpen' | 'opensAt' | 'closesAt'> | null): string {
  if (window === null) {
    return 'Any time';
  }
  const { days, start, timeZone, durationSeconds, excludedDates } = window;
  const except = excludedDates.length === 0 ? '' : `, except on ${excludedDates.join(', ')}`;
  return `${days.map(capitalized).join(', ')} at ${start} ${timeZone}, for ${durationSeconds / 3600} h${except}`;
}
