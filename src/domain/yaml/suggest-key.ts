/** Suggests the known key closest to a misspelled one, if any is close. */
import { distance as editDistance } from 'fastest-levenshtein';

export function suggestKey(written: string, known: readonly string[]): string | undefined {
  const lower = written.normalize('NFKC').toLowerCase().replace(/[-_]/g, '');
  const sameButCase = known.find((key) => key.toLowerCase() === lower);
  if (sameButCase !== undefined) {
    return sameButCase;
  }
  const limit = written.length <= 4 ? 1 : written.length <= 8 ? 2 : 3;
  const ranked = known
    .filter((key) => Math.abs(key.length - lower.length) <= limit)
    .map((key) => ({ key, distance: editDistance(lower, key.toLowerCase()) }))
    .filter(({ distance }) => distance <= limit)
    .sort((a, b) => a.distance - b.distance);
  return ranked[0]?.key;
}
