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
  .filter(({ blocks }) => blocks.length > 0)
  // A second run must not lose the other tenant's token, because the CLI would fall back to that of `demo`.
  .flatMap((step) =>
    step.title === 'See what a tenant cannot do'
      ? [step, { ...step, title: `${step.title}, again` }]
      : [step],
  );

const MACHINE = /shop-cp-\w+/;

/** The pattern of a result's line, in which `...` stands for any text. */
function patternOf(line: string): RegExp {
  const literal = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&').replace(/ +/g, ' +');
  const parts = line.trim().split(/ *\.\.\. */);
  return new RegExp(`^\\s*${parts.map(literal).join('.*')}\\s*$`);
}

/**
 * The first line of the result that is not printed after the lines before it. Machines' names are random, so each one in
 * the result stands for one real name, and no two for the same.
 */
function findMissing(result: string, printed: readonly string[]): string | undefined {
  const names = new Map<string, string>();
  const matches = (line: string, real: string): boolean => {
    const [shown = ''] = MACHINE.exec(line) ?? [];
    const [actual = ''] = MACHINE.exec(real) ?? [];
    if (shown === '') {
      return patternOf(line).test(real);
    }
    const isSame = names.has(shown) ? names.get(shown) === actual : ![...names.values()].includes(actual);
    const isMatch = isSame && actual !== '' && patternOf(line.replaceAll(shown, actual)).test(real);
    if (isMatch) {
      names.set(shown, actual);
    }
    return isMatch;
  };
  let from = 0;
  return result
    .split('\n')
    .filter((line) => !['', '...'].includes(line.trim()))
    .find((line) => {
      from = printed.findIndex((real, index) => index >= from && matches(line, real)) + 1;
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
  const home = join(installation.dir, 'my checkout');
  mkdirSync(join(home, '.data'), { recursive: true });
  symlinkSync(join(root, 'bin'), join(home, 'bin'));
  symlinkSync(installation.dir, join(home, '.data/tour'));
  shell = openShell({ HOME: home, TMPDIR: home, QUORATE_ENDPOINT: 'not the tour' });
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
    expect(printed.filter((line) => line.startsWith('Timed out'))).toEqual([]);
  }
});

test('removing a simulated machine by a mistyped name fails, and says so', async () => {
  expect(await shell.run('simulator machines remove shop-cp-typo; echo $?')).toEqual([
    'simulator: there is no machine shop-cp-typo',
    '1',
  ]);
});
