/** Parses durations such as 1h, 6h0m0s, 1.5h and 90s. */

/** The seconds in each unit. */
type Units = Readonly<Record<string, number>>;

/** Templates and machine configs have Go's units, which lack days. */
const GO_UNITS: Units = { h: 3600, m: 60, s: 1, ms: 1e-3, us: 1e-6, µs: 1e-6, ns: 1e-9 };
/** The units that people type, as in the CLI's flags. */
export const TYPED_UNITS: Units = { d: 86_400, h: 3600, m: 60, s: 1 };

const WHOLE = /^\+?(?:\d{1,12}(?:\.\d{1,9})?[a-zµ]{1,2})+$/;
const PART = /([\d.]+)([a-zµ]+)/g;

/** Returns seconds, or undefined for invalid text. */
export function parseDuration(text: string, units = GO_UNITS): number | undefined {
  if (text === '0') {
    return 0;
  }
  if (text.length > 64 || !WHOLE.test(text)) {
    return undefined;
  }
  const parts = [...text.matchAll(PART)];
  const seconds = parts.reduce(
    (sum, [, amount, unit = '']) => sum + Number(amount) * (units[unit] ?? NaN),
    0,
  );
  return Number.isNaN(seconds) ? undefined : seconds;
}
