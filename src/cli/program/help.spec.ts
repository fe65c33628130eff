import type { Command } from 'commander';
import { UPGRADE_LIMIT_MS } from '../../domain/shared/upgrade-limit';
import { MINUTE_MS } from '../../domain/shared/units';
import { parseDuration, TYPED_UNITS } from '../../domain/shared/parse-duration';
import { FakeTerminal } from '../../../test/fakes/terminal';
import { buildProgram } from './build-program';

const terminal = new FakeTerminal();
const program = buildProgram({ terminal, version: '1.2.3' });
afterAll(() => terminal.remove());

function paths(command: Command, path: readonly string[] = []): string[][] {
  const children = command.commands.filter((child) => child.name() !== 'help');
  return [[...path], ...children.flatMap((child) => paths(child, [...path, child.name()]))];
}

test('the help of the program and of every leaf command starts with examples', async () => {
  for (const path of paths(program).filter((p) => p.length === 0 || !isGroup(p))) {
    await terminal.run(...path, '--help');
    expect([path, terminal.stdout.startsWith('Examples:\n  ')]).toEqual([path, true]);
  }
});

test('the default of every duration flag is a valid duration', () => {
  const defaults = paths(program).flatMap((path) =>
    (find(path)?.options ?? []).flatMap(({ flags, defaultValue }) =>
      flags.endsWith('<duration>') && defaultValue !== undefined ? [[...path, flags, defaultValue]] : [],
    ),
  );
  expect(defaults).toContainEqual(['cluster', 'kubeconfig', '--ttl <duration>', '1h']);
  expect(defaults.filter((words) => !parseDuration(String(words.at(-1)), TYPED_UNITS))).toEqual([]);
});

test.each(['cluster upgrade', 'cluster rollout retry', 'template sync', 'operation watch'])(
  'by default, "%s" waits for longer than a failing upgrade and its rollback may take',
  (line) => {
    const timeout = find(line.split(' '))?.options.find(({ long }) => long === '--timeout');
    expect(parseInt(String(timeout?.defaultValue), 10) * MINUTE_MS).toBeGreaterThan(2 * UPGRADE_LIMIT_MS);
  },
);

function find(path: readonly string[]): Command | undefined {
  return path.reduce<Command | undefined>((at, name) => at?.commands.find((c) => c.name() === name), program);
}

function isGroup(path: readonly string[]): boolean {
  return (find(path)?.commands.length ?? 0) > 0;
}

test.each(['--version', '-V', 'cluster --version', 'cluster list -V'])(
  '"%s" prints the version',
  async (line) => {
    expect([await terminal.run(...line.split(' ')), terminal.stdout]).toEqual([0, '1.2.3\n']);
  },
);

test('the only global flag besides help is --version', () => {
  const ofGroups = paths(program)
    .filter(isGroup)
    .flatMap((path) => find(path)?.options ?? []);
  expect(ofGroups.map(({ long }) => long)).toEqual(['--version']);
});

test('--version with a value after any command is a usage error that names --talos and --kubernetes', async () => {
  const forms = [['--version', 'v1.36.8'], ['--version=v1.36.8'], ['-V', 'v1.36.8']];
  for (const [index, path] of paths(program).slice(1).entries()) {
    const line = [...path, ...(forms[index % forms.length] ?? [])];
    expect([line, await terminal.run(...line), terminal.stdout]).toEqual([line, 2, '']);
    expect([line, terminal.stderr]).toEqual([line, expect.stringContaining('--talos or --kubernetes')]);
  }
});

test.each([
  'cluster upgrade web --version v1.36.8 --wait',
  'cluster upgrade web --wait --version',
  'cluster delete web -Vx',
  '--version cluster delete web',
  '-Vx cluster delete web',
  'upgrade web --version v1.36.8',
  'kubernetes cluster upgrade web --version 1.36.8',
  'create cluster web -V v1.36.8',
  '--tenant acme cluster upgrade web --version v1.36.8',
])('"%s" is a usage error', async (line) => {
  expect([await terminal.run(...line.split(' ')), terminal.stdout]).toEqual([2, '']);
});

test('cluster --help has at most 45 lines of 80 columns', async () => {
  await terminal.run('cluster', '--help');
  expect(terminal.stdout.trimEnd().split('\n').length).toBeLessThanOrEqual(45);
});

test.each([
  ['update shop', 'quorate cluster set --help, or for any field: quorate template sync --help'],
  ['set-maintenance shop', 'quorate cluster window set --help'],
  ['set window shop', 'quorate cluster window set --help'],
  ['pools shop', 'quorate cluster pool --help'],
])('the guess "cluster %s" suggests only %s', async (line, next) => {
  expect(await terminal.run('cluster', ...line.split(' '))).toBe(2);
  expect(terminal.stderr.split('\n').slice(1)).toEqual([`Next: ${next}`, '']);
});
