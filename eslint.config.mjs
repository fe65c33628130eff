// Type-aware and project rules. Each message says what to do instead.
import reactHooks from 'eslint-plugin-react-hooks';
import tseslint from 'typescript-eslint';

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
  closeByOnce: {
    selector: 'CallExpression[callee.name="once"][arguments.1.value="close"]',
    message:
      "`once` rejects when an error comes first, and a reset connection has one: await new Promise((resolve) => socket.once('close', resolve)).",
  },
};

const everywhere = [
  banned.enums,
  banned.defaultExport,
  banned.barrel,
  banned.lostTimeout,
  banned.fixtureCast,
];
const restrict = (...rules) => ['error', ...rules];

export default tseslint.config(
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
  ...tseslint.configs.strictTypeChecked,
  {
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      // eslint-suppressions.json counts the older violations of these two. After fixing one, run
      // `npx eslint --prune-suppressions FILE`.
      complexity: ['error', { max: 15, variant: 'modified' }],
      'no-nested-ternary': 'error',
      curly: 'error',
      eqeqeq: 'error',
      'max-lines': ['error', { max: 400 }],
      'no-console': 'error',
      'no-restricted-syntax': restrict(...everywhere, banned.processEnv),
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true, requireDefaultForNonUnion: false },
      ],
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/explicit-module-boundary-types': 'error',
      // Nest: modules and DTOs are classes with decorators and little else.
      '@typescript-eslint/no-extraneous-class': ['error', { allowWithDecorator: true, allowEmpty: true }],
      '@typescript-eslint/require-await': 'off',
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true }],
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],
      '@typescript-eslint/no-confusing-void-expression': [
        'error',
        { ignoreArrowShorthand: true, ignoreVoidOperator: true, ignoreVoidReturningFunctions: true },
      ],
      // Flags NestFactory.create(X, {...}) and every port that is an abstract class.
      '@typescript-eslint/no-unsafe-class-instance-assignment': 'off',
      '@typescript-eslint/no-dynamic-delete': 'off',
      // An `interface` for each argument object would say nothing more.
      '@typescript-eslint/unified-signatures': 'off',
    },
  },
  {
    files: ['src/domain/**/*.ts'],
    ignores: ['**/*.spec.ts'],
    rules: {
      'no-restricted-syntax': restrict(...Object.values(banned)),
      'no-restricted-globals': [
        'error',
        ...['process', 'fetch', 'setTimeout', 'setInterval', 'setImmediate', 'Buffer'].map((name) => ({
          name,
          message: 'Domain code does no I/O: do it in an adapter and pass the value in.',
        })),
      ],
    },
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
    // Commands and roles are loaded on use with `require`, because `import()` needs a file suffix.
    files: ['src/cli/{main,package-files}.ts', 'src/cli/program/**', 'src/app/app.module.ts'],
    rules: { '@typescript-eslint/no-require-imports': 'off' },
  },
  {
    // Programs whose output people read.
    files: ['src/{cli,embedded}/**', 'src/{agent,simulator}/main.ts'],
    rules: { 'no-console': 'off' },
  },
  {
    files: ['console/**/*.{ts,tsx}'],
    ...reactHooks.configs.flat['recommended-latest'],
  },
  {
    // Components need no return types. Handlers may be async, because mutations show their errors.
    files: ['console/**/*.{ts,tsx}'],
    rules: {
      '@typescript-eslint/explicit-module-boundary-types': 'off',
      '@typescript-eslint/no-confusing-void-expression': 'off',
    },
  },
  {
    // The CI runner starts before anything is installed, so it is JavaScript with its types in comments.
    files: ['tools/ci/*.cjs'],
    extends: [tseslint.configs.disableTypeChecked],
    rules: {
      'no-restricted-syntax': restrict(...everywhere),
      complexity: 'off',
      'max-lines': 'off',
      'no-nested-ternary': 'off',
      'no-console': 'off',
      '@typescript-eslint/no-require-imports': 'off',
      '@typescript-eslint/explicit-module-boundary-types': 'off',
    },
  },
  {
    files: ['console/vite.config.mts'],
    rules: { 'no-restricted-syntax': restrict(banned.enums, banned.barrel) },
  },
  {
    files: ['**/*.spec.ts', 'test/**/*.ts'],
    rules: {
      'no-restricted-syntax': restrict(...everywhere, banned.closeByOnce),
      complexity: 'off',
      'max-lines': 'off',
      'no-nested-ternary': 'off',
      'no-console': 'off',
      '@typescript-eslint/no-non-null-assertion': 'off',
      '@typescript-eslint/no-unsafe-assignment': 'off',
      '@typescript-eslint/no-unsafe-member-access': 'off',
      '@typescript-eslint/no-unsafe-argument': 'off',
      '@typescript-eslint/no-unsafe-call': 'off',
      '@typescript-eslint/no-unsafe-return': 'off',
      '@typescript-eslint/unbound-method': 'off',
      '@typescript-eslint/no-empty-function': 'off',
      '@typescript-eslint/explicit-module-boundary-types': 'off',
    },
  },
);
