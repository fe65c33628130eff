// The steps of the setup, and which of them each command needs.
import fs from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { brotliCompress, gzipSync } from 'node:zlib';
import { filesAt, publish, remove } from './folders.mjs';
import { install, isInstalled } from './install.mjs';
import { run } from './run.mjs';

/**
 * @typedef {object} Step
 * @property {string[]} after the steps that it needs, whose inputs are also its own
 * @property {string[]} [inputs]
 * @property {string[]} [manual] further inputs, for whose changes `npm start` does not wait
 * @property {string[]} [outputs]
 * @property {string} [takes] the progress message of a slow step
 * @property {() => boolean} [isDone] tells from its results whether it is current, in place of a stamp
 * @property {() => unknown} run
 */

export const ROOT = path.resolve(import.meta.dirname, '../..');

/** @type {(...parts: string[]) => string} */
export const at = (...parts) => path.join(ROOT, ...parts);

/** @type {(name: string, args: string[], env?: NodeJS.ProcessEnv) => Promise<string>} */
const tool = (name, args, env) => run([at('node_modules/.bin', name), ...args], { cwd: ROOT, env });

/** @type {(...args: string[]) => Promise<string>} */
const node = (...args) => run([process.execPath, ...args], { cwd: ROOT });

/**
 * Builds a folder beside the one in use, which a failed build leaves as it is.
 * @param {string} folder
 * @param {(next: string) => Promise<unknown>} build
 * @param {(file: string) => boolean} [keeps] whether a path in the folder belongs to another step
 */
async function rebuild(folder, build, keeps) {
  const next = `${folder}.next`;
  remove(at(next));
  await build(next);
  publish(at(next), at(folder), keeps);
}

const COMMANDS = Object.keys(JSON.parse(fs.readFileSync(at('package.json'), 'utf8')).bin);

/** npm does not link a package's own commands. */
function linkCommands() {
  for (const name of COMMANDS) {
    remove(at('node_modules/.bin', name));
    fs.symlinkSync(`../../bin/${name}.mjs`, at('node_modules/.bin', name));
  }
}

const OPENAPI = 'docs/reference/openapi.json';
const API_TYPES = 'src/generated/api.d.ts';

async function generateApiTypes() {
  await tool('openapi-typescript', [OPENAPI, `--output=${API_TYPES}`, '--default-non-nullable=false']);
  fs.cpSync(at(API_TYPES), at('console', API_TYPES));
}

/** @param {string} folder */
async function buildServer(folder) {
  // It imports the compiler, which is installed only now.
  const { compile, isCompiled } = await import('./compile.mjs');
  const sources = filesAt(at('src')).filter(isCompiled);
  await Promise.all(sources.map((file) => compile(ROOT, path.relative(at('src'), file), folder)));
  await node('tools/bundle-cli.mjs', folder);
}

/** The name of an asset has the hash of its content, so a compressed copy stays valid as long as the asset exists. */
async function buildConsole() {
  const copy = /\.(br|gz)$/;
  await rebuild(
    'dist-console',
    (next) => tool('vite', ['build', 'console', '--logLevel=warn', `--outDir=../${next}`, '--emptyOutDir']),
    (file) => copy.test(file),
  );
  for (const file of filesAt(at('dist-console'))) {
    if (!fs.existsSync(file.replace(copy, ''))) remove(file);
  }
}

/** @returns {string[]} */
const uncompressedAssets = () =>
  filesAt(at('dist-console')).filter((file) => /\.(js|css|svg)$/.test(file) && !fs.existsSync(`${file}.br`));

/** @param {string} file */
async function compress(file) {
  const plain = fs.readFileSync(file);
  const copies = { gz: gzipSync(plain, { level: 9 }), br: await promisify(brotliCompress)(plain) };
  for (const [suffix, content] of Object.entries(copies)) {
    fs.writeFileSync(`${file}.next.${suffix}`, content);
    fs.renameSync(`${file}.next.${suffix}`, `${file}.${suffix}`);
  }
}

/** @type {Record<string, Step>} */
export const STEPS = {
  install: {
    after: [],
    inputs: ['package-lock.json'],
    takes: 'installing packages (about a minute, first run only)',
    isDone: () => isInstalled(ROOT),
    run: () => install(ROOT),
  },
  command: {
    after: ['install'],
    outputs: COMMANDS.map((name) => `node_modules/.bin/${name}`),
    run: linkCommands,
  },
  prisma: {
    after: ['install'],
    inputs: ['prisma/schema.prisma', 'prisma.config.ts'],
    outputs: ['src/generated/prisma/client.ts'],
    run: () =>
      tool('prisma', ['generate'], {
        // Generating needs no schema engine, yet the CLI downloads one unless this names any existing file.
        PRISMA_SCHEMA_ENGINE_BINARY: process.env.PRISMA_SCHEMA_ENGINE_BINARY ?? process.execPath,
        // It would also look for a newer release of itself.
        CHECKPOINT_DISABLE: '1',
      }),
  },
  proto: {
    after: ['install'],
    inputs: ['proto', 'buf.yaml', 'buf.gen.yaml'],
    outputs: ['src/generated/proto'],
    run: () => tool('buf', ['generate']),
  },
  'api-types': {
    after: ['install'],
    inputs: [OPENAPI],
    outputs: [API_TYPES, `console/${API_TYPES}`],
    run: generateApiTypes,
  },
  build: {
    after: ['command', 'prisma', 'proto'],
    inputs: ['src', '.swcrc', 'templates', 'tools/bundle-cli.mjs', 'tools/setup/compile.mjs'],
    outputs: ['dist/main.js'],
    run: () => rebuild('dist', buildServer, (file) => file === 'types'),
  },
  'sdk-types': {
    after: ['build'],
    inputs: ['tsconfig.sdk.json'],
    outputs: ['dist/types'],
    run: () =>
      rebuild('dist/types', (next) =>
        node('node_modules/typescript-native/bin/tsc', '-p', 'tsconfig.sdk.json', '--outDir', next),
      ),
  },
  console: {
    after: ['install'],
    inputs: [
      'console',
      'package.json',
      'templates',
      'src/domain/shared',
      'docs/reference/template.schema.json',
    ],
    manual: ['docs', 'README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md'],
    outputs: ['dist-console/index.html'],
    run: buildConsole,
  },
  // It takes longer than the console's build, and gains nothing for a browser on the same host.
  compression: {
    after: ['console'],
    isDone: () => uncompressedAssets().length === 0,
    run: () => Promise.all(uncompressedAssets().map(compress)),
  },
};

/** @type {Record<string, string[]>} */
export const TARGETS = {
  sources: ['prisma', 'proto'],
  server: ['build'],
  start: ['build', 'console'],
  check: ['build', 'api-types'],
  image: ['build', 'compression'],
  all: Object.keys(STEPS),
};
