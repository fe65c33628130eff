// Installs the programs that suites need, from Debian and conda-forge. The simulator installs its Kubernetes servers itself.
const { spawnSync } = require('node:child_process');
const { existsSync, mkdirSync, rmSync, writeFileSync } = require('node:fs');
const { homedir } = require('node:os');
const path = require('node:path');

/**
 * Debian's package of each program, which is installed only if the program is missing.
 * @type {Record<string, string>}
 */
const DEBIAN = {
  'redis-server': 'redis-server',
  etcd: 'etcd-server',
  etcdctl: 'etcd-client',
  openssl: 'openssl',
  ps: 'procps',
  'chromium-headless-shell': 'chromium-headless-shell',
  promtool: 'prometheus',
  ip: 'iproute2',
  nft: 'nftables',
  wg: 'wireguard-tools',
  'wireguard-go': 'wireguard-go',
  containerd: 'containerd',
  runc: 'runc',
  busybox: 'busybox-static',
  '/usr/lib/cni/ptp': 'containernetworking-plugins',
  haproxy: 'haproxy',
  curl: 'curl',
  pgbouncer: 'pgbouncer',
  tinyproxy: 'tinyproxy-bin',
  dnsmasq: 'dnsmasq-base',
  git: 'git',
  buildah: 'buildah',
  conntrack: 'conntrack',
  debootstrap: 'debootstrap',
  iptables: 'iptables',
  jq: 'jq',
  pebble: 'pebble',
  certutil: 'libnss3-tools',
  shellcheck: 'shellcheck',
  python3: 'python3',
  perl: 'perl',
};

/**
 * conda-forge's packages for each program. Only the suites that name it get it on their PATH. A program without a pinned
 * version is installed only if it is missing.
 * @type {Record<string, string[]>}
 */
const CONDA = {
  kubectl: ['kubernetes-client=1.34.3'],
  talosctl: ['talosctl=1.12.6'],
  helm: ['kubernetes-helm'],
  go: ['go-nocgo'],
  'docker-compose': ['docker-compose'],
  grpcurl: ['grpcurl=1.9.3'],
  kubelet: ['kubernetes-server=1.34.3', 'kubernetes-node=1.34.3', 'coredns=1.8.4'],
  tofu: ['opentofu=1.11', 'terraform-provider-kubernetes=3.1'],
  weed: ['seaweedfs=4.18'],
};

const CACHE = path.join(process.env.XDG_CACHE_HOME || path.join(homedir(), '.cache'), 'quorate', 'programs');

/** @type {(program: string) => boolean} */
const isOnPath = (program) =>
  (process.env.PATH ?? '').split(path.delimiter).some((folder) => existsSync(path.resolve(folder, program)));

/** @type {(packages: string[]) => string} */
const prefixOf = (packages) => path.join(CACHE, packages.join('+').replaceAll('=', '-'));

/**
 * @param {string[]} programs
 * @returns {string[][]} the packages of each conda environment
 */
function environmentsOf(programs) {
  return programs.flatMap((program) => {
    const packages = CONDA[program];
    if (packages === undefined) {
      return [];
    }
    const isPinned = packages.some((name) => name.includes('='));
    return isPinned || !isOnPath(program) ? [packages] : [];
  });
}

/** @param {string[]} words a command and its arguments */
function run([command = '', ...args]) {
  const { status, stdout, stderr, error } = spawnSync(command, args, {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  if (status !== 0) {
    throw new Error(`${command} ${args.join(' ')} failed:\n${error ?? stdout + stderr}`);
  }
}

/** @param {string[]} packages */
function installFromDebian(packages) {
  console.log(`installing ${packages.join(' ')}`);
  const sudo = process.getuid?.() === 0 ? [] : ['sudo'];
  // Runlevel 1 keeps Debian from starting the services of these packages.
  const apt = [...sudo, 'env', 'DEBIAN_FRONTEND=noninteractive', 'RUNLEVEL=1', 'apt-get', '-qq'];
  run([...apt, 'update']);
  run([...apt, 'install', '-y', '--no-install-recommends', ...packages]);
}

/** @param {string[]} packages */
function installFromConda(packages) {
  const prefix = prefixOf(packages);
  const complete = path.join(prefix, '.complete');
  if (existsSync(complete)) {
    return;
  }
  const conda = ['micromamba', 'conda'].find(isOnPath);
  if (conda === undefined) {
    throw new Error(`Install micromamba or conda: CI needs ${packages.join(' ')} from conda-forge.`);
  }
  console.log(`installing ${packages.join(' ')}`);
  rmSync(prefix, { recursive: true, force: true });
  mkdirSync(CACHE, { recursive: true });
  run([conda, 'create', '-q', '-y', '-p', prefix, '--override-channels', '-c', 'conda-forge', ...packages]);
  writeFileSync(complete, '');
}

/** @param {string[]} programs */
function installPrograms(programs) {
  const unique = [...new Set(programs)];
  const unknown = unique.filter((program) => !(program in DEBIAN || program in CONDA));
  if (unknown.length > 0) {
    throw new Error(`Add the packages of ${unknown.join(', ')} to tools/ci/programs.cjs.`);
  }
  const missing = unique.flatMap((program) => (isOnPath(program) ? [] : (DEBIAN[program] ?? [])));
  if (missing.length > 0) {
    installFromDebian(missing);
  }
  environmentsOf(unique).forEach(installFromConda);
}

/**
 * @param {string[]} programs
 * @returns {string} PATH, with those of the programs that were installed from conda-forge first
 */
function pathWith(programs) {
  const folders = environmentsOf(programs).map((packages) => path.join(prefixOf(packages), 'bin'));
  return [...folders, process.env.PATH].join(path.delimiter);
}

module.exports = { installPrograms, isOnPath, pathWith };
