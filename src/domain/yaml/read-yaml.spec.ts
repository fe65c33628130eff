import { Composer, Lexer, parseDocument } from 'yaml';
import { TreeBuilder } from './build-yaml-tree';
import { readYaml } from './read-yaml';
import { Report } from './report';
import { MAX_ALIAS_NODES, MAX_LEXEMES } from './yaml-limits';
import type { YamlNode } from './yaml-tree';

function read(text: string): { documents: readonly YamlNode[]; codes: string[] } {
  const report = new Report();
  const documents = readYaml({ text, file: 'f' }, report);
  return { documents, codes: report.violations.map(({ code, line, column }) => `${line}:${column} ${code}`) };
}

/** Builds a YAML alias bomb: each level is a list of nine aliases of the previous one. */
const bomb = (levels: number): string =>
  Array.from({ length: levels }, (_, i) => {
    const item = i === 0 ? 'x' : `*a${i - 1}`;
    return `k${i}: &a${i} [${Array.from({ length: 9 }, () => item).join(', ')}]`;
  }).join('\n');

describe('oversized input is refused before it is parsed', () => {
  afterEach(() => {
    jest.restoreAllMocks();
  });

  test.each([
    ['20 MB', 'a: b\n'.repeat(4_000_000), '1:1 YAML_TOO_LARGE'],
    ['17 MiB of three-byte characters', `a: ${'€'.repeat(6_000_000)}`, '1:1 YAML_TOO_LARGE'],
    ['deeply nested lists', `${'- '.repeat(100_000)}a`, '1:1 YAML_DEPTH'],
  ])('%s', (_, text, expected) => {
    const lex = jest.spyOn(Lexer.prototype, 'lex');
    const compose = jest.spyOn(Composer.prototype, 'compose');
    expect(read(text)).toEqual({ documents: [], codes: [expected] });
    expect(lex).not.toHaveBeenCalled();
    expect(compose).not.toHaveBeenCalled();
  });

  test('too many tokens on one line stop the lexer at the limit', () => {
    const compose = jest.spyOn(Composer.prototype, 'compose');
    let lexemes = 0;
    const lex = Lexer.prototype.lex;
    jest.spyOn(Lexer.prototype, 'lex').mockImplementation(function* (this: Lexer, ...source) {
      for (const lexeme of lex.apply(this, source)) {
        lexemes += 1;
        yield lexeme;
      }
    });
    expect(read(`a: [${'b,'.repeat(500_000)}]`).codes).toEqual(['1:1 YAML_TOO_LARGE']);
    expect(lexemes).toBe(MAX_LEXEMES + 1);
    expect(compose).not.toHaveBeenCalled();
  });
});

describe('aliases', () => {
  test('that expand beyond the limit are refused', () => {
    expect(read(bomb(9)).codes).toEqual(['5:10 YAML_ALIAS_LIMIT']);
    expect(read(bomb(9)).documents).toEqual([]);
  });

  test('cost a bounded number of node visits, however deeply they nest', () => {
    const visited = (levels: number): number => {
      let count = 0;
      const place = (): { file: string; line: number; column: number } => {
        count += 1;
        return { file: 'f', line: 1, column: 1 };
      };
      new TreeBuilder(place, new Report()).build(parseDocument(bomb(levels)).contents, 0);
      return count;
    };
    expect(visited(9)).toBeLessThan(2 * MAX_ALIAS_NODES);
    expect(visited(60)).toBeLessThan(3 * MAX_ALIAS_NODES);
  });

  test.each([
    ['a: &a [*a]', '1:8 YAML_ALIAS_LOOP'],
    ['a: *b', '1:4 YAML_UNKNOWN_ANCHOR'],
    ['a: &a b\n---\nc: *a', '3:4 YAML_UNKNOWN_ANCHOR'],
    ['<<: a', '1:5 YAML_MERGE'],
  ])('%s is refused', (text, expected) => {
    expect(read(text).codes).toEqual([expected]);
  });

  test('within the limit are expanded', () => {
    const { documents, codes } = read(bomb(4));
    expect(codes).toEqual([]);
    expect(JSON.stringify(documents).match(/"text":"x"/g)).toHaveLength(9 + 81 + 729 + 6561);
  });
});

test('at most 200 errors are listed', () => {
  const { codes } = read(Array.from({ length: 500 }, (_, i) => `k${i}: *a`).join('\n'));
  expect(codes).toHaveLength(201);
  expect(codes.at(-1)).toContain('TOO_MANY_FAULTS');
});
