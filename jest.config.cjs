const { createHash } = require('node:crypto');
const { availableParallelism, totalmem } = require('node:os');
const { isOnPath } = require('./tools/ci/programs.cjs');
const { SPEC_ROOTS, SUITES } = require('./tools/ci/suites.cjs');
const { countWorkers } = require('./tools/ci/workers.cjs');

// On Node 20, the AWS SDK warns that its later versions need Node 22. Ours is pinned.
process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED = 'true';

// Jest 30 can require() ES modules only from Node 24.9 on: compile the ESM-only packages to CommonJS instead.
const esm = [
  '@nestjs',
  '@noble',
  'cookie',
  'file-type',
  'strtok3',
  'token-types',
  'uint8array-extras',
  '@borewit',
  '@tokenizer',
  'openid-client',
  'oauth4webapi',
  'jose',
  'marked',
  'marked-gfm-heading-id',
  'github-slugger',
  'path-to-regexp',
];
/** Projects with the same ID share one cache of compiled files, and one resolver, which has the `moduleNameMapper`. */
const idOf = (kind) => createHash('sha256').update(`${__dirname} ${kind}`).digest('hex').slice(0, 32);

const base = {
  id: idOf('separate modules'),
  roots: SPEC_ROOTS.map((folder) => `<rootDir>/${folder}`),
  testEnvironment: 'node',
  transform: { '^.+\\.[mc]?[tj]s$': '<rootDir>/test/support/jest/compile.cjs' },
  transformIgnorePatterns: [`/node_modules/(?!(.*/node_modules/)?(${esm.join('|')})/)`],
};
const sharedModules = {
  id: idOf('shared modules'),
  testEnvironment: '<rootDir>/test/support/jest/shared-environment.cjs',
  runtime: '<rootDir>/test/support/jest/shared-runtime.cjs',
  moduleNameMapper: {
    '^@prisma/client/runtime/query_compiler_fast_bg.postgresql.js$':
      '<rootDir>/test/support/jest/shared-query-compiler.cjs',
  },
};
const database = {
  globalSetup: '<rootDir>/test/support/global-setup.mjs',
  globalTeardown: '<rootDir>/test/support/global-teardown.mjs',
};

/** The settings of each project. The table of suites says which files it has. */
const projects = {
  unit: sharedModules,
  integration: { ...database, ...sharedModules },
  sweeps: { ...database, ...sharedModules },
  scenarios: { ...database, ...sharedModules },
  contract: { ...database, ...sharedModules },
  services: database,
  e2e: {},
  browser: {},
  // These run only through their npm scripts, which create their namespaces.
  network: {},
  omni: {},
  install: {},
  compose: {},
  terraform: { ...database, globals: { TERRAFORM_PROGRAM: 'tofu' } },
  ...(isOnPath('terraform') && {
    'hashicorp-terraform': { ...database, globals: { TERRAFORM_PROGRAM: 'terraform' } },
  }),
};

/** A suite that names single files has them in a folder of another suite of its project. */
const testMatchOf = (project) =>
  SUITES.filter((suite) => suite.projects?.includes(project))
    .flatMap((suite) => suite.files)
    .filter((prefix) => prefix.endsWith('/'))
    .map((folder) => `<rootDir>/${folder}**/*.spec.ts`);

module.exports = {
  maxWorkers: countWorkers({
    cores: availableParallelism(),
    hostBytes: totalmem(),
    limitBytes: process.constrainedMemory(),
  }),
  // A worker with a large heap needs more than the default half second to exit, and Jest would report a leak.
  workerGracefulExitTimeout: 5_000,
  testSequencer: '<rootDir>/test/support/jest/slowest-first.cjs',
  // Long, so that only hung tests time out on a busy machine. Jest ignores this setting in projects.
  testTimeout: 120_000,
  projects: Object.entries(projects).map(([displayName, settings]) => ({
    ...base,
    ...settings,
    displayName,
    // CI runs the Terraform suite only under OpenTofu.
    testMatch: testMatchOf(displayName === 'hashicorp-terraform' ? 'terraform' : displayName),
  })),
  collectCoverageFrom: ['src/**/*.ts', '!src/generated/**', '!**/*.spec.ts'],
  coverageReporters: ['text-summary', 'lcov'],
  reporters: ['default', '<rootDir>/test/support/plain-reporter.cjs'],
};
