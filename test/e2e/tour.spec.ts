/** Runs the commands of the tour in one shell, and compares what they print with the results that it shows. */
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { openShell, type ShellSession } from '../support/shell-session';
import { AS_RELEASED, Installation } from './support/installation';
import { STEP_MS } from './support/real-installation';

jest.setTimeout(STEP_MS);

const root = resolve(__dirname, '../..');
const tour = readFileSync(join(root, 'docs/tour.md'), 'utf8');

/** Each `sh` block of a text, with the `text` block that directly follows it. */
const blocksOf = (markdown: string): { commands: string; result: string }[] =>
  [...markdown.matchAll(/```sh\n(.*?)```(?:\s*```text\n(.*?)```)?/gs)].map(
    ([, commands = '', result = '']) => ({
      commands,
      result,
    }),
  );

const [, first = '', ...sections] = tour.split(/^## /m);
const [start, setup] = blocksOf(first);
const steps = sections
  .map((section) => ({ title: section.split('\n', 1)[0], blocks: blocksOf(section) }))
  .filter(({ blocks }) => blocks.length > 0);

/** A line of a result: `...` stands for any text, and the random end of a machine's name for any other. */
function patternOf(line: string): RegExp {
  const literal = (text: string): string =>
    text
      .replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
      .replace(/(?<=shop-cp-)\w+/g, '\\w+')
      .replace(/ +/g, ' +');
  return new RegExp(
    `^\\s*${line
      .trim()
      .split(/ *\.\.\. */)
      .map(literal)
      .join('.*')}\\s*$`,
  );
}

/** The first line of the result that is not printed after the lines before it. */
function findMissing(result: string, printed: readonly string[]): string | undefined {
  let from = 0;
  return result
    .split('\n')
    .filter((line) => !['', '...'].includes(line.trim()))
    .find((line) => {
      from = printed.findIndex((one, index) => index >= from && patternOf(line).test(one)) + 1;
      return from === 0;
    });
}

let installation: Installation;
let shell: ShellSession;

beforeAll(async () => {
  const settings = [...(start?.commands ?? '').matchAll(/(\w+)=(\S+)/g)].map(([, name, value]) => [
    name,
    value,
  ]);
  installation = await Installation.start({ ...AS_RELEASED, ...(Object.fromEntries(settings) as object) });
  const home = join(installation.dir, 'home');
  mkdirSync(join(home, '.data'), { recursive: true });
  symlinkSync(join(root, 'bin'), join(home, 'bin'));
  symlinkSync(installation.dir, join(home, '.data/tour'));
  shell = openShell({ HOME: home, TMPDIR: home });
  // Like a user's shell, it goes on after a refusal.
  await shell.run('set +euo pipefail; shopt -s expand_aliases; exec 2>&1; cd');
  expect(await shell.run(setup?.commands ?? 'false')).toEqual([]);
});

afterAll(async () => {
  await installation.remove();
  await shell.close();
});

test.each(steps)('the commands of "$title" print the results that the tour shows', async ({ blocks }) => {
  for (const { commands, result } of blocks) {
    const printed = await shell.run(commands.replaceAll(':8080', `:${installation.port}`));
    const missing = findMissing(result, printed);
    expect(
      missing && `${commands}\ndid not print\n\n${missing}\n\nbut\n\n${printed.join('\n')}`,
    ).toBeUndefined();
    expect(result).not.toBe('');
  }
});
