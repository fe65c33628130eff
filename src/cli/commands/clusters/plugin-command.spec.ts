import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pluginCommand } from './plugin-command';

let root: string;
beforeEach(() => (root = realpathSync(mkdtempSync(path.join(tmpdir(), "quorate it's ")))));
afterEach(() => rmSync(root, { recursive: true }));

const at = (file: string): string => path.join(root, file);

/** Stands for Node or the CLI, and prints how it was called. */
function install(file: string): string {
  mkdirSync(path.dirname(at(file)), { recursive: true });
  writeFileSync(at(file), '#!/bin/sh\necho "$0" "$@"\n', { mode: 0o755 });
  return at(file);
}

function run([command, ...args]: readonly [string, ...string[]]): string {
  const { stdout, stderr } = spawnSync(command, [...args, 'a b'], {
    env: { PATH: '/none' },
    encoding: 'utf8',
  });
  return (stdout + stderr).replaceAll(`${root}/`, '').trim();
}

test('it uses the Node that created it while that exists', () => {
  const node = install('versions/v20.1.0/bin/node');
  install('versions/v24.0.0/bin/node');
  const command = pluginCommand({ node, script: install('cli.mjs'), searchPath: '' });
  expect(run(command)).toBe('versions/v20.1.0/bin/node cli.mjs a b');
});

test("it follows a package manager's link to the next Node", () => {
  const node = install('store/abc-node/bin/node');
  mkdirSync(at('bin'));
  symlinkSync(node, at('bin/node'));
  const command = pluginCommand({ node, script: install('cli.mjs'), searchPath: `/none:${at('bin')}` });
  renameSync(at('store/abc-node'), at('store/def-node'));
  rmSync(at('bin/node'));
  symlinkSync(at('store/def-node/bin/node'), at('bin/node'));
  expect(run(command)).toBe('bin/node cli.mjs a b');
});

test('it finds the newest Node of a version manager, with the CLI that was installed into it', () => {
  const node = install('versions/v22.1.0/bin/node');
  install('versions/v18.0.0/bin/node');
  const command = pluginCommand({ node, script: install('versions/v22.1.0/lib/cli.mjs'), searchPath: '' });
  renameSync(at('versions/v22.1.0'), at('versions/v24.2.0'));
  expect(run(command)).toBe('versions/v24.2.0/bin/node versions/v24.2.0/lib/cli.mjs a b');
});

test.each(['node', 'cli'])('it names the remedy if %s is gone', (gone) => {
  const command = pluginCommand({ node: install('node'), script: install('cli'), searchPath: '' });
  rmSync(at(gone));
  expect(run(command)).toContain(`${gone}: has moved, so run quorate cluster kubeconfig again`);
});
