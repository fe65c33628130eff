/** Checks each `quorate` and `quorate-admin` command in a message, hint or console page against the real command trees. */
import 'reflect-metadata';
import type { Command } from 'commander';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { buildAdminProgram } from '../../src/app/admin/build-admin-program';
import { buildProgram } from '../../src/cli/program/build-program';
import { FakeTerminal } from '../fakes/terminal';

const ROOT = path.resolve(__dirname, '../..');
const terminal = new FakeTerminal();
afterAll(() => terminal.remove());

const PROGRAMS = [buildProgram({ terminal, version: '1.2.3' }), buildAdminProgram({}, () => undefined)];

/** Texts that only begin like a command. */
const NOT_COMMANDS = new Set([
  'quorate found',
  'quorate is running',
  'quorate key id',
  'quorate providers',
  'quorate talos door',
  'quorate while your token is valid',
  'quorate-admin cannot create clusters',
]);

const COMMENT = /\/\*\*[^]*?\*\/|^\s*\/\/ .*/gm;
const PLACEHOLDER = /\$\{[^{}`]*\}/g;
/** A command ends with its string, its clause or its line, or where the next one begins. */
const MENTION =
  /(?<![\w/.@:=$-])quorate(?:-admin)? [a-z].*?(?=['"`)|\\]|[.,;:](?:[\s'"`]|$)|<\/| quorate|$)/gm;

const mentionsIn = (source: string): string[] =>
  source.replace(COMMENT, '').replace(PLACEHOLDER, 'VALUE').replaceAll('\\n', '\n').match(MENTION) ?? [];

/** Lists the subcommand or the flags that do not exist. Other words may be arguments or the rest of a sentence. */
function unknownWords(command: Command, words: readonly string[]): string[] {
  const [first = '', ...rest] = words;
  if (command.commands.length > 0 && /^[a-z]/.test(first)) {
    const child = command.commands.find((one) => [one.name(), ...one.aliases()].includes(first));
    return child === undefined ? [first] : unknownWords(child, rest);
  }
  // The code chooses the subcommand, so any of them may have the flags.
  const candidates = first === 'VALUE' && command.commands.length > 0 ? command.commands : [command];
  const flags = candidates.flatMap(({ options }) => options.flatMap(({ long, short }) => [long, short]));
  return words
    .flatMap((word) => /^(--[a-z][a-z\d-]*|-[a-z]$)/.exec(word)?.[0] ?? [])
    .filter((flag) => flag !== '--help' && !flags.includes(flag));
}

function check(mention: string): string[] {
  const [name, ...words] = mention.split(/ +/);
  return unknownWords(
    PROGRAMS.find((program) => program.name() === name)!,
    words,
  );
}

const sourcesIn = (folder: string): string[] =>
  readdirSync(path.join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => /(?<!\.spec)\.tsx?$/.test(name) && !name.startsWith('generated'))
    .map((name) => path.join(folder, name));

test.each(['src', 'console/src'])('each command and flag that a text in %s names exists', (folder) => {
  const mentions = sourcesIn(folder).flatMap((file) =>
    mentionsIn(readFileSync(path.join(ROOT, file), 'utf8')).map((mention) => ({ file, mention })),
  );
  expect(mentions.length).toBeGreaterThan(10);
  const wrong = mentions
    .filter(({ mention }) => !NOT_COMMANDS.has(mention) && check(mention).length > 0)
    .map(({ file, mention }) => `${file}: ${check(mention).join(', ')} in "${mention}"`);
  expect(wrong).toEqual([]);
});

test.each([
  ['`see quorate cluster explian ${name}`', ['explian']],
  ["'Run quorate cluster list --nope, then quorate stuck --all.'", ['--nope']],
  ['<code>quorate-admin platform release --why TEXT</code>', ['--why']],
  ['`quorate-admin platform ${command} --confirm ${code}`', []],
])('in the source %s, the unknown words are %j', (source, unknown) => {
  expect(mentionsIn(source).flatMap(check)).toEqual(unknown);
});
