// The lint rules that oxlint lacks, and those with suppressions. None needs types; .oxlintrc.json has all other rules.
// Each message says what to do instead.
import { defineConfig } from 'eslint/config';
import tseslint from 'typescript-eslint';
import { maxCodeLines } from './tools/check/max-code-lines.mjs';
import { noGuessedData } from './tools/check/no-guessed-data.mjs';
import { noMessageReading } from './tools/check/no-message-reading.mjs';
import { sqlHasAHome } from './tools/check/sql-has-a-home.mjs';

const banned = {
  processEnv: {
    selector: 'MemberExpression[object.name="process"][property.name="env"]',
    message: 'Only src/platform/config reads the environment: add a key there and inject Config.',
  },
  dateNow: {
    selector: 'CallExpression[callee.object.name="Date"][callee.property.name="now"]',
    message: 'Domain code has no clock: take `now: Date` as an argument.',
  },
  newDate: {
    selector: 'NewExpression[callee.name="Date"][arguments.length=0]',
    message: 'Domain code has no clock: take `now: Date` as an argument.',
  },
  random: {
    selector: 'CallExpression[callee.object.name="Math"][callee.property.name="random"]',
    message: 'Domain code is deterministic: take the random value, or its source, as an argument.',
  },
  enums: {
    selector: 'TSEnumDeclaration',
    message:
      "Write a closed set as a union: const KINDS = ['a', 'b'] as const; type Kind = (typeof KINDS)[number].",
  },
  defaultExport: {
    selector: 'ExportDefaultDeclaration',
    message: 'Use named exports: tools can find and rename them.',
  },
  barrel: {
    selector: 'ExportAllDeclaration',
    message: 'No barrels: import from the file that owns the name.',
  },
  lostTimeout: {
    selector:
      'Program:has(MemberExpression[object.name="AbortSignal"][property.name="any"]) MemberExpression[object.name="AbortSignal"][property.name="timeout"]',
    message:
      'Node collects a timeout that only AbortSignal.any refers to: use withTimeout, or limitTime in an agent.',
  },
  fixtureCast: {
    selector: 'TSAsExpression > .typeAnnotation Identifier[name=/^(ClusterRows|StepTools)$/]',
    message:
      'A cast hides a missing field until run time: use the builders in test/support/cluster-rows.ts and step-tools.ts.',
  },
  spreadLiteral: {
    selector: 'SpreadElement > :matches(ObjectExpression, ArrayExpression)',
    message: 'Write the properties or elements in place, without spreading a literal.',
  },
  packedAssignment: {
    selector:
      ':matches([id.type="ArrayPattern"], [left.type="ArrayPattern"][operator="="]) > ArrayExpression:not(:has(> SpreadElement))',
    message: 'Declare or assign one variable in each statement.',
  },
  closeByOnce: {
    selector: 'CallExpression[callee.name="once"][arguments.1.value="close"]',
    message:
      "`once` rejects when an error comes first, and a reset connection has one: await new Promise((resolve) => socket.once('close', resolve)).",
  },
};

const removalColumns = {
  selector:
    ':matches(MemberExpression > .property, ObjectPattern > Property > .key)[name=/^(deprovisionRequestedAt|storedDeparture)$/]',
  message: "Use the machine's `departure`, or for a request a function of read-departure.ts.",
};

const everywhere = [
  banned.enums,
  banned.defaultExport,
  banned.barrel,
  banned.lostTimeout,
  banned.fixtureCast,
  banned.spreadLiteral,
  banned.packedAssignment,
];
const restrict = (...rules) => ['error', ...rules];

export default defineConfig(
  {
    ignores: [
      '**/*.{cjs,mjs,js}',
      '!tools/ci/*.cjs',
      'dist/**',
      'dist.next/**',
      'dist-console/**',
      'src/generated/**',
      'src/domain/machine-config/schema/talos-fields.ts',
      'console/src/generated/**',
      '.data/**',
      'prisma.config.ts',
    ],
  },
  {
    files: ['**/*.{ts,tsx,mts,cjs}'],
    languageOptions: { parser: tseslint.parser },
    plugins: {
      quorate: {
        rules: {
          'max-code-lines': maxCodeLines,
          'no-guessed-data': noGuessedData,
          'no-message-reading': noMessageReading,
          'sql-has-a-home': sqlHasAHome,
        },
      },
    },
    rules: {
      // eslint-suppressions.json counts the older violations of these two. After fixing one, run
      // `npx eslint --prune-suppressions FILE`.
      complexity: ['error', { max: 15, variant: 'modified' }],
      'no-nested-ternary': 'error',
      'quorate/max-code-lines': ['error', 400],
      'no-restricted-syntax': restrict(...everywhere, banned.processEnv),
    },
  },
  {
    files: ['src/domain/**/*.ts'],
    ignores: ['**/*.spec.ts'],
    rules: { 'no-restricted-syntax': restrict(...Object.values(banned), removalColumns) },
  },
  {
    // The reader of those columns, and the rule for a provider's queue, which has its own view of a request.
    files: ['**/read-departure.ts', 'src/domain/providers/choose-action.ts'],
    rules: { 'no-restricted-syntax': restrict(...Object.values(banned)) },
  },
  {
    files: ['src/reconcile/**/*.ts'],
    rules: { 'no-restricted-syntax': restrict(...everywhere, banned.processEnv, removalColumns) },
  },
  {
    files: ['src/{domain,modules,reconcile,cli}/**/*.ts', 'console/src/**/*.{ts,tsx}'],
    ignores: [
      '**/*.spec.ts',
      // These read the messages of Kubernetes and Talos.
      'src/domain/checks/pod-progress.ts',
      'src/domain/link/install-failure.ts',
      'src/domain/manifest/interpret-status.ts',
      // This one replaces the names in any text.
      'src/domain/support-bundles/placeholders.ts',
    ],
    rules: { 'quorate/no-message-reading': 'error' },
  },
  {
    files: ['console/src/**/*.{ts,tsx}'],
    ignores: ['console/src/api/mutation.ts'],
    rules: {
      'quorate/no-guessed-data': 'error',
      'no-restricted-imports': [
        'error',
        {
          name: '@tanstack/react-query',
          importNames: ['useMutation'],
          message: 'Use useAction or useWrite, which act once.',
        },
      ],
    },
  },
  {
    files: ['src/**/*.ts'],
    ignores: [
      '**/*.spec.ts',
      'src/modules/**/*.repository.ts',
      'src/{database,infrastructure/prisma,embedded}/**',
      // This one replaces a statement of BullMQ's own.
      'src/infrastructure/bullmq/queue-connection.ts',
    ],
    rules: { 'quorate/sql-has-a-home': 'error' },
  },
  {
    // Process entry points, and the server's configuration reader.
    files: [
      'src/platform/config/**',
      'src/main.ts',
      'src/{agent,simulator,cli,app}/**/*main*.ts',
      'src/app/seed.ts',
      'src/app/rotate-secrets.ts',
      'src/cli/**',
      'src/embedded/**',
    ],
    rules: { 'no-restricted-syntax': restrict(...everywhere) },
  },
  {
    files: ['console/vite.config.mts'],
    rules: { 'no-restricted-syntax': restrict(banned.enums, banned.barrel) },
  },
  {
    files: ['tools/ci/*.cjs'],
    rules: { 'no-restricted-syntax': restrict(...everywhere) },
  },
  {
    files: ['**/*.spec.ts', 'test/**/*.ts'],
    rules: { 'no-restricted-syntax': restrict(...everywhere, banned.closeByOnce) },
  },
  {
    files: ['**/*.spec.ts', 'test/**/*.ts', 'tools/ci/*.cjs'],
    rules: { complexity: 'off', 'no-nested-ternary': 'off', 'quorate/max-code-lines': 'off' },
  },
);
