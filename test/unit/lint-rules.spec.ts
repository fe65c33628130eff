/** The project's own ESLint rules. A wrong selector matches nothing, and lint would then pass in silence. */
import { spawnSync } from 'node:child_process';
import { ROOT } from '../support/ci-tool';

/** Lints the lines as a new file, by default of the domain, and returns each problem with its line. */
function lint(lines: string[], file = 'src/domain/new.ts'): [string | undefined, string][] {
  const { stdout } = spawnSync(
    process.execPath,
    ['node_modules/eslint/bin/eslint.js', '--format=json', '--stdin', `--stdin-filename=${file}`],
    { cwd: ROOT, input: lines.join('\n'), encoding: 'utf8' },
  );
  const [{ messages }] = JSON.parse(stdout);
  return messages.map(({ line, message }: { line: number; message: string }) => [lines[line - 1], message]);
}

const statements = (count: number) => Array.from({ length: count }, (_, index) => `call(${index});`);

test('a file with 401 lines of code and each banned form gets one problem for each', () => {
  const banned = [
    ['const first = 1;', '401 lines besides its types'],
    ['const object = { ...{ a, b }, c };', 'without spreading a literal'],
    ['const array = [...[a, b], c];', 'without spreading a literal'],
    ['const [a, b] = [x, y];', 'one variable in each statement'],
    ['[a, b] = [x, y];', 'one variable in each statement'],
    ['const home = process.env.HOME;', 'reads the environment'],
    ['const time = Date.now();', 'has no clock'],
    ['const date = new Date();', 'has no clock'],
    ['const luck = Math.random();', 'is deterministic'],
    ['enum Kind {}', 'as a union'],
    ['export default first;', 'named exports'],
    ["export * from './other';", 'No barrels'],
    ['const signal = AbortSignal.any([AbortSignal.timeout(1)]);', 'collects a timeout'],
    ['const rows = {} as ClusterRows;', 'A cast hides'],
    ["await once(socket, 'close');", 'rejects when an error comes first'],
  ] as const;
  const lines = [...banned.map(([line]) => line), ...statements(401 - banned.length)];
  expect(lint(lines)).toEqual(banned.map(([line, message]) => [line, expect.stringContaining(message)]));
});

test('a file with 400 lines of code, long types and the forms that resemble banned ones passes', () => {
  const code = [
    'const [first] = [...set];',
    'const [a, b] = await Promise.all([x, y]);',
    'const object = { ...(isSet && { a }), ...rest };',
  ];
  const types = [
    "import type { Other } from './other';",
    '',
    '/** A comment. */',
    'export interface Long {',
    ...Array.from({ length: 300 }, (_, index) => `  field${index}: Other;`),
    '}',
    "type Short = 'a' | 'b';",
  ];
  expect(lint([...types, ...code, ...statements(400 - code.length)])).toEqual([]);
});

test('in the console, a default for unread data is refused, and one for a field of known data is not', () => {
  const reads = [
    'const { data } = useQuery(a);',
    'const list = useInfiniteQuery(b);',
    'const items = data?.items;',
  ];
  const refused = [
    "import { useMutation } from '@tanstack/react-query';",
    'call(data?.items.length ?? 0);',
    'call(list.data ?? []);',
    "call(useQuery(c).data?.state || 'Healthy');",
    'call(items ?? []);',
    'const { data: rows = [] } = useQuery(d);',
    'call(rowsSoFar(data).filter(isReady).length);',
  ];
  const allowed = [
    "call(data && (data.networks?.join() ?? 'All'));",
    "call(data?.notice ?? '');",
    'call(other?.items ?? []);',
  ];
  const found = lint([...reads, ...refused, ...allowed], 'console/src/pages/new.ts');
  expect(found.map(([line]) => line)).toEqual(refused);
});
