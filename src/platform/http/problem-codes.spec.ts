import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { DomainError } from '../../domain/shared/errors';
import { AGENT_CODES } from './codes/agent-codes';
import { TALOS_CODES } from './codes/talos-proxy-codes';
import { INTERNAL_CODES } from './codes/internal-codes';
import { toProblem } from './problem';
import { PROBLEM_CODES } from './problem-codes';

const SRC = path.resolve(__dirname, '../..');
/** These folders report errors over gRPC or on a terminal, and have their own codes. */
const ELSEWHERE = ['agent', 'cli', 'simulator', 'generated'];

/** Files that throw a code from a variable, each with the file in which the code is written out. */
const SPELLED_IN: Readonly<Record<string, string>> = {
  'modules/clusters/evaluate-cluster-actions.ts': 'modules/clusters/evaluate-cluster-actions.ts',
  'modules/clusters/machines/admit-to-machine.ts': 'modules/clusters/evaluate-cluster-actions.ts',
  'modules/clusters/commands/terminate-cluster.command.ts': 'modules/clusters/evaluate-cluster-actions.ts',
  'platform/http/framework-error.ts': 'platform/http/framework-error.ts',
  'modules/templates/gateway-port-check.ts': 'modules/templates/gateway-port-check.ts',
  'modules/providers/machines/agent-reports.ts': 'domain/providers/check-machine-claim.ts',
};
const CODE = /'([A-Z][A-Z_]{2,})'/g;

function sources(): string[] {
  return readdirSync(SRC, { recursive: true, encoding: 'utf8' }).filter(
    (file) =>
      file.endsWith('.ts') &&
      !file.endsWith('.spec.ts') &&
      !ELSEWHERE.includes(file.split(path.sep)[0] ?? ''),
  );
}

const isRegistry = (file: string): boolean =>
  file === 'platform/http/problem-codes.ts' || file.startsWith('platform/http/codes/');

const read = (file: string): string => readFileSync(path.join(SRC, file), 'utf8');
const codesIn = (text: string): string[] => [...text.matchAll(CODE)].map(([, code]) => code ?? '');

/** Collects the second argument of every `new DomainError(` call, including those that span lines. */
function thrownCodes(): string[] {
  const found = sources().flatMap((file) =>
    [...read(file).matchAll(/new DomainError\(\s*'[a-z-]+',\s*([^,]+),/g)].flatMap(([, argument = '']) => {
      const codes = codesIn(argument);
      return codes.length > 0 ? codes : codesIn(read(SPELLED_IN[file] ?? unspelled(file, argument)));
    }),
  );
  return [...new Set(found)].sort();
}

function unspelled(file: string, argument: string): never {
  throw new Error(`${file} throws the code ${argument}: say in SPELLED_IN where its values stand`);
}

describe('the registry of problem codes', () => {
  test('lists every code that is thrown', () => {
    expect(thrownCodes().length).toBeGreaterThan(20);
    const listed = new Set([
      ...Object.keys(PROBLEM_CODES),
      ...INTERNAL_CODES,
      ...AGENT_CODES,
      ...TALOS_CODES,
    ]);
    expect(thrownCodes().filter((code) => !listed.has(code))).toEqual([]);
  });

  test('lists no code that nothing can throw', () => {
    const elsewhere = sources().filter((file) => !isRegistry(file));
    const spelled = new Set(elsewhere.flatMap((file) => codesIn(read(file))));
    const listed = [...Object.keys(PROBLEM_CODES), ...INTERNAL_CODES, ...AGENT_CODES, ...TALOS_CODES];
    expect(listed.filter((code) => !spelled.has(code))).toEqual([]);
  });

  test('gives each code an error status, a title and help text', () => {
    for (const [code, { status, title, help }] of Object.entries(PROBLEM_CODES)) {
      expect(code).toMatch(/^[A-Z][A-Z_]{2,62}$/);
      expect(status).toBeGreaterThanOrEqual(400);
      expect([code, title.length > 0, help.length > 0]).toEqual([code, true, true]);
    }
  });

  test.each([
    {
      name: 'an internal refusal',
      error: new DomainError('unavailable', 'MACHINE_UNREACHABLE', '10.1.2.3 does not answer'),
    },
    { name: 'an error of a library', error: new Error('connect ECONNREFUSED 10.1.2.3') },
    { name: 'a thrown string', error: '10.1.2.3' },
  ])('reports $name as INTERNAL without details', ({ error }) => {
    const problem = toProblem(error, 'r-1');
    expect(problem).toMatchObject({ status: 500, code: 'INTERNAL', requestId: 'r-1' });
    expect(JSON.stringify(problem)).not.toContain('10.1.2.3');
  });

  test('matches docs/reference/problems.md', () => {
    execFileSync(process.execPath, [path.resolve(SRC, '../tools/problems.mjs'), '--check'], {
      stdio: 'pipe',
    });
  });
});
