import type { ReactNode } from 'react';
import { grouped } from './format';
import type { Tone } from './state';
import classes from './meter.module.css';

const NEARLY_FULL = 0.8;

export function toneOfUse(used: number, limit: number): Tone {
  if (used === 0 || used < limit * NEARLY_FULL) {
    return 'ok';
  }
  return used < limit ? 'warn' : 'bad';
}

interface MeterProps {
  /** Names the meter for screen readers. */
  readonly label: string;
  readonly used: number;
  /** Null if there is no limit, and so no bar. */
  readonly limit: number | null;
  readonly format?: (count: number) => string;
  /** The default is by how full it is. */
  readonly tone?: Tone | undefined;
  /** A remark under the bar. */
  readonly children?: ReactNode;
}

/** How much of a limit is used, as text and as a bar. */
export function Meter({ label, used, limit, format = grouped, tone, children }: MeterProps) {
  const text = limit === null ? `${format(used)}, no limit` : `${format(used)} of ${format(limit)}`;
  return (
    <span className={classes.meter}>
      {text}
      {limit !== null && (
        <span
          role="meter"
          aria-label={label}
          aria-valuemin={0}
          aria-valuemax={Math.max(limit, used)}
          aria-valuenow={used}
          aria-valuetext={text}
          className={classes.track}
        >
          {used > 0 && (
            <span
              data-tone={tone ?? toneOfUse(used, limit)}
              style={{ width: `${Math.min(1, used / limit) * 100}%` }}
            />
          )}
        </span>
      )}
      {children}
    </span>
  );
}
