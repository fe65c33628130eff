/** Turns the manual's text and a reader's question into the same terms. */

const FILLER = new Set(
  `a about after again all am an and any anyone are as at be been being but by can cannot cant could did didnt do does
  doesnt dont for from had has have he her here hi his how i if im in into is isnt it its just me much my need no not of
  on onto or our out please possible should so some someone something than thanks that the their them then there these
  they this those to too up us very want was way we were what whats when where which who why will with wont would you
  your also always another ever every inside often once one only really still today two until without yet`.split(
    /\s+/,
  ),
);

/** Phrases that mean something other than their words, and the one word that stands for each. */
const COMPOUNDS: readonly (readonly [RegExp, string])[] = [
  [/\b(log(s|ged|ging)?|sign(s|ed|ing)?)[ -]in(to)?\b/gi, 'login'],
  [/\b(log(s|ged|ging)?|sign(s|ed|ing)?)[ -]out\b/gi, 'logout'],
  [/\bback(s|ed|ing)? up\b/gi, 'backup'],
  [/\broll(s|ed|ing)? back\b/gi, 'rollback'],
  [/\broll(s|ed|ing)? out\b/gi, 'rollout'],
  [/\bset(s|ting)? up\b/gi, 'setup'],
  [/\badd-on/gi, 'addon'],
  [/\bapi server/gi, 'apiserver'],
];

export const wordsOf = (text: string): string[] =>
  COMPOUNDS.reduce((joined, [phrase, word]) => joined.replaceAll(phrase, word), text)
    .replaceAll(/['’]/g, '')
    .split(/[^\p{L}\p{N}]+/u)
    .filter((word) => word !== '');

/** Cuts an English ending off, so that "deleting", "deleted" and "deletion" match. The result is a prefix of the word. */
export const stemOf = (word: string): string =>
  word
    .toLowerCase()
    .replace(/(?<=.{2}[^su])s$/, '')
    .replace(/(?<=.{3})(ing|ie|ied|ed|e|y)$|(?<=.{4}t)ion$/, '')
    .replace(/(?<=.{2}([bgmnpt]))\1$/, '');

export const isFiller = (word: string): boolean => FILLER.has(word.toLowerCase());

/** A name such as `PersistentVolumeClaim` is also found by its parts. */
export function termsOf(word: string): string[] {
  const parts = word.split(/(?<=\p{Ll})(?=\p{Lu}\p{Ll})/u);
  return [...new Set([word, ...parts])].filter((part) => !isFiller(part)).map(stemOf);
}
