import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { shellQuote } from '../../platform/plumbing/shell-quote';
import { cliCommand } from './cli-command';

const dir = mkdtempSync(path.join(tmpdir(), 'quorate-command-'));
afterAll(() => rmSync(dir, { recursive: true }));

function binDirectory(name: string, target = __filename): string {
  const bin = path.join(dir, name);
  mkdirSync(bin, { recursive: true });
  symlinkSync(target, path.join(bin, 'quorate'));
  return bin;
}

const localBin = binDirectory('project/node_modules/.bin');
const globalBin = binDirectory('global');
const otherBin = binDirectory('other', process.execPath);
symlinkSync(__filename, path.join(binDirectory('checkout/bin'), 'quorate.mjs'));

test.each([
  ['a checkout', 'checkout', globalBin, 'bin/quorate.mjs'],
  ['a local install', 'project', localBin, 'npx quorate'],
  ['a global install', '.', globalBin, 'quorate'],
  ['a temporary install by npx', '.', localBin, shellQuote(__filename)],
  ['an install behind another on PATH', '.', `${otherBin}:${globalBin}`, shellQuote(__filename)],
])('names the command of %s', (_, cwd, searchPath, command) => {
  expect(cliCommand(__filename, path.join(dir, cwd), searchPath)).toBe(command);
});

test('a quoted path survives the shell', () => {
  const file = `/ann's "new" $HOME`;
  expect(execFileSync('sh', ['-c', `printf %s ${shellQuote(file)}`], { encoding: 'utf8' })).toBe(file);
});
