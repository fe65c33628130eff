/** Labels as they are typed and printed: `key=value,key=value`. */
import { usageError } from '../cli-error';

export const labelsText = (labels: Readonly<Record<string, string>> | null = null): string =>
  Object.entries(labels ?? {})
    .map(([key, value]) => `${key}=${value}`)
    .join(',');

export function parseLabels(pairs: readonly string[]): Record<string, string> {
  return Object.fromEntries(
    pairs
      .flatMap((pair) => pair.split(','))
      .map((pair) => {
        const [, key, value = ''] = /^([^=]+)=(.*)$/.exec(pair.trim()) ?? [];
        if (key === undefined) {
          throw usageError(`invalid label "${pair}"`, 'use KEY=VALUE, such as site=home');
        }
        return [key, value];
      }),
  );
}
