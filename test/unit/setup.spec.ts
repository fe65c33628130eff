/** tools/setup.mjs in a tiny project. The compiler is real; npm and the other programs are fakes. */
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { ROOT } from '../support/ci-tool';

const { scripts } = JSON.parse(fs.readFileSync(path.join(ROOT, 'package.json'), 'utf8'));

let dir: string;
const at = (file: string): string => path.join(dir, file);
const read = (file: string): string => fs.readFileSync(at(file), 'utf8');
const inodes = (...files: string[]): number[] => files.map((file) => fs.statSync(at(file)).ino);

function write(file: string, content = ''): void {
  fs.mkdirSync(path.dirname(at(file)), { recursive: true });
  fs.writeFileSync(at(file), content);
}

function lock(version: string): void {
  const packages = {
    '': {},
    'node_modules/@acme/db': { version, integrity: version },
    'node_modules/alias': { name: 'real', version: '3.0.0', integrity: 'same' },
  };
  write('package-lock.json', JSON.stringify({ packages }));
}

/** Runs the setup as one of the repository's npm scripts does. */
function setUp(script: string, env: NodeJS.ProcessEnv = {}) {
  const args = /tools\/setup\.mjs[^&]*/.exec(scripts[script])![0].trim().split(' ');
  const { status, stderr } = spawnSync(process.execPath, args, {
    cwd: dir,
    encoding: 'utf8',
    env: {
      PATH: process.env['PATH'],
      HOME: process.env['HOME'],
      npm_execpath: at('npm'),
      REAL_SWC: require.resolve('@swc/core'),
      ...env,
    },
  });
  return { status, stderr, steps: [...(stderr.match(/\S+(?= done in)/g) ?? [])].sort() };
}

beforeEach(() => {
  dir = fs.mkdtempSync(path.join(tmpdir(), 'quorate-setup-'));
  for (const name of ['tools/setup.mjs', 'tools/setup', 'tools/node-version.mjs', '.swcrc', '.npmrc']) {
    fs.cpSync(path.join(ROOT, name), at(name), { recursive: true });
  }
  fs.cpSync(path.join(ROOT, 'test/fakes/build-tool.cjs'), at('npm'));
  write('package.json', '{ "bin": { "quorate": "bin/quorate.mjs" } }');
  write('README.md', 'first');
  for (const file of [
    'bin/quorate.mjs',
    'tools/bundle-cli.mjs',
    'src/main.ts',
    'src/main.spec.ts',
    'src/rule.ts',
  ]) {
    write(file);
  }
  lock('1.0.0');
});
afterEach(() => fs.rmSync(dir, { recursive: true }));

test('each script adds only the steps that it needs, and none runs twice', () => {
  expect(setUp('test:quick').steps).toEqual(['install', 'prisma', 'proto']);
  expect(setUp('pretest').steps).toEqual(['build', 'command']);
  expect(setUp('prestart').steps).toEqual(['console']);
  expect(setUp('check').steps).toEqual(['api-types']);
  expect(setUp('setup').steps).toEqual(['compression', 'sdk-types']);
  expect(setUp('build').steps).toEqual(['build']);
  expect(setUp('setup')).toMatchObject({ status: 0, stderr: '' });
});

test('a changed manual holds up neither npm test nor npm start, and npm run setup builds it', () => {
  setUp('setup');
  write('README.md', 'second');
  expect(setUp('pretest')).toMatchObject({ status: 0, stderr: '' });
  expect(setUp('prestart')).toEqual({
    status: 0,
    steps: [],
    stderr: expect.stringContaining('npm run setup'),
  });
  expect(setUp('setup').steps).toEqual(['compression', 'console']);
  expect(fs.readdirSync(at('dist-console')).join()).not.toContain('first');
  expect(String(brotliDecompressSync(fs.readFileSync(at('dist-console/second.js.br'))))).toBe('second.js');
  write('console/index.html');
  expect(setUp('prestart').steps).toEqual(['console']);
});

test('a build replaces only the changed files of dist, and a failed one replaces none', () => {
  write('src/old.ts');
  setUp('pretest');
  const before = inodes('dist', 'dist/main.js');
  fs.rmSync(at('src/old.ts'));
  write('src/rule.ts', 'const = ;');
  expect(setUp('pretest')).toMatchObject({ status: 1, stderr: expect.stringContaining('rule.ts') });
  expect(fs.existsSync(at('dist/old.js'))).toBe(true);

  write('src/rule.ts', 'export const limit: number = 7;');
  expect(setUp('pretest').steps).toEqual(['build']);
  expect(inodes('dist', 'dist/main.js')).toEqual(before);
  expect(read('dist/rule.js')).toContain('limit = 7');
  expect(JSON.parse(read('dist/rule.js.map')).sources).toEqual(['../src/rule.ts']);
  expect(fs.readdirSync(at('dist')).filter((name) => name.endsWith('.js'))).toEqual(['main.js', 'rule.js']);
});

test('a changed lock file replaces only the changed packages, and a failed installation replaces none', () => {
  setUp('test:quick');
  const before = inodes('node_modules/alias/url');
  lock('2.0.0');
  expect(setUp('test:quick', { REFUSED_URLS: '.' })).toMatchObject({ status: 1, steps: [] });
  expect(read('node_modules/@acme/db/url')).toContain('1.0.0');

  expect(setUp('test:quick').steps).toEqual(['install', 'prisma', 'proto']);
  expect(inodes('node_modules/alias/url')).toEqual(before);
  expect(read('node_modules/@acme/db/url')).toBe('https://packages.test/npm/@acme/db/-/db-2.0.0.tgz');
  expect(read('node_modules/alias/url')).toBe('https://packages.test/npm/real/-/real-3.0.0.tgz');
  expect(read('package-lock.json')).not.toContain('https:');
});

test('a registry with other download URLs is asked for them', () => {
  expect(setUp('test:quick', { REFUSED_URLS: '^https:' }).status).toBe(0);
  expect(read('node_modules/alias/url')).toBe('no URL');
});

test("the user's own npm ci is not repeated, unless it left out packages", () => {
  spawnSync(process.execPath, ['npm', 'ci'], { cwd: dir });
  expect(setUp('test:quick').steps).toEqual(['prisma', 'proto']);
  write('node_modules/.package-lock.json', '{ "packages": {} }');
  expect(setUp('test:quick').steps).toEqual(['install']);
});

test('a version that npm install --package-lock-only has only recorded is installed', () => {
  setUp('test:quick');
  lock('2.0.0');
  write('node_modules/.package-lock.json', read('package-lock.json'));
  expect(setUp('test:quick').steps).toContain('install');
});

test.each(['SIGINT', 'SIGHUP'])('npm does not outlive a setup that %s interrupts', (signal) => {
  expect(setUp('test:quick', { INTERRUPT_WITH: signal })).toMatchObject({
    status: 130,
    stderr: expect.not.stringContaining('rolled back'),
  });
});
