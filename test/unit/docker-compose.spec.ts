/** docker-compose.yml tells each program what that program reads, and all that it needs to start. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { parse } from 'yaml';
import { readMainOptions } from '../../src/agent/read-main-options';
import { CONFIG_KEYS, loadConfig } from '../../src/platform/config/config';
import { loadOwnerUrl } from '../../src/platform/config/owner-login';
import { loadSeed } from '../../src/platform/config/seed-input';
import { OpenNetworks } from '../../src/platform/network/open-networks';
import { readOptions } from '../../src/simulator/read-options';

type Environment = Readonly<Record<string, string>>;

interface Service {
  readonly image: string;
  readonly pull_policy?: string;
  readonly command?: readonly string[];
  readonly entrypoint?: readonly string[];
  readonly environment?: Environment;
  readonly volumes?: readonly (string | { readonly source: string; readonly target: string })[];
}

const read = (file: string): string => readFileSync(path.resolve(__dirname, '../..', file), 'utf8');
const shown = new Map(
  [...read('.env.example').matchAll(/^([A-Z_]+)=(.*)$/gm)].map(([, key = '', value = '']) => [key, value]),
);
// The link and discovery profiles need these.
shown.set('EMBEDDED_DISCOVERY_URL', 'http://discovery:8093/');
shown.set('LINK_URL', 'https://link.example.com');
shown.set('WORKER_PROVIDER_JOIN_TOKEN', 'qj_workers');
// tools/add-proxmox.sh writes these.
shown.set('PROXMOX_URL', 'https://pve.example.com:8006').set('PROXMOX_TOKEN', 'quorate@pve!agent=secret');
shown.set('PROXMOX_ADDRESSES', '192.0.2.200-192.0.2.249/24').set('PROXMOX_GATEWAY', '192.0.2.254');
shown.set('PROXMOX_WORKERS_JOIN_TOKEN', 'qj_workers');

/** As docker compose fills it in from a copy of .env.example. */
const filledIn = (text: string): string =>
  text
    .replace(/\$\{([A-Z_]+):\+([^}]*)\}/g, (_all, key: string, value: string) =>
      shown.get(key) ? value : '',
    )
    .replace(
      /(?<!\$)\$\{([A-Z_]+)(?::[-?]([^}]*))?\}/g,
      (_all, key: string, otherwise = '') => shown.get(key) || otherwise,
    );

const { services } = parse(read('docker-compose.yml'), { merge: true, maxAliasCount: -1 }) as {
  services: Record<string, Service>;
};
const environmentOf = ({ environment = {} }: Service): Environment =>
  Object.fromEntries(Object.entries(environment).map(([key, value]) => [key, filledIn(value)]));

const PROGRAMS: Readonly<Record<string, (env: Environment) => unknown>> = {
  'dist/main.js': loadConfig,
  'dist/agent/main.js': readMainOptions,
  'dist/simulator/main.js': readOptions,
  'dist/app/seed.js': (env) => [loadSeed(env), loadConfig(env)],
};

/** Starts as the program would, and tells the variables that it looks at. */
function keysReadBy(program: (env: Environment) => unknown, env: Environment): Set<string> {
  // Node itself reads this one.
  const keys = new Set(['NODE_EXTRA_CA_CERTS']);
  const watched = new Proxy(env, {
    get: (target, key) => {
      keys.add(String(key));
      return Reflect.get(target, key) as unknown;
    },
  });
  program(watched);
  return keys;
}

const { migrate, restore, ...others } = Object.fromEntries(
  Object.entries(services).filter(([, { image }]) => /^quorate(-omni)?:/.test(image)),
);

describe('docker-compose.yml', () => {
  it('passes every server setting to the worker', () => {
    const { environment = {} } = services['worker'] ?? {};
    expect(CONFIG_KEYS.filter((key) => !(key in environment))).toEqual([]);
  });

  it("names Quorate's images after this release, and builds one only if it is missing", () => {
    const { version } = JSON.parse(read('package.json')) as { version: string };
    const own = [migrate, restore, ...Object.values(others)];
    expect(new Set(own.map((service) => `${service?.image} ${service?.pull_policy}`))).toEqual(
      new Set([`quorate:${version} never`, `quorate-omni:${version} never`]),
    );
  });

  it('stops the only gateway without a drain', () => {
    const { values } = loadConfig(environmentOf(services['kube-gateway'] as Service));
    expect(values.KUBE_GATEWAY_DRAIN_SECONDS).toBe(0);
  });

  it('allows tenant machines at public addresses and in the simulator, but not in other containers', () => {
    const { values } = loadConfig(environmentOf(services['providers'] as Service));
    const networks = new OpenNetworks(values.TENANT_MACHINE_NETWORKS);
    const addresses = ['203.0.113.7', '172.30.80.250', '172.30.80.2', '127.0.0.1'];
    expect(addresses.filter((address) => networks.holds(address))).toEqual(['203.0.113.7', '172.30.80.250']);
  });

  it.each(Object.entries(others))(
    'gives %s a valid environment without unused settings',
    (_name, service) => {
      const program = PROGRAMS[service.command?.[1] ?? 'dist/main.js'];
      const environment = environmentOf(service);
      const keys = program === undefined ? new Set() : keysReadBy(program, environment);
      expect(Object.keys(environment).filter((key) => !keys.has(key))).toEqual([]);
    },
  );

  it.each([
    ['link', 'LINK'],
    ['discovery', 'DISCOVERY'],
  ] as const)('gives %s the TLS files that .env names', (service, prefix) => {
    const cert = `${prefix}_TLS_CERT_FILE`;
    const key = `${prefix}_TLS_KEY_FILE`;
    shown.set(cert, path.resolve(__dirname, '../../LICENSE')).set(key, __filename);
    const environment = environmentOf(services[service] as Service);
    [cert, key].forEach((name) => shown.delete(name));
    expect(loadConfig(environment).values[`${prefix}_TLS_CERT`]).toBe(read('LICENSE').trim());
    expect(() => loadConfig({ ...environment, [cert]: '/dev/null', [key]: '/dev/null' })).toThrow(
      `${cert}: /dev/null is empty`,
    );
  });

  it.each(['api', 'worker', 'restore', 'bridge', 'bridge-workers'])(
    'mounts EXTRA_CA_FILE where NODE_EXTRA_CA_CERTS of %s points, and names no file without it',
    (name) => {
      const service = services[name] as Service;
      expect(environmentOf(service)['NODE_EXTRA_CA_CERTS']).toBe('');
      shown.set('EXTRA_CA_FILE', './company.crt');
      const target = environmentOf(service)['NODE_EXTRA_CA_CERTS'];
      const sources = service.volumes?.flatMap((volume) =>
        typeof volume !== 'string' && volume.target === target ? [filledIn(volume.source)] : [],
      );
      shown.delete('EXTRA_CA_FILE');
      expect(sources).toEqual(['./company.crt']);
    },
  );

  it("gives the restore job the owner's login and the workers' backup store, and no seed", () => {
    const [own, worker] = [restore, services['worker']].map((service) =>
      environmentOf(service as Service),
    ) as [Environment, Environment];
    expect(loadOwnerUrl(own)).toMatch(/^postgresql:\/\/postgres:/);
    expect(loadConfig({ ...own, ROLES: 'worker' }).values).toEqual(loadConfig(worker).values);
    expect(restore?.entrypoint?.join('\n')).toMatch(/deploy\n.*logins\n.*platform restore "\$\$@"\n\nsh$/);
  });

  it('gives the migrate job a valid environment without unused settings', () => {
    const { command = [], ...service } = migrate ?? { image: '' };
    const environment = environmentOf(service);
    const keys = new Set([...keysReadBy(loadSeed, environment), ...keysReadBy(loadConfig, environment)]);
    const script = `${command.join('\n')}\n${read('src/embedded/database/db-command.ts')}`;
    const unread = Object.keys(environment).filter((key) => !keys.has(key) && !script.includes(key));
    expect([environment['SEED_JSON'] === undefined, unread]).toEqual([false, []]);
  });
});

test.each(['.gitignore', '.dockerignore'])(
  '%s lists .env, which holds SECRETS_KEY and the tokens',
  (file) => {
    expect(read(file).split('\n')).toContain('.env');
  },
);
