// The one table of test suites. CI, Jest, `npm run test:changed`, the soak run and the workflows derive from it.
// Every path in it is a prefix of paths in the repository.
const { existsSync } = require('node:fs');
const path = require('node:path');

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {string} stage the argument of `.ci/run` that runs it
 * @property {'gate' | 'default' | 'push' | 'nightly'} tier the smallest run that has it; each has those before it
 * @property {string[]} [files] its spec files; a file belongs to the suite with the longest matching prefix
 * @property {string[]} [projects] the Jest projects that run those files
 * @property {string[]} [commands] shell commands that run it in place of Jest, each as one job
 * @property {string} [prepare] a shell command to run first; exit code 3 means that an input is not available here
 * @property {boolean} [optional] whether its own stage passes if that input is not available
 * @property {string[]} [needs] its programs, by their names in programs.cjs
 * @property {Record<string, string>} [env]
 * @property {string[]} [covers] what it tests or reads without importing it
 * @property {boolean} [sharesJobs] whether its spec files share jobs, and with them the loaded modules and PostgreSQL
 * @property {Load} [load]
 * @property {string[]} [heavy] the spec files whose load is `heavy`
 * @property {string} [sampleOf] a suite that has all of its tests, and replaces it when both are selected
 * @property {boolean} [daily] whether `npm test` runs it; `npm run test:all` runs the whole stage `test`
 * @property {boolean} [soak] whether `npm run test:soak` runs it
 */

/**
 * What may run beside a job. A `background` job only needs CPU time, and gets what the others leave. A `light` one mostly
 * waits. A `heavy` one has real control planes or many servers, so two of them would starve each other. Nothing runs beside
 * one that is `alone`.
 * @typedef {'background' | 'light' | 'normal' | 'heavy' | 'alone'} Load
 */

/** The folders that Jest searches for spec files and for what they import. */
const SPEC_ROOTS = ['src', 'test', 'console/src'];

/** @type {(folder: string, ...names: string[]) => string[]} */
const specsIn = (folder, ...names) => names.map((name) => `${folder}/${name}.spec.ts`);

const SERVERS = ['redis-server', 'etcd', 'etcdctl', 'openssl', 'ps'];
const CLIENTS = ['kubectl', 'talosctl', 'helm'];
const TUNNELS = ['ip', 'nft', 'wg', 'wireguard-go', 'go'];
const CONTAINERS = ['containerd', 'runc', 'busybox', '/usr/lib/cni/ptp', 'haproxy', 'curl'];
const SANDBOX = [...SERVERS, ...CLIENTS, ...TUNNELS, ...CONTAINERS];

const DEPENDENCIES = ['package-lock.json', '.swcrc', 'jest.config.cjs', 'test/support/jest/'];
const DATABASE = ['prisma/', 'src/embedded/database/', 'test/support/global-'];
/** Worker threads load the built files, which no test imports. */
const TEMPLATE_THREADS = ['src/infrastructure/templates/'];
const FEATURE_LAYERS = ['domain', 'modules', 'gateways', 'infrastructure', 'cli/commands'];
/** The planner, and all that executes and stores its steps. */
const RECONCILING = [
  'src/domain/planner/',
  'src/domain/quorum/',
  'src/domain/machines/',
  'src/reconcile/',
  'src/database/statements/',
  'src/infrastructure/prisma/',
];
const ON_REDIS = specsIn('test/integration', 'queue', 'cluster-life', 'clock-steps', 'doctor-queue');
const LINK = ['src/modules/link/', 'src/gateways/link/', 'src/infrastructure/wireguard/', 'src/app/link'];

/** A larger young generation saves most garbage collections. Jest's workers inherit the flag. */
const JEST = 'node --max-semi-space-size=64 node_modules/jest/bin/jest.js';

/** @type {(first: number, runs: number, flags?: string) => string} */
const simulate = (first, runs, flags = '') =>
  `node test/world/main.cjs --seed ${first} --histories ${runs} ${flags}`.trim();

/**
 * Without --forceExit, the timers of in-process servers would keep Jest running.
 * @type {(project: string, ...specs: string[]) => string}
 */
const jestOn = (project, ...specs) =>
  `${JEST} --runInBand --forceExit --selectProjects ${project} --runTestsByPath ${specs.join(' ')}`;

/**
 * A feature's folders have its name in every layer.
 * @type {(...names: string[]) => string[]}
 */
const features = (...names) =>
  names
    .flatMap((name) => FEATURE_LAYERS.map((layer) => `src/${layer}/${name}/`))
    .filter((folder) => existsSync(path.join(__dirname, '../..', folder)));

/**
 * Clusters on simulated machines.
 * @type {Omit<Suite, 'name' | 'tier'>}
 */
const SCENARIOS = {
  stage: 'scenarios',
  projects: ['scenarios'],
  needs: SERVERS,
  covers: [...DEPENDENCIES, ...DATABASE, 'src/simulator/', 'proto/', 'templates/'],
  sharesJobs: true,
  load: 'light',
};

/** Whole installations, as processes. */
const END_TO_END = {
  stage: 'e2e',
  projects: ['e2e'],
  needs: [...SERVERS, ...CLIENTS, 'grpcurl'],
  covers: [...DEPENDENCIES, 'src/', 'bin/', 'prisma/', 'proto/', 'templates/', 'tools/', 'README.md'],
  heavy: ['test/e2e/real-'],
};

/**
 * Upgrades of a running installation of the last release.
 * @type {Omit<Suite, 'name' | 'tier'>}
 */
const FROM_LAST_RELEASE = {
  stage: 'upgrade',
  projects: ['services'],
  prepare: 'node tools/previous-release.mjs',
  needs: [...SERVERS, ...CLIENTS, 'haproxy', 'git'],
  covers: [
    'prisma/',
    'proto/',
    'src/database/statements/',
    'src/domain/platform-config/',
    'src/domain/patch-policy/',
    'src/domain/machine-config/component-tuning',
    'src/domain/templates/config-features',
    'tools/previous-release',
  ],
  load: 'heavy',
  soak: true,
};

/** @type {Suite[]} */
const SUITES = [
  {
    name: 'check',
    stage: 'check',
    tier: 'gate',
    commands: ['node tools/check.mjs'],
    needs: ['shellcheck'],
    load: 'background',
  },
  {
    // The pure rules, and the reconcilers and handlers on fakes.
    name: 'rules',
    stage: 'test',
    tier: 'gate',
    daily: true,
    files: ['src/domain/', 'src/reconcile/', 'src/modules/', 'test/unit/simulated-commands.spec.ts'],
    projects: ['unit'],
    // These run all suites of this stage, and each uses every core.
    commands: ['npm test', 'npm run test:rest'],
    covers: [...DEPENDENCIES, 'templates/', 'test/fixtures/'],
    load: 'heavy',
  },
  {
    // A cluster's life, what tenants and staff are refused, and the isolation of every route and table.
    name: 'main-job',
    stage: 'test',
    tier: 'gate',
    daily: true,
    files: [
      ...specsIn('test/integration', 'main-job', 'api-support', 'api-template-sync'),
      ...specsIn('test/isolation', 'rest', 'provider-rpc', 'database', 'machinery'),
    ],
    projects: ['integration'],
    commands: [],
    covers: [...DEPENDENCIES, ...DATABASE, 'proto/', ...TEMPLATE_THREADS],
  },
  {
    // The other single parts, and the tools: no database.
    name: 'unit',
    stage: 'test',
    tier: 'gate',
    files: ['src/', 'console/src/', 'test/unit/', 'test/conformance/'],
    projects: ['unit'],
    commands: [],
    covers: [
      ...DEPENDENCIES,
      'package.json',
      'Dockerfile',
      'docker-compose.yml',
      '.env.example',
      '.ci/',
      '.github/',
      'tools/',
      'bin/',
      'proto/',
      'templates/',
      'monitoring/',
      'deploy/helm/',
      'deploy/omni/',
      'test/fixtures/',
      'docs/',
    ],
  },
  {
    // Real PostgreSQL, in process.
    name: 'integration',
    stage: 'test',
    tier: 'gate',
    files: ['test/integration/', 'test/isolation/'],
    projects: ['integration'],
    commands: [],
    needs: ['curl'],
    covers: [
      ...DEPENDENCIES,
      ...DATABASE,
      ...TEMPLATE_THREADS,
      'proto/',
      'templates/',
      'test/fixtures/',
      'docs/reference/openapi.json',
      'docs/how-to/leaks.md',
      'docs/how-to/portal.md',
    ],
  },
  {
    // Every combination of some inputs. The gate has a sample of each sweep.
    name: 'sweeps',
    stage: 'scenarios',
    tier: 'push',
    files: ['test/sweeps/'],
    projects: ['sweeps'],
    covers: [...DEPENDENCIES, ...DATABASE, ...TEMPLATE_THREADS, 'docs/reference/openapi.json'],
  },
  { ...SCENARIOS, name: 'scenarios', tier: 'push', files: ['test/scenarios/'] },
  {
    // Those in which a fault would lose data.
    ...SCENARIOS,
    name: 'scenario-basics',
    tier: 'default',
    files: specsIn('test/scenarios', 'backups', 'platform-restore', 'safe-remediation'),
  },
  {
    // The fault simulation's seeds 1 to 20, and its own tests.
    name: 'simulation',
    stage: 'scenarios',
    tier: 'default',
    files: ['test/world/'],
    projects: ['scenarios'],
    covers: ['src/domain/', 'src/reconcile/', 'src/database/', 'src/infrastructure/prisma/', 'test/world/'],
  },
  {
    // Each history in which the simulation once found a fault.
    name: 'regressions',
    stage: 'scenarios',
    tier: 'push',
    files: ['test/world/regressions'],
    projects: ['scenarios'],
    covers: ['src/domain/', 'src/reconcile/', 'src/database/', 'src/infrastructure/prisma/', 'test/world/'],
  },
  {
    // Whether the simulation's invariants detect deliberately broken rules.
    name: 'mutants',
    stage: 'scenarios',
    tier: 'push',
    files: ['test/world/mutants'],
    projects: ['scenarios'],
    covers: ['test/world/'],
  },
  {
    // Clusters that nobody touches for up to 400 days.
    name: 'idle-months',
    stage: 'scenarios',
    tier: 'push',
    files: ['test/world/lifetimes/'],
    projects: ['scenarios'],
    covers: [...RECONCILING, 'src/domain/maintenance/', 'test/world/lifetimes/'],
  },
  {
    name: 'fleet-outage',
    stage: 'scenarios',
    tier: 'push',
    files: ['test/world/fleet-outage'],
    projects: ['scenarios'],
    covers: ['src/domain/planner/remediation/', 'src/domain/remediation/', 'test/world/fleet-outage'],
  },
  {
    name: 'seeds',
    stage: 'scenarios',
    tier: 'push',
    commands: [simulate(21, 40), simulate(61, 40)],
    load: 'background',
  },
  {
    // The other suites do not depend on the queue backend.
    name: 'redis',
    stage: 'scenarios',
    tier: 'default',
    commands: [`node tools/ci/with-redis.cjs ${jestOn('integration', ...ON_REDIS)}`],
    needs: ['redis-server'],
    covers: ['src/infrastructure/bullmq/', 'src/infrastructure/redis/'],
  },
  {
    name: 'world',
    stage: 'world',
    tier: 'push',
    commands: [
      simulate(1000, 100),
      simulate(1100, 100),
      simulate(1200, 30, '--autoscaled'),
      simulate(1300, 60, '--moved'),
      simulate(1400, 40, '--patched'),
      simulate(1, 200, '--replacements'),
      simulate(1, 72, '--rollouts'),
    ],
    covers: [...RECONCILING, 'test/world/'],
    load: 'background',
  },
  {
    // Adapters and generated files against the real programs. A missing program fails.
    name: 'contract',
    stage: 'e2e',
    tier: 'default',
    files: ['test/contract/'],
    projects: ['contract'],
    needs: [...SANDBOX, 'promtool', 'python3', 'perl', 'docker-compose'],
    covers: [
      ...DEPENDENCIES,
      'test/contract/',
      'monitoring/',
      'templates/',
      'proto/talos/',
      'deploy/proxmox/',
      'test/proxmox/frames/',
      'tools/add-proxmox.sh',
      'tools/env-file.sh',
    ],
    sharesJobs: true,
    heavy: ['test/contract/kubernetes-adapters'],
    soak: true,
  },
  { ...END_TO_END, name: 'e2e', tier: 'push', files: ['test/e2e/'] },
  {
    // The main job, one real control plane, and the changes that replace machines.
    ...END_TO_END,
    name: 'e2e-basics',
    tier: 'default',
    files: specsIn(
      'test/e2e',
      'main-job',
      'start',
      'real-hidden-nodes',
      'moves-basics',
      'lost-site-basics',
      'pool-changes-basics',
    ),
  },
  {
    // The console of a running installation, in Chromium.
    name: 'browser',
    stage: 'e2e',
    tier: 'push',
    files: ['test/browser/'],
    projects: ['browser'],
    needs: [...SERVERS, ...CLIENTS, 'chromium-headless-shell'],
    covers: [
      'console/',
      'docs/README.md',
      'docs/reference/openapi.json',
      'src/modules/browser-sessions/',
      'src/platform/http/',
    ],
    soak: true,
  },
  {
    name: 'browser-basics',
    stage: 'e2e',
    tier: 'default',
    sampleOf: 'browser',
    commands: [
      jestOn('browser', 'test/browser/onboarding.spec.ts', 'test/browser/add-machines.spec.ts'),
      jestOn('browser', 'test/browser/console/navigation.spec.ts'),
    ],
    needs: [...SERVERS, ...CLIENTS, 'chromium-headless-shell'],
  },
  {
    name: 'kills',
    stage: 'kills',
    tier: 'push',
    files: ['test/e2e/survives-kills'],
    projects: ['e2e'],
    needs: [...SERVERS, ...CLIENTS],
    covers: [...RECONCILING, 'src/infrastructure/bullmq/'],
    load: 'heavy',
    soak: true,
  },
  {
    name: 'one-kill',
    stage: 'kills',
    tier: 'default',
    sampleOf: 'kills',
    commands: [
      `${jestOn('e2e', 'test/e2e/survives-kills.spec.ts')} --testNamePattern 'is created once despite random server kills'`,
    ],
    needs: [...SERVERS, ...CLIENTS],
    load: 'heavy',
  },
  { ...FROM_LAST_RELEASE, name: 'upgrade', tier: 'default', files: ['test/services/rolling-upgrade'] },
  { ...FROM_LAST_RELEASE, name: 'changelog-steps', tier: 'push', files: ['test/services/changelog-steps'] },
  {
    // The Helm chart and the KubeVirt provider, on a real API server.
    name: 'chart',
    stage: 'long',
    tier: 'push',
    files: ['test/contract/on-kubernetes'],
    projects: ['contract'],
    needs: SANDBOX,
    covers: ['deploy/helm/', 'src/agent/providers/kubevirt/', 'docs/how-to/kubernetes.md'],
    load: 'heavy',
    soak: true,
  },
  {
    // The end-to-end tests that take several minutes each.
    name: 'long',
    stage: 'long',
    tier: 'push',
    files: specsIn(
      'test/e2e',
      'autoscaling',
      'cluster-export',
      'data-disks',
      'failed-release',
      'incidents',
      'keeps-every-key',
      'kept-workers',
      'local-volumes',
      'lost-site',
      'lost-site-survivor',
      'monitoring',
      'outlives-its-machine',
      'package',
      'pool-changes',
      'pool-successors',
      'real-control-plane',
      'real-copy',
      'real-leader-crash',
      'real-leaks',
      'real-moves',
      'real-overload',
      'real-recoveries',
      'real-revocation',
      'real-rotation',
      'security-review',
      'starved-server',
      'stays-patched',
      'template-changes',
      'tour',
    ),
    projects: ['e2e'],
    needs: [...SANDBOX, 'promtool', 'grpcurl', 'chromium-headless-shell'],
    covers: [
      ...RECONCILING,
      'src/domain/access/',
      ...features(
        'autoscaler',
        'autoscaling',
        'backup',
        'backups',
        'checks',
        'clusters',
        'discovery',
        'explain',
        'exports',
        'fleet',
        'fleet-upgrades',
        'kube',
        'kubernetes',
        'logs',
        'maintenance',
        'monitoring',
        'moves',
        'notifications',
        'preview',
        'provider',
        'providers',
        'releases',
        'remediation',
        'rotation',
        'sites',
        'storage',
        'support',
        'talos',
        'talos-access',
        'talos-proxy',
        'templates',
        'upgrades',
        'versions',
        'workload-identity',
      ),
      'src/platform/plumbing/',
      'src/agent/sdk/',
      'src/agent/providers/simulated/',
      'src/simulator/',
      'package.json',
      'package-lock.json',
      'docs/how-to/gitops.md',
      'docs/how-to/leaks.md',
      'docs/how-to/write-a-provider.md',
      'docs/tour.md',
    ],
    heavy: ['test/e2e/real-'],
    soak: true,
  },
  {
    // PgBouncer, TLS-only PostgreSQL and its failover, Redis Sentinel, SeaweedFS and Tinyproxy.
    name: 'services',
    stage: 'services',
    tier: 'nightly',
    files: ['test/services/'],
    projects: ['services'],
    needs: [...SERVERS, ...CLIENTS, 'haproxy', 'pgbouncer', 'git', 'weed', 'ip', 'tinyproxy', 'dnsmasq'],
    covers: [
      'src/database/prisma/',
      'src/infrastructure/redis/',
      'src/infrastructure/bullmq/',
      'src/infrastructure/backup/',
      'src/platform/network/proxy/',
      'src/infrastructure/prisma/platform-backups/',
      'src/reconcile/backup/',
      'tools/prepare.mjs',
      'tools/setup',
    ],
    load: 'heavy',
    soak: true,
  },
  {
    // Machines behind NAT, with real WireGuard and kubelets.
    name: 'network',
    stage: 'network',
    tier: 'push',
    files: ['test/network/'],
    projects: ['network'],
    commands: ['npm run test:network'],
    needs: [...SANDBOX, 'kubelet'],
    covers: [
      ...LINK,
      'test/network/',
      'src/domain/link/',
      'src/domain/konnectivity/',
      'src/platform/network/',
      'src/platform/plumbing/',
      'src/gateways/kube/',
      'src/simulator/link/',
      'src/domain/metrics-server/',
    ],
    load: 'alone',
    soak: true,
  },
  {
    // The bridge to Omni's providers, with Omni's client.
    name: 'omni',
    stage: 'omni',
    tier: 'push',
    files: ['test/omni/'],
    projects: ['omni'],
    commands: ['npm run test:omni'],
    needs: [...SERVERS, ...TUNNELS],
    covers: [...LINK, 'test/omni/', 'src/agent/providers/omni/', 'proto/omni/', 'deploy/omni/'],
    load: 'heavy',
  },
  {
    // The image and the Helm chart on a real kubelet.
    name: 'install',
    stage: 'install',
    tier: 'nightly',
    files: ['test/install/'],
    projects: ['install'],
    commands: ['npm run test:install'],
    needs: [...SANDBOX, 'kubelet', 'buildah', 'conntrack', 'debootstrap'],
    covers: [
      'test/install/',
      'Dockerfile',
      '.dockerignore',
      'tools/setup',
      'deploy/helm/',
      'src/app/admin/',
      'docs/tutorial-kubernetes.md',
      'docs/tested.md',
      'docs/how-to/restore-the-platform.md',
    ],
    load: 'alone',
    soak: true,
  },
  {
    // docker-compose.yml and the image on a real Docker engine.
    name: 'compose',
    stage: 'compose',
    tier: 'nightly',
    files: ['test/compose/'],
    projects: ['compose'],
    commands: ['npm run test:compose'],
    needs: [
      ...SANDBOX,
      'git',
      'debootstrap',
      'iptables',
      'jq',
      'pebble',
      'certutil',
      'chromium-headless-shell',
    ],
    covers: [
      'test/compose/',
      'Dockerfile',
      '.dockerignore',
      'tools/setup',
      'docker-compose.yml',
      '.env.example',
      'deploy/https/',
      'tools/init.sh',
      'tools/env-file.sh',
      'tools/add-proxmox.sh',
      'src/agent/add-proxmox/',
      'docs/tutorial.md',
      'tools/generate-secrets.sh',
      'tools/bundle-cli.mjs',
      'src/modules/client-setup/',
      'README.md',
      ...['deploy', 'https', 'restore-the-platform', 'upgrade-quorate'].map(
        (page) => `docs/how-to/${page}.md`,
      ),
    ],
    load: 'alone',
  },
  {
    // The Terraform provider under OpenTofu. `npm run test:terraform` repeats it under HashiCorp Terraform.
    name: 'terraform',
    stage: 'terraform',
    tier: 'push',
    files: ['test/terraform/'],
    projects: ['terraform'],
    needs: [...SERVERS, ...CLIENTS, 'go', 'tofu'],
    covers: [
      'test/terraform/',
      'deploy/terraform-provider/',
      'docs/reference/openapi.json',
      'docs/how-to/terraform.md',
      'docs/how-to/company.md',
      'templates/company/',
    ],
  },
  {
    name: 'terraform-basics',
    stage: 'terraform',
    tier: 'default',
    sampleOf: 'terraform',
    commands: [
      `${jestOn('terraform', 'test/terraform/resources.spec.ts')} --testNamePattern 'the same plan creates|an apply creates them'`,
    ],
    needs: [...SERVERS, ...CLIENTS, 'go', 'tofu'],
  },
  {
    // Sample files with their verdicts, which are not part of the repository.
    name: 'cases',
    stage: 'cases',
    tier: 'default',
    prepare: 'test -d "$QUORATE_CASES_DIR" || { echo "There is no $QUORATE_CASES_DIR."; exit 3; }',
    optional: true,
    commands: ['node tools/check-cases.mjs'],
    env: { QUORATE_CASES_DIR: process.env.QUORATE_CASES_DIR ?? '../shared/cases' },
    covers: [
      'src/domain/templates/',
      'src/domain/clusters/',
      'src/domain/machine-config/',
      'src/domain/versions/',
      'test/cases/',
    ],
    // A case fails if it takes two seconds.
    load: 'alone',
  },
  {
    // Every benchmark at a small size, to show that it still runs.
    name: 'bench',
    stage: 'bench',
    tier: 'nightly',
    commands: ['npm run bench -- --smoke'],
    needs: [...SANDBOX, 'chromium-headless-shell'],
    covers: ['bench/'],
    load: 'alone',
    soak: true,
  },
];

module.exports = { JEST, SPEC_ROOTS, SUITES, jestOn };
