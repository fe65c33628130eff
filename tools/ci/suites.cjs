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
 * @property {number} seconds how long a job takes on two cores, to start the longest first
 * @property {Record<string, number>} [slow] the spec files that are jobs of their own, with their seconds
 * @property {number} [shards] how many jobs share the other spec files, so that the run does not end with one long job
 * @property {Load} [load]
 * @property {string[]} [heavy] the spec files whose load is `heavy`
 * @property {string} [sampleOf] a suite that has all of its tests, and replaces it when both are selected
 * @property {boolean} [soak] whether `npm run test:soak` runs it
 */

/**
 * What may run beside a job. A `background` job only needs CPU time, and gets what the others leave. A `light` one mostly
 * waits. A `heavy` one has real control planes or many servers, so two of them would starve each other. Nothing runs beside
 * one that is `alone`.
 * @typedef {'background' | 'light' | 'normal' | 'heavy' | 'alone'} Load
 */

const SERVERS = ['redis-server', 'etcd', 'etcdctl', 'openssl', 'ps'];
const CLIENTS = ['kubectl', 'talosctl', 'helm'];
const TUNNELS = ['ip', 'nft', 'wg', 'wireguard-go', 'go'];
const CONTAINERS = ['containerd', 'runc', 'busybox', '/usr/lib/cni/ptp', 'haproxy', 'curl'];
const SANDBOX = [...SERVERS, ...CLIENTS, ...TUNNELS, ...CONTAINERS];

const DEPENDENCIES = ['package-lock.json', '.swcrc', 'jest.config.cjs', 'test/support/jest/'];
const DATABASE = ['prisma/', 'src/embedded/database/', 'test/support/global-'];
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
const LINK = ['src/modules/link/', 'src/gateways/link/', 'src/infrastructure/wireguard/', 'src/app/link'];

/** @type {(first: number, runs: number, flags?: string) => string} */
const simulate = (first, runs, flags = '') =>
  `node test/world/main.cjs --seed ${first} --histories ${runs} ${flags}`.trim();

/** @type {(project: string, ...specs: string[]) => string} */
const jestOn = (project, ...specs) =>
  `npx jest --runInBand --forceExit --selectProjects ${project} --runTestsByPath ${specs.join(' ')}`;

/**
 * A feature's folders have its name in every layer.
 * @type {(...names: string[]) => string[]}
 */
const features = (...names) =>
  names
    .flatMap((name) => FEATURE_LAYERS.map((layer) => `src/${layer}/${name}/`))
    .filter((folder) => existsSync(path.join(__dirname, '../..', folder)));

/** @type {Suite[]} */
const SUITES = [
  {
    name: 'check',
    stage: 'check',
    tier: 'gate',
    commands: ['node tools/check.mjs'],
    needs: ['shellcheck'],
    seconds: 240,
    load: 'background',
  },
  {
    // Pure rules and single parts: no database, no processes.
    name: 'unit',
    stage: 'test',
    tier: 'gate',
    files: ['src/', 'console/src/', 'test/unit/', 'test/conformance/'],
    projects: ['unit'],
    // One command, for this suite and the next.
    commands: ['npm test'],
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
    seconds: 240,
    slow: {
      'test/unit/proxmox-stage.spec.ts': 30,
      'src/agent/check/check-provider.spec.ts': 20,
      'src/platform/lifecycle/watchdog.spec.ts': 15,
      'src/platform/http/unread-responses.spec.ts': 10,
    },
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
      'proto/',
      'templates/',
      'test/fixtures/',
      'docs/reference/openapi.json',
      'docs/how-to/portal.md',
      // Worker threads load the built files.
      'src/infrastructure/templates/',
    ],
    seconds: 240,
    slow: {
      'test/integration/template-files.spec.ts': 80,
      'test/integration/api-hostile-texts.spec.ts': 45,
      'test/integration/cluster-life.spec.ts': 30,
      'test/integration/await-database.spec.ts': 30,
    },
  },
  {
    // Every combination of some inputs. `npm test` has a sample of each sweep.
    name: 'sweeps',
    stage: 'scenarios',
    tier: 'default',
    files: ['test/sweeps/'],
    projects: ['sweeps'],
    covers: [...DEPENDENCIES, ...DATABASE, 'docs/reference/openapi.json', 'src/infrastructure/templates/'],
    seconds: 200,
  },
  {
    // Clusters on simulated machines.
    name: 'scenarios',
    stage: 'scenarios',
    tier: 'default',
    files: ['test/scenarios/'],
    projects: ['scenarios'],
    needs: SERVERS,
    covers: [...DEPENDENCIES, ...DATABASE, 'src/simulator/', 'proto/', 'templates/'],
    seconds: 250,
    shards: 4,
    slow: { 'test/scenarios/backups.spec.ts': 125, 'test/scenarios/talos-behavior.spec.ts': 105 },
    load: 'light',
  },
  {
    // The fault simulation's regression scenarios, its mutants and the seeds 1 to 20.
    name: 'simulation',
    stage: 'scenarios',
    tier: 'default',
    files: ['test/world/'],
    projects: ['scenarios'],
    covers: ['src/domain/', 'src/reconcile/', 'src/database/', 'src/infrastructure/prisma/', 'test/world/'],
    seconds: 250,
    slow: { 'test/world/regressions.spec.ts': 230 },
  },
  {
    name: 'fleet-outage',
    stage: 'scenarios',
    tier: 'push',
    files: ['test/world/fleet-outage'],
    projects: ['scenarios'],
    covers: ['src/domain/planner/remediation/', 'src/domain/remediation/', 'test/world/fleet-outage'],
    seconds: 95,
  },
  {
    name: 'seeds',
    stage: 'scenarios',
    tier: 'push',
    commands: [simulate(21, 40), simulate(61, 40)],
    seconds: 45,
    load: 'background',
  },
  {
    // The other suites do not depend on the queue backend.
    name: 'redis',
    stage: 'scenarios',
    tier: 'default',
    commands: [
      'node tools/ci/with-redis.cjs npx jest test/integration/queue.spec.ts test/integration/cluster-life.spec.ts test/integration/clock-steps.spec.ts test/integration/doctor.spec.ts --selectProjects integration --runInBand --forceExit',
    ],
    needs: ['redis-server'],
    covers: ['src/infrastructure/bullmq/', 'src/infrastructure/redis/'],
    seconds: 110,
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
      simulate(1, 0, '--replacements'),
    ],
    covers: [...RECONCILING, 'test/world/'],
    seconds: 200,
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
    seconds: 600,
    slow: { 'test/contract/kubernetes-adapters.spec.ts': 100, 'test/contract/talos-config.spec.ts': 130 },
    heavy: ['test/contract/kubernetes-adapters'],
    soak: true,
  },
  {
    // Whole installations, as processes.
    name: 'e2e',
    stage: 'e2e',
    tier: 'default',
    files: ['test/e2e/'],
    projects: ['e2e'],
    needs: [...SERVERS, ...CLIENTS, 'grpcurl'],
    covers: [...DEPENDENCIES, 'src/', 'bin/', 'prisma/', 'proto/', 'templates/', 'tools/', 'README.md'],
    seconds: 200,
    slow: {
      'test/e2e/real-quickstart.spec.ts': 240,
      'test/e2e/main-job.spec.ts': 100,
      'test/e2e/start.spec.ts': 20,
      'test/e2e/outlives-the-api.spec.ts': 100,
      'test/e2e/moves-basics.spec.ts': 90,
      'test/e2e/lost-site-basics.spec.ts': 90,
      'test/e2e/pool-changes-basics.spec.ts': 90,
      'test/e2e/cluster-export-basics.spec.ts': 70,
      'test/e2e/incidents-basics.spec.ts': 60,
      'test/e2e/autoscaling-basics.spec.ts': 50,
    },
    heavy: ['test/e2e/real-'],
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
    seconds: 90,
    slow: {
      'test/browser/console/control-planes.spec.ts': 200,
      'test/browser/console/dialogs.spec.ts': 180,
      'test/browser/console/platform.spec.ts': 160,
      'test/browser/console/clusters.spec.ts': 130,
      'test/browser/console/templates.spec.ts': 90,
      'test/browser/console/settings.spec.ts': 80,
      'test/browser/console/navigation.spec.ts': 70,
      'test/browser/console/connection.spec.ts': 60,
    },
    soak: true,
  },
  {
    name: 'browser-basics',
    stage: 'e2e',
    tier: 'default',
    sampleOf: 'browser',
    commands: [
      jestOn('browser', 'test/browser/onboarding.spec.ts', 'test/browser/add-machines.spec.ts'),
      jestOn('browser', 'test/browser/console/templates.spec.ts', 'test/browser/console/navigation.spec.ts'),
    ],
    needs: [...SERVERS, ...CLIENTS, 'chromium-headless-shell'],
    seconds: 160,
  },
  {
    name: 'kills',
    stage: 'kills',
    tier: 'push',
    files: ['test/e2e/survives-kills'],
    projects: ['e2e'],
    needs: [...SERVERS, ...CLIENTS],
    covers: [...RECONCILING, 'src/infrastructure/bullmq/'],
    seconds: 240,
    load: 'heavy',
    soak: true,
  },
  {
    name: 'one-kill',
    stage: 'kills',
    tier: 'default',
    sampleOf: 'kills',
    commands: [
      "npx jest test/e2e/survives-kills --selectProjects e2e --testNamePattern 'is created once despite random server kills'",
    ],
    needs: [...SERVERS, ...CLIENTS],
    seconds: 90,
    load: 'heavy',
  },
  {
    // The rolling upgrade from the last release.
    name: 'upgrade',
    stage: 'upgrade',
    tier: 'default',
    files: ['test/services/rolling-upgrade'],
    projects: ['services'],
    prepare: 'node tools/previous-release.mjs',
    needs: [...SERVERS, ...CLIENTS, 'haproxy'],
    covers: ['prisma/', 'proto/', 'src/database/statements/', 'src/domain/patch/', 'tools/previous-release'],
    seconds: 240,
    load: 'heavy',
    soak: true,
  },
  {
    // The Helm chart and the KubeVirt provider, on a real API server.
    name: 'chart',
    stage: 'long',
    tier: 'push',
    files: ['test/contract/on-kubernetes'],
    projects: ['contract'],
    needs: SANDBOX,
    covers: ['deploy/helm/', 'src/agent/providers/kubevirt/', 'docs/how-to/kubernetes.md'],
    seconds: 240,
    load: 'heavy',
    soak: true,
  },
  {
    // The end-to-end tests that take several minutes each.
    name: 'long',
    stage: 'long',
    tier: 'push',
    files: [
      'autoscaling',
      'cluster-export',
      'data-disks',
      'incidents',
      'keeps-every-key',
      'kept-workers',
      'lost-site',
      'lost-site-survivor',
      'monitoring',
      'outlives-its-machine',
      'package',
      'pool-changes',
      'pool-successors',
      'real-control-plane',
      'real-moves',
      'real-overload',
      'real-recoveries',
      'real-rotation',
      'security-review',
      'stays-patched',
      'template-changes',
      'tour',
    ].map((name) => `test/e2e/${name}.spec.ts`),
    projects: ['e2e'],
    needs: [...SANDBOX, 'promtool', 'grpcurl'],
    covers: [
      ...RECONCILING,
      ...features(
        'autoscaler',
        'autoscaling',
        'backup',
        'backups',
        'checks',
        'clusters',
        'discovery',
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
        'support',
        'talos',
        'talos-access',
        'talos-proxy',
        'templates',
        'upgrades',
        'volumes',
        'workload-identity',
      ),
      'src/agent/sdk/',
      'src/agent/providers/simulated/',
      'src/simulator/',
      'package.json',
      'package-lock.json',
      'docs/how-to/gitops.md',
      'docs/how-to/write-a-provider.md',
      'docs/tour.md',
    ],
    seconds: 400,
    slow: {
      'test/e2e/autoscaling.spec.ts': 300,
      'test/e2e/cluster-export.spec.ts': 240,
      'test/e2e/data-disks.spec.ts': 420,
      'test/e2e/incidents.spec.ts': 300,
      'test/e2e/keeps-every-key.spec.ts': 240,
      'test/e2e/kept-workers.spec.ts': 150,
      'test/e2e/lost-site.spec.ts': 350,
      'test/e2e/monitoring.spec.ts': 240,
      'test/e2e/outlives-its-machine.spec.ts': 240,
      'test/e2e/package.spec.ts': 600,
      'test/e2e/real-control-plane.spec.ts': 300,
      'test/e2e/real-moves.spec.ts': 420,
      'test/e2e/real-overload.spec.ts': 360,
      'test/e2e/real-recoveries.spec.ts': 300,
      'test/e2e/real-rotation.spec.ts': 360,
      'test/e2e/tour.spec.ts': 130,
    },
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
    seconds: 240,
    slow: { 'test/services/database-failover.spec.ts': 500 },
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
      'src/gateways/kube/',
      'src/simulator/link/',
      'src/domain/metrics-server/',
    ],
    seconds: 900,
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
    seconds: 300,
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
      'docs/tutorial.md',
      'docs/tested.md',
      'docs/how-to/restore-the-platform.md',
    ],
    seconds: 540,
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
    needs: [...SANDBOX, 'debootstrap', 'iptables', 'jq', 'pebble', 'certutil', 'chromium-headless-shell'],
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
      'docs/tutorial-proxmox.md',
      'tools/generate-secrets.sh',
      'tools/bundle-cli.mjs',
      'src/modules/client-setup/',
      'README.md',
      ...['deploy', 'https', 'restore-the-platform', 'upgrade-quorate'].map(
        (page) => `docs/how-to/${page}.md`,
      ),
    ],
    seconds: 2100,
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
    ],
    seconds: 60,
    slow: {
      // It starts first, and builds the provider for the others.
      'test/terraform/source.spec.ts': 300,
      'test/terraform/example.spec.ts': 150,
      'test/terraform/interruptions.spec.ts': 140,
      'test/terraform/dependencies.spec.ts': 120,
      'test/terraform/resources.spec.ts': 90,
    },
  },
  {
    name: 'terraform-basics',
    stage: 'terraform',
    tier: 'default',
    sampleOf: 'terraform',
    commands: [jestOn('terraform', 'test/terraform/source.spec.ts', 'test/terraform/resources.spec.ts')],
    needs: [...SERVERS, ...CLIENTS, 'go', 'tofu'],
    seconds: 400,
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
    covers: ['src/domain/templates/', 'src/domain/machine-config/', 'src/domain/version/', 'test/cases/'],
    seconds: 20,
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
    seconds: 600,
    load: 'alone',
    soak: true,
  },
];

module.exports = { SUITES };
