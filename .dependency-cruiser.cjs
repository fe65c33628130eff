// The import rules of docs/architecture.md. Each comment is shown on a violation.
const TEST = '\\.spec\\.ts$';
const REPOSITORY = '^src/modules/.*\\.repository\\.ts$';
const PRISMA = '^src/(database/(prisma|statements)|generated/prisma)/';
const ACROSS_TENANTS = require('./tools/check/across-tenants.cjs');

/** The top-level folders of src, lowest first. Each may import only those before it, so no two import each other. */
const LAYERS = [
  'generated',
  'domain',
  'platform',
  'reconcile',
  'database',
  'modules',
  'gateways',
  'infrastructure',
  'app',
  'simulator',
  'agent',
  'embedded',
  'cli',
];

/** The floors of src/domain, and the folders of each, lowest first. */
const FLOORS = {
  basics: [
    'shared',
    'yaml',
    'sizes',
    'versions',
    'kubernetes',
    'manifest',
    'quorum',
    'capacity',
    'access',
    'talos-access',
    'logs',
    'monitoring',
    'remediation',
  ],
  configs: [
    'machine-config',
    'clusters',
    'schematic',
    'storage',
    'network',
    'link',
    'discovery',
    'service-addresses',
    'quota',
    'konnectivity',
    'metrics-server',
    'autoscaling',
    'patch-policy',
    'platform-config',
    'templates',
  ],
  planning: ['providers', 'machines', 'backups', 'rotation', 'maintenance', 'operations', 'planner'],
  fleet: [
    'preview',
    'consent',
    'checks',
    'exports',
    'standbys',
    'usage',
    'fleet-upgrades',
    'moves',
    'notifications',
    'audit',
    'operator-view',
    'support-bundles',
  ],
};

/** The folders of src/modules, lowest first. */
const MODULES = [
  'audit',
  'client-setup',
  'filters',
  'freeze',
  'idempotency',
  'installation',
  'operations',
  'remediation',
  'sizes',
  'usage',
  'workload-identity',
  'access',
  'events',
  'backups',
  'clusters',
  'timeline',
  'service-addresses',
  'providers',
  'machines',
  'quota',
  'tenancy',
  'identity',
  'invitations',
  'tenants',
  'browser-sessions',
  'releases',
  'templates',
  'standbys',
  'upgrades',
  'maintenance',
  'explain',
  'capacity',
  'moves',
  'fleet-upgrades',
  'sites',
  'autoscaling',
  'exports',
  'fleet',
  'monitoring',
  'checks',
  'link',
  'join-tokens',
  'logs',
  'notifications',
  'options',
  'stuck',
  'support',
  'access-review',
  'support-bundles',
  'talos-access',
  'watch',
];

const PLANNER = '^src/domain/planner/';
/** The planner's shared layers, lowest first. Features come above them, and `status` above the features. */
const PLANNER_LAYERS = ['model', 'observe', 'disruption'];

/** The CLI and the console share the labels of the API's names. */
const LABELS =
  '^src/domain/shared/(access-labels|audit-labels|cluster-expiry|display-labels|effect|isolation-choice|version-mismatch)\\.ts$';
/** Rules that the CLI applies in the same way as the server. */
const CLIENT_RULES =
  '^src/domain/shared/(format-time|retry-after|name-inputs|kubeconfig-user|parse-duration|sort-keys|units|upgrade-limit)\\.ts$';
/** The CLI verifies an export with the server's own hash. */
const AUDIT_CHAIN = '^src/database/audit-chain\\.ts$';
/** The migrations build these, as a platform restore does. */
const AUDIT_INDEXES = '^src/database/statements/audit-indexes\\.ts$';

/** Facts about Node and its gRPC library, backoff and the proxy client, which every program needs. */
const BLOCKED_PORTS = '^src/domain/shared/blocked-ports\\.ts$';
const BACKOFF = '^src/domain/shared/backoff\\.ts$';
const GRPC_TLS = '^src/platform/network/grpc-tls\\.ts$';
const PROXY = '^src/platform/network/proxy/';
/** Wrappers of Node and grpc-js that hold no rule of Quorate or Talos. Every program may use them. */
const PLUMBING = '^src/platform/plumbing/';

/** Each folder of `parent` must be in the list, and may import only those before it. So the folders form no cycle. */
function orderFolders({ parent, folders, list, advice }) {
  const anyOf = (names) => `^src/${parent}/(${names.join('|')})/`;
  return [
    {
      name: `${parent}-lists-every-folder`,
      comment: `Add the new folder of src/${parent} to ${list} in .dependency-cruiser.cjs, after those that it imports.`,
      severity: 'error',
      from: { path: `^src/${parent}/`, pathNot: [TEST, anyOf(folders)] },
      to: {},
    },
    ...folders.map((folder, index) => ({
      name: `${parent}-${folder}-imports-earlier-folders`,
      comment: `src/${parent}/${folder} may import only the folders before it in ${list} in .dependency-cruiser.cjs. ${advice}`,
      severity: 'error',
      from: { path: anyOf([folder]), pathNot: TEST },
      to: { path: `^src/${parent}/`, pathNot: anyOf(folders.slice(0, index + 1)) },
    })),
  ];
}

module.exports = {
  forbidden: [
    {
      name: 'domain-is-pure',
      comment:
        'Domain code is pure: it imports only domain code and semver, luxon, yaml, diff, zod, ipaddr.js, fastest-levenshtein or @bufbuild/cel. Do the I/O in an adapter and pass the result (and the time) in.',
      severity: 'error',
      from: { path: '^src/domain/', pathNot: TEST },
      to: {
        pathNot: [
          '^src/domain/',
          '^node_modules/(semver|luxon|yaml|diff|zod|ipaddr\\.js|fastest-levenshtein|@bufbuild/cel)/',
          '^node_modules/@types/(semver|luxon)/',
        ],
      },
    },
    ...orderFolders({
      parent: 'domain',
      folders: Object.values(FLOORS).flat(),
      list: 'FLOORS',
      advice: 'Move the definition down or its user up, or reorder the folders of one floor.',
    }),
    ...PLANNER_LAYERS.map((layer, index) => ({
      name: `planner-${layer}-imports-lower-layers`,
      comment: `The planner is layered: model, observe, disruption, features, status. Move what ${layer} needs down.`,
      severity: 'error',
      from: { path: `${PLANNER}${layer}/`, pathNot: TEST },
      to: { path: PLANNER, pathNot: `${PLANNER}(${PLANNER_LAYERS.slice(0, index + 1).join('|')})/` },
    })),
    {
      name: 'planner-features-are-independent',
      comment:
        'A planner feature imports no other feature, and not status. Move a shared fact to observe, and shared steps to disruption.',
      severity: 'error',
      from: {
        path: `${PLANNER}([^/]+)/`,
        pathNot: [TEST, `${PLANNER}(${PLANNER_LAYERS.join('|')}|status)/`],
      },
      to: { path: PLANNER, pathNot: `${PLANNER}($1|${PLANNER_LAYERS.join('|')})/` },
    },
    ...LAYERS.map((layer, index) => ({
      name: `${layer}-imports-lower-layers`,
      comment: `src/${layer} may import only the folders before it in LAYERS. Move what it needs down, or declare a port (an abstract class) in it, implement that in src/infrastructure and bind it in src/app.`,
      severity: 'error',
      from: { path: `^src/${layer}/`, pathNot: TEST },
      to: { path: '^src/', pathNot: `^src/(${LAYERS.slice(0, index + 1).join('|')})/` },
    })),
    {
      name: 'every-folder-is-a-layer',
      comment: 'Add the new top-level folder of src to LAYERS.',
      severity: 'error',
      from: { path: '^src/[^/]+/', pathNot: `^src/(${LAYERS.join('|')})/` },
      to: { path: '^src/' },
    },
    ...orderFolders({
      parent: 'modules',
      folders: MODULES,
      list: 'MODULES',
      advice: 'Move what both need to src/domain, src/platform or src/database, or reorder the list.',
    }),
    {
      name: 'modules-declare-ports',
      comment:
        'Declare a port (an abstract class) here, implement it in src/infrastructure and bind it in src/app.',
      severity: 'error',
      from: { path: '^src/modules/', pathNot: [TEST, REPOSITORY] },
      to: { path: '^src/(reconcile|generated)/' },
    },
    {
      name: 'only-repositories-use-prisma',
      comment: "SQL belongs in a module's *.repository.ts file, or in an adapter.",
      severity: 'error',
      from: { path: '^src/(modules|gateways)/', pathNot: [TEST, REPOSITORY] },
      to: { path: PRISMA },
    },
    {
      name: 'repositories-use-only-the-database',
      comment: 'A repository runs in a transaction. Call other adapters from the handler.',
      severity: 'error',
      from: { path: REPOSITORY },
      to: { path: '^src/generated/', pathNot: PRISMA },
    },
    {
      name: 'code-stays-in-its-tenant',
      comment:
        'Take a TenantTx, so that row-level security applies. Otherwise add the file to tools/check/across-tenants.cjs.',
      severity: 'error',
      from: { path: '^src/', pathNot: [TEST, ...ACROSS_TENANTS.map((file) => `^src/${file}$`)] },
      to: { path: ['^src/database/prisma/prisma-clients\\.ts$', '^node_modules/(@types/)?pg/'] },
    },
    {
      name: 'app-is-the-root',
      comment: 'src/app composes the roles, and nothing imports it. Inject what you need instead.',
      severity: 'error',
      from: { path: '^src/', pathNot: ['^src/app/', '^src/main\\.ts$', TEST] },
      to: { path: '^src/app/' },
    },
    {
      name: 'only-prisma-adapters-see-prisma',
      comment:
        'Generated rows stay in repositories, src/database and src/infrastructure; map them to a type of the domain there.',
      severity: 'error',
      from: { path: '^src/', pathNot: ['^src/(database|infrastructure|generated)/', REPOSITORY, TEST] },
      to: { path: '^src/generated/prisma/' },
    },
    {
      name: 'agent-knows-the-contract',
      comment:
        'An agent may import only src/generated/proto, process supervision, the check of Node, the release, backoff, network helpers and the YAML reader. Its simulated provider may also import the types of the simulator.',
      severity: 'error',
      from: { path: '^src/agent/', pathNot: ['^src/agent/providers/simulated/', TEST] },
      to: {
        path: '^src/',
        pathNot: [
          '^src/agent/',
          '^src/generated/proto/',
          '^src/domain/shared/ipv4\\.ts$',
          '^src/platform/(supervised-process|serve-unary|node-fixes|release\\.ts$)',
          '^src/domain/yaml/',
          BLOCKED_PORTS,
          BACKOFF,
          GRPC_TLS,
          PROXY,
          PLUMBING,
        ],
      },
    },
    {
      name: 'simulated-provider-is-a-client',
      comment:
        'The simulated provider calls the simulator over HTTP: import the types of its control API and nothing else of it.',
      severity: 'error',
      from: { path: '^src/agent/providers/simulated/', pathNot: TEST },
      to: {
        path: '^src/',
        pathNot: ['^src/agent/', '^src/generated/proto/', '^src/simulator/control-api/', PLUMBING],
      },
    },
    {
      name: 'cli-knows-the-api',
      comment: 'The CLI may use only the REST API; use the types generated from OpenAPI.',
      severity: 'error',
      from: { path: '^src/cli/', pathNot: [TEST, '^src/cli/template/'] },
      to: {
        path: '^src/',
        pathNot: [
          '^src/cli/',
          '^src/generated/api',
          '^src/embedded/start\\.ts$',
          LABELS,
          CLIENT_RULES,
          AUDIT_CHAIN,
          PROXY,
          PLUMBING,
        ],
      },
    },
    {
      name: 'cli-reads-templates-as-the-server-does',
      comment: 'To read a template, the CLI may use the rules in src/domain, and nothing else of the server.',
      severity: 'error',
      from: { path: '^src/cli/template/', pathNot: TEST },
      to: { path: '^src/', pathNot: ['^src/cli/', '^src/generated/api', '^src/domain/'] },
    },
    {
      name: 'console-knows-the-api',
      comment: 'The console may use only the API in docs/reference/openapi.json.',
      severity: 'error',
      from: { path: '^console/' },
      to: { path: '^(src|test)/', pathNot: [LABELS, BACKOFF] },
    },
    {
      name: 'server-knows-no-console',
      comment: 'The server serves the built files of the console and imports none of its sources.',
      severity: 'error',
      from: { path: '^(src|test)/' },
      to: { path: '^console/' },
    },
    {
      name: 'simulator-judges-by-itself',
      comment:
        'The simulator is an independent model of Talos: it shares no code with the server except process supervision, backoff and network helpers.',
      severity: 'error',
      from: { path: '^src/simulator/', pathNot: TEST },
      to: {
        path: '^src/',
        pathNot: [
          '^src/simulator/',
          '^src/generated/proto/',
          '^src/platform/supervised-process',
          '^src/platform/network/wireguard-go',
          BLOCKED_PORTS,
          BACKOFF,
          GRPC_TLS,
          PROXY,
          PLUMBING,
        ],
      },
    },
    {
      name: 'programs-are-not-libraries',
      comment: 'Agent, CLI and simulator are separate processes; use their protocols.',
      severity: 'error',
      from: { path: '^src/', pathNot: ['^src/(agent|cli|embedded|simulator)/', TEST] },
      to: { path: '^src/(agent|cli|embedded|simulator)/' },
    },
    {
      name: 'embedded-spawns-the-server',
      comment:
        'The supervisor runs the server and agents as child processes. Configure them through their environment.',
      severity: 'error',
      from: { path: '^src/embedded/', pathNot: TEST },
      to: {
        path: '^src/',
        pathNot: ['^src/(embedded|simulator)/', AUDIT_INDEXES, BLOCKED_PORTS, BACKOFF, PLUMBING],
      },
    },
    {
      name: 'no-circular',
      comment: 'No import cycles, type-only ones included. Move what both files need into a third.',
      severity: 'error',
      from: { pathNot: '^src/generated/' },
      to: { circular: true },
    },
    {
      name: 'no-tests-in-production',
      comment: 'Test code does not ship: move what both need out of the spec.',
      severity: 'error',
      from: { path: '^src/', pathNot: TEST },
      to: { path: ['^test/', TEST] },
    },
    {
      name: 'no-dev-dependencies-in-production',
      comment: 'The image has no devDependencies: move the package to dependencies, or do without.',
      severity: 'error',
      from: { path: '^src/', pathNot: TEST },
      to: {
        dependencyTypes: ['npm-dev'],
        dependencyTypesNot: ['type-only', 'npm'],
        pathNot: '^node_modules/@types/',
      },
    },
    {
      name: 'no-unresolvable',
      comment: 'Unresolved import.',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true },
    },
  ],
  options: {
    doNotFollow: { path: '^(node_modules|dist|src/generated|console/src/generated)/' },
    tsConfig: { fileName: 'tsconfig.json' },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['require', 'node', 'import', 'default', 'types'],
    },
  },
};
