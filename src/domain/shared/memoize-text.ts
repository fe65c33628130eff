/** Overhead counted for each entry, so that many short texts are bounded too. */
const ENTRY_CHARACTERS = 1024;

/** Memoizes a pure function of a string in an LRU cache of `maxCharacters`. The latest entry is always kept. */
export function memoizeText<T>(maxCharacters: number, compute: (text: string) => T): (text: string) => T {
  const results = new Map<string, T>();
  let characters = 0;
  return (text) => {
    const result = results.get(text) ?? compute(text);
    characters += results.delete(text) ? 0 : text.length + ENTRY_CHARACTERS;
    for (const oldest of results.keys()) {
      if (characters <= maxCharacters) {
        break;
      }
      results.delete(oldest);
      characters -= oldest.length + ENTRY_CHARACTERS;
    }
    results.set(text, result);
    return result;
  };
}
