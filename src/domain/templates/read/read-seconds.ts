/** Reads a duration field. A value out of bounds is an error, not clamped. */
import type { Fields } from '../../yaml/fields';
import { parseDuration, TYPED_UNITS } from '../../shared/parse-duration';

export interface SecondsBounds {
  readonly min: number;
  readonly max: number;
  readonly default: number;
  /** Allows 0, meaning off, although it is below `min`. */
  readonly zeroIsOff?: boolean;
  /** Defaults to Go's units, which lack days. */
  readonly units?: typeof TYPED_UNITS;
}

export function readSeconds(fields: Fields, key: string, bounds: SecondsBounds): number {
  const written = fields.text(key);
  if (written === undefined) {
    return bounds.default;
  }
  const seconds = parseDuration(written, bounds.units);
  const range = `${printInterval(bounds.min)} to ${printSeconds(bounds.max)}`;
  const orOff = bounds.zeroIsOff === true ? ', or 0 to disable it' : '';
  if (seconds === undefined) {
    const remedy = `Use a duration from ${range}, such as ${suggest(written, bounds)}${orOff}.`;
    fields.refuse(key, 'DURATION', `"${written.slice(0, 40)}" is not a duration.`, remedy);
    return bounds.default;
  }
  const off = seconds === 0 && bounds.zeroIsOff === true;
  if (!off && (seconds < bounds.min || seconds > bounds.max)) {
    const nearest = printInterval(seconds < bounds.min ? bounds.min : bounds.max);
    const remedy = `Choose a duration in that range, such as ${nearest}${orOff}.`;
    fields.refuse(key, 'DURATION_RANGE', `${written} is outside ${range}.`, remedy);
  } else if (/^\d+\.[1-5]0[hm]$|^\d+\.[14]5[hm]$/.test(written)) {
    const reason = `${written} is a decimal fraction, so it means ${printDuration(seconds)}.`;
    const remedy = `Write ${written.replace(/\.(\d+)h/, 'h$1m').replace(/\.(\d+)m/, 'm$1s')} or ${printDuration(seconds)}.`;
    fields.warn(key, 'DURATION_FRACTION', reason, remedy);
  }
  return seconds;
}

/** Reads `4`, `4 hours` or `1d` as the writer probably meant it, and keeps the result within the bounds. */
function suggest(written: string, { min, max }: SecondsBounds): string {
  const [, amount, unit] = /^(\d+(?:\.\d+)?)\s*([dhms])?/.exec(written.toLowerCase()) ?? [];
  const meant = Object.entries(TYPED_UNITS)
    .filter(([name]) => (unit === undefined ? name !== 'd' : name === unit))
    .map(([, seconds]) => Number(amount) * seconds);
  return printDuration(meant.find((seconds) => seconds >= min && seconds <= max) ?? min);
}

/** The shortest form, such as 1h30m. */
export function printDuration(seconds: number): string {
  const whole = Math.round(seconds);
  const parts = { h: Math.floor(whole / 3600), m: Math.floor(whole / 60) % 60, s: whole % 60 };
  const used = Object.entries(parts).filter(([, amount]) => amount > 0);
  return used.map(([unit, amount]) => `${amount}${unit}`).join('') || '0';
}

/** Writes whole minutes as such only below an hour, because exports of longer intervals must not change. */
export const printInterval = (seconds: number): string =>
  seconds > 0 && seconds < 3600 && seconds % 60 === 0 ? `${seconds / 60}m` : printSeconds(seconds);

export const printSeconds = (seconds: number): string =>
  seconds % 3600 === 0 ? `${seconds / 3600}h` : `${seconds}s`;
