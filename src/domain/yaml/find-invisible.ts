/** Finds invisible characters, which often come from text pasted from web pages or chats. */
import type { Violation } from '../shared/errors';

const INVISIBLE = /(?! )[\p{Zs}\p{Zl}\p{Zp}\p{Cf}]/u;
const CODE = 'INVISIBLE_CHARACTER';
const MAX_PER_FILE = 20;
const NAMES: Readonly<Record<string, string>> = {
  '00A0': 'a non-breaking space',
  '00AD': 'a soft hyphen',
  '200B': 'a zero-width space',
  '200C': 'a zero-width non-joiner',
  '200D': 'a zero-width joiner',
  '202F': 'a narrow non-breaking space',
  '2060': 'a zero-width word joiner',
  '3000': 'an ideographic space',
  FEFF: 'a byte order mark',
};

/** Reports the first invisible character of each line, except in comments. */
export function findInvisible(text: string, file: string): Violation[] {
  const lines = INVISIBLE.test(text) ? text.replace(/^\ufeff/, '').split(/\r\n?|\n/) : [];
  return lines
    .flatMap((line, index) => {
      const found = INVISIBLE.exec(line.replace(/(?:^| )#.*/s, ''));
      if (found === null) {
        return [];
      }
      const hex = (found[0].codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
      const reason = `This line contains ${NAMES[hex] ?? 'an invisible character'} (U+${hex}), which YAML reads as text.`;
      const remedy = /\p{Zs}/u.test(found[0]) ? 'Replace it with an ordinary space.' : 'Delete it.';
      return [{ file, line: index + 1, column: found.index + 1, path: '', code: CODE, reason, remedy }];
    })
    .slice(0, MAX_PER_FILE);
}

/** Lists invisible characters first in a file with errors, because they are a likely cause. */
export function withInvisible(violations: readonly Violation[], warnings: readonly Violation[]): Violation[] {
  const files = new Set(violations.map(({ file }) => file));
  return [...warnings.filter(({ code, file }) => code === CODE && files.has(file)), ...violations];
}
