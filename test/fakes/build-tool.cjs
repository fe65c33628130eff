#!/usr/bin/env node
// Stands in for each program that tools/setup.mjs runs, by the name under which it is called.
const fs = require('node:fs');
const path = require('node:path');

/** @type {(file: string, content?: string) => void} */
function write(file, content = '') {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, content);
}

/** Each installed package holds the URL that the lock file gave for it. */
function npmCi() {
  const { '': _project, ...packages } = JSON.parse(fs.readFileSync('package-lock.json', 'utf8')).packages;
  fs.rmSync('node_modules', { recursive: true, force: true });
  for (const [place, { version, resolved = 'no URL' }] of Object.entries(packages)) {
    if (process.env.REFUSED_URLS && resolved.match(process.env.REFUSED_URLS)) process.exit(1);
    write(`${place}/url`, resolved);
    write(`${place}/package.json`, JSON.stringify({ version }));
  }
  write('node_modules/.package-lock.json', JSON.stringify({ packages }));
  for (const name of [
    '.bin/prisma',
    '.bin/buf',
    '.bin/vite',
    '.bin/openapi-typescript',
    'typescript-native/bin/tsc',
  ]) {
    fs.cpSync(__filename, `node_modules/${name}`);
  }
  write(
    'node_modules/@swc/core/index.js',
    `module.exports = require(${JSON.stringify(process.env.REAL_SWC)});`,
  );
}

/** Interrupts the setup. Like npm, it survives a signal that it can catch, and rolls back later. */
function interruptedCi() {
  process.on('SIGTERM', () => undefined);
  process.kill(process.ppid, process.env.INTERRUPT_WITH);
  setTimeout(() => console.error('rolled back'), 60_000);
}

const ci = process.env.INTERRUPT_WITH ? interruptedCi : npmCi;
const tools = {
  npm: () => (process.argv[2] === 'ci' ? ci() : console.log('https://packages.test/npm/')),
  prisma: () => write('src/generated/prisma/client.ts'),
  buf: () => write('src/generated/proto/talos.ts'),
  'openapi-typescript': () => write('src/generated/api.d.ts'),
  tsc: () => write(`${process.argv.at(-1)}/index.d.ts`),
  vite() {
    const page = fs.readFileSync('README.md', 'utf8');
    for (const name of ['index.html', 'shell.js', `${page}.js`]) write(`dist-console.next/${name}`, name);
  },
};
tools[path.basename(__filename)]();
