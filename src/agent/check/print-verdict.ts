/** One row per requirement: result, description, place in the contract, and observation. */
import { PROMISES, type Verdict } from './promises';

const rows = Object.values(PROMISES);
const width = (texts: readonly string[]): number => Math.max(...texts.map((text) => text.length));
const EXPECTED = width(rows.map(({ expected }) => expected));
const SOURCE = width(rows.map(({ source }) => source));

export const HEADER = row('', 'the agent ...', 'provider.proto', 'seen');

export function printVerdict({ promise, is, seen }: Verdict): string {
  const { expected, source } = PROMISES[promise];
  return row(is, expected, source, seen);
}

function row(is: string, expected: string, source: string, seen: string): string {
  return `${is.padEnd('untried'.length)}  ${expected.padEnd(EXPECTED)}  ${source.padEnd(SOURCE)}  ${seen}\n`;
}
