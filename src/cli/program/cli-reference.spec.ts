/** Checks that docs/reference/cli.md matches `--help`. `npm run generate` rewrites it. */
import type { Command } from 'commander';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { FakeTerminal } from '../../../test/fakes/terminal';
import { buildProgram } from './build-program';

const FILE = path.resolve(__dirname, '../../../docs/reference/cli.md');

const terminal = new FakeTerminal();
afterAll(() => terminal.remove());

async function helpOf(names: readonly string[]): Promise<string> {
  const exitCode = await terminal.run(...names, '--help');
  expect({ names, exitCode, stderr: terminal.stderr }).toEqual({ names, exitCode: 0, stderr: '' });
  return `\`\`\`text\n${terminal.stdout.trimEnd()}\n\`\`\`\n`;
}

async function sectionsBelow(parent: Command, parentNames: readonly string[] = []): Promise<string[]> {
  const sections: string[] = [];
  for (const command of parent.commands.filter((child) => child.name() !== 'help')) {
    const names = [...parentNames, command.name()];
    // tools/console-actions.mjs reads each "## quorate" heading as a runnable command.
    const heading = command.commands.length > 0 ? '## Command group: quorate' : '## quorate';
    const isListed = parent.createHelp().visibleCommands(parent).includes(command);
    sections.push(
      `${heading} ${names.join(' ')}`,
      isListed ? (await helpOf(names)).trimEnd() : `${command.description()}.`,
    );
    sections.push(...(await sectionsBelow(command, names)));
  }
  return sections;
}

async function reference(): Promise<string> {
  const sections = [
    '# The command line',
    '<!-- Written by src/cli/program/cli-reference.spec.ts from the help texts: do not edit. -->',
    'How to call it, and which server it talks to, is in [the guide](../how-to/command-line.md).',
    (await helpOf([])).trimEnd(),
    ...(await sectionsBelow(buildProgram({ terminal, version: '1.2.3' }))),
  ];
  return `${sections.join('\n\n')}\n`;
}

test('docs/reference/cli.md matches the help of every command and command group', async () => {
  const text = await reference();
  if (process.env['QUORATE_WRITE_REFERENCE'] !== undefined) {
    writeFileSync(FILE, text);
  }
  expect(readFileSync(FILE, 'utf8')).toBe(text);
});
