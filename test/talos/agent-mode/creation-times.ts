/** The arithmetic of `--baseline`: the medians of the creation times, and their ratios. */
import { formatSeconds } from './write-history';

/** The time of each round, in milliseconds. */
export interface CreationTimes {
  readonly quorate: number[];
  /** By hand, with Talos's defaults. */
  readonly default: number[];
  /** By hand, with Quorate's kubelet setting. */
  readonly fast: number[];
}

/** It takes an odd number of values. */
const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[(values.length - 1) / 2] ?? NaN;

/** `maxRatio` limits Quorate's time against that with Talos's defaults. */
export function compareMedians(
  times: CreationTimes,
  maxRatio: number,
): { readonly text: string; readonly isMet: boolean } {
  const quorate = median(times.quorate);
  const against = (byHand: readonly number[]): string =>
    `${(quorate / median(byHand)).toFixed(2)}x of ${formatSeconds(median(byHand))}`;
  return {
    text: [
      `${formatSeconds(quorate)} with Quorate`,
      `${against(times.default)} by hand (the limit is ${maxRatio}x)`,
      `${against(times.fast)} by hand with the same kubelet setting`,
    ].join('; '),
    isMet: quorate <= maxRatio * median(times.default),
  };
}
