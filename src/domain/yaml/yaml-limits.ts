/** Limits on tenant YAML, checked before any expensive work and without recursion. */
import { Lexer, Parser, type CST } from 'yaml';
import { MIB } from '../shared/units';

export const MAX_TEXT_BYTES = 16 * MIB;
export const MAX_DEPTH = 64;
/** The maximum number of lexer tokens. The parser needs about 250 bytes for each. */
export const MAX_LEXEMES = 1_000_000;
/** How many YAML nodes aliases may add to one document, and to the whole input. */
export const MAX_ALIAS_NODES = 10_000;
export const MAX_TOTAL_ALIAS_NODES = 500_000;

/** Formats MiB, rounded up so that a size over a limit never looks equal to it. */
export const inMib = (bytes: number): string => `${Math.ceil((bytes / MIB) * 10) / 10} MiB`;

export function checkTextSize(text: string): { code: string; reason: string; remedy: string } | undefined {
  const bytes = text.length * 3 <= MAX_TEXT_BYTES ? 0 : new TextEncoder().encode(text).length;
  return bytes > MAX_TEXT_BYTES
    ? tooLarge(`The YAML is ${inMib(bytes)}; the limit is ${inMib(MAX_TEXT_BYTES)}.`)
    : undefined;
}

/** Checks the size of a text together with what its aliases add. */
export const checkExpandedSize = (text: string, aliasCharacters: number): ReturnType<typeof checkTextSize> =>
  text.length + aliasCharacters > MAX_TEXT_BYTES && aliasCharacters > 0
    ? {
        ...tooLarge(
          `Aliases expand the YAML to ${inMib(text.length + aliasCharacters)}; the limit is ${inMib(MAX_TEXT_BYTES)}.`,
        ),
        remedy: 'Repeat fewer or shorter values.',
      }
    : undefined;

export const tooLarge = (reason: string): { code: string; reason: string; remedy: string } => ({
  code: 'YAML_TOO_LARGE',
  reason,
  remedy: 'Split it into several files.',
});

/** Matches excessive nesting on one line, such as `- - - -` or `? ? ? ?`. */
const STAIRS = new RegExp(`^[ \\t]*(?:[-?:][ \\t]+){${MAX_DEPTH}}`, 'm');

type Parsed =
  | { readonly tokens: CST.Token[] }
  | { readonly tooDeepAt: number }
  | { readonly tooManyParts: true };

/** The concrete syntax tree, or why it was not built. */
export function parseBounded(text: string, onNewLine: (offset: number) => void): Parsed {
  const tower = STAIRS.exec(text)?.index;
  if (tower !== undefined) {
    return { tooDeepAt: tower };
  }
  const parser = new Parser(onNewLine);
  onNewLine(0);
  const tokens: CST.Token[] = [];
  let lexemes = 0;
  for (const lexeme of new Lexer().lex(text)) {
    lexemes += 1;
    if (lexemes > MAX_LEXEMES) {
      return { tooManyParts: true };
    }
    tokens.push(...parser.next(lexeme));
    // Stop deep nesting early. The exact depth is checked on the finished tree.
    if (parser.stack.length > 2 * MAX_DEPTH) {
      return { tooDeepAt: parser.offset };
    }
  }
  tokens.push(...parser.end());
  const tooDeepAt = deepestBeyond(tokens);
  return tooDeepAt === undefined ? { tokens } : { tooDeepAt };
}

function deepestBeyond(tokens: readonly CST.Token[]): number | undefined {
  const stack = tokens.map((token) => ({ token, depth: 0 }));
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { token, depth } = next;
    if (depth > MAX_DEPTH) {
      return token.offset;
    }
    for (const child of childrenOf(token)) {
      stack.push({ token: child, depth: depth + 1 });
    }
  }
  return undefined;
}

function childrenOf(token: CST.Token): CST.Token[] {
  if (token.type === 'document') {
    return token.value === undefined ? [] : [token.value];
  }
  if ('items' in token) {
    return token.items.flatMap((item) =>
      [item.key, item.value].filter((part): part is CST.Token => part !== undefined && part !== null),
    );
  }
  return [];
}
