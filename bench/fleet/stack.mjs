// An installation for the fleet benchmarks: PostgreSQL, servers, and sites of simulated machines that answer instantly.
//   BENCH_PROFILE_DIR  receives the logs, a CPU profile of each process and the SQL statistics
import { execFile } from 'node:child_process';
import { generateKeyPairSync, randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import pg from 'pg';
import { startPostgres } from '../../dist/embedded/database/postgres.js';
import { freePort } from '../ports.mjs';
import { Processes } from './processes.mjs';
import { cpuMs, memoryMb } from './usage.mjs';
import { call } from './workload.mjs';

const HOST = '127.0.0.1';
const READY_MS = 120_000;
const POSTGRES_FLAGS = ['shared_preload_libraries=pg_stat_statements', 'max_connections=200'];
const STATEMENTS = `pg_stat_statements WHERE userid <> 'postgres'::regrole`;
const SERVERS = {
  // The default is every role.
  embedded: { server: undefined },
  api: { server: 'api,providers' },
  production: {
    api: 'api',
    providers: 'providers',
    gateways: 'kube-gateway,talos-proxy',
    affiliates: 'discovery',
    'worker-1': 'worker',
    'worker-2': 'worker',
  },
};
const secret = (prefix = '') => `${prefix}${randomBytes(24).toString('base64url')}`;

async function freePorts(names) {
  const ports = {};
  for (const name of names) ports[name] = await freePort();
  return ports;
}

let warmKey;
function serviceAccountKey() {
  warmKey ??= generateKeyPairSync('rsa', { modulusLength: 4096 }).privateKey.export({
    type: 'pkcs1',
    format: 'pem',
  });
  return warmKey;
}

/**
 * Each of the `sites` is a provider with an agent and a simulator process. One process has only one thread, which cannot
 * serve a thousand machines on a busy host.
 * @typedef {{ root?: string, wiring?: 'embedded' | 'api' | 'production', coldKeys?: boolean, settings?: object, sites?: number }} StackOptions
 */

class Stack {
  operatorToken = secret('qt_');
  #joinToken = secret('qj_');
  #simulatorToken = secret();
  #password = secret();

  /** @param {StackOptions} options */
  constructor({
    root = path.resolve(import.meta.dirname, '../..'),
    wiring = 'embedded',
    coldKeys = false,
    settings,
    sites = 1,
  }) {
    Object.assign(this, { root, wiring, coldKeys, settings });
    /** The providers' aliases. */
    this.sites = Array.from({ length: sites }, (_, index) => (index === 0 ? 'default' : `site-${index}`));
    this.dir = mkdtempSync(path.join(tmpdir(), 'quorate-bench-'));
    // PostgreSQL may run as another user.
    chmodSync(this.dir, 0o711);
    const { BENCH_PROFILE_DIR } = process.env;
    this.profiles = BENCH_PROFILE_DIR && path.resolve(BENCH_PROFILE_DIR, path.basename(this.dir));
    this.logs = this.profiles || this.dir;
    mkdirSync(this.logs, { recursive: true });
    this.processes = new Processes({ cwd: root, logs: this.logs });
  }

  async start() {
    const servers = Object.keys(SERVERS[this.wiring]);
    this.ports = await freePorts([...servers, 'grpc', 'kube', 'talos', 'discovery', 'redis', ...this.sites]);
    this.url = `http://${HOST}:${this.ports[servers[0]]}`;
    this.sites.forEach((site) => this.#startSimulator(site));
    await this.#startDatabase();
    await this.#startServers();
    for (const name of servers) await this.#untilReady(name);
    for (const site of this.sites) {
      await this.#startAgent(site, site === 'default' ? this.#joinToken : await this.#addProvider(site));
    }
  }

  #node(name, group, args, env) {
    const profile = this.profiles ? ['--cpu-prof', `--cpu-prof-dir=${path.join(this.profiles, name)}`] : [];
    this.processes.start({
      name,
      group,
      command: [process.execPath, ...profile, ...args],
      env: { LOG_LEVEL: 'warn', ...env },
    });
  }

  #run(args, env) {
    return promisify(execFile)(process.execPath, args, { cwd: this.root, env: { ...process.env, ...env } });
  }

  #simulatorUrl(site) {
    return `http://${HOST}:${this.ports[site]}`;
  }

  #startSimulator(site) {
    this.#node(`simulator-${site}`, 'simulator', ['dist/simulator/main.js'], {
      SIMULATOR_HOST: HOST,
      SIMULATOR_PORT: this.ports[site],
      SIMULATOR_DISCOVERY_PORT: this.ports.discovery,
      SIMULATOR_TOKEN: this.#simulatorToken,
      SIMULATOR_STATE_DIR: path.join(this.dir, `simulator-${site}`),
      SIMULATOR_LATENCY_MS: 0,
      SIMULATOR_KUBERNETES: 'simulated',
      SIMULATOR_ETCD: 'modelled',
    });
  }

  async #startDatabase() {
    const flags = POSTGRES_FLAGS.flatMap((flag) => ['-c', flag]);
    this.postgres = await startPostgres({ dir: path.join(this.dir, 'pg'), flags });
    const env = {
      DATABASE_URL: this.postgres.url(),
      QUORATE_APP_PASSWORD: this.#password,
      QUORATE_SYSTEM_PASSWORD: this.#password,
    };
    await this.#run(['tools/db.mjs', 'deploy'], env);
    await this.#run(['tools/db.mjs', 'logins'], env);
    this.admin = new pg.Pool({ connectionString: this.postgres.url(), max: 1, idleTimeoutMillis: 0 });
    await this.admin.query('CREATE EXTENSION pg_stat_statements');
  }

  #settings() {
    const { ports } = this;
    const login = (username) =>
      Object.assign(new URL(this.postgres.url()), { username, password: this.#password }).href;
    return {
      PUBLIC_URL: this.url,
      PROVIDER_PORT: ports.grpc,
      KUBE_GATEWAY_PORT: ports.kube,
      KUBE_GATEWAY_ADDRESS: `${HOST}:${ports.kube}`,
      KUBE_GATEWAY_CLUSTER_PORTS: '3100-5099',
      TALOS_PROXY_PORT: ports.talos,
      DISCOVERY_URL: `http://${HOST}:${ports.discovery}/`,
      EMBEDDED_DISCOVERY_URL: `http://${HOST}:${ports.discovery}/`,
      DISCOVERY_PORT: ports.discovery,
      IMAGE_FACTORY_URL: `${this.#simulatorUrl('default')}/image-factory/`,
      DATABASE_URL: login('quorate_app'),
      DATABASE_SYSTEM_URL: login('quorate_system'),
      CONTROL_PLANE_NODES: 'registered',
      SECRETS_KEY: randomBytes(32).toString('base64'),
      COMPONENT_TRIAL_SECONDS: 1,
      BACKUP_DIR: path.join(this.dir, 'backups'),
      // Snapshots of modeled etcd cannot be restored into a real one.
      BACKUP_DRILLS: false,
      REQUESTS_PER_SECOND: 0,
      ...(this.wiring === 'production' && { QUEUE_URL: `redis://${HOST}:${ports.redis}` }),
      ...(!this.coldKeys && { BENCH_SERVICE_ACCOUNT_KEY: serviceAccountKey() }),
      ...this.settings,
    };
  }

  async #startServers() {
    const env = this.#settings();
    this.env = env;
    if (env.QUEUE_URL !== undefined) {
      const command = [
        'redis-server',
        '--port',
        `${this.ports.redis}`,
        '--bind',
        HOST,
        '--save',
        '',
        '--dir',
        this.dir,
      ];
      this.processes.start({ name: 'redis', group: 'redis', command });
    }
    const seed = {
      operatorToken: this.operatorToken,
      hiddenProviderJoinToken: this.#joinToken,
      demoToken: secret('qt_'),
      demoProviderJoinToken: secret('qj_'),
    };
    await this.#run(['dist/app/seed.js'], { ...env, SEED_JSON: JSON.stringify(seed) });
    const preload = this.coldKeys ? [] : ['--require', path.join(import.meta.dirname, 'warm-keys.cjs')];
    for (const [name, roles] of Object.entries(SERVERS[this.wiring])) {
      this.#node(name, 'quorate', [...preload, 'dist/main.js'], {
        ...env,
        ROLES: roles,
        HTTP_PORT: this.ports[name],
      });
    }
  }

  /** Starts another server, with only the API, on a database of this PostgreSQL. @returns {Promise<string>} its URL */
  async startApi(database) {
    const name = `api-${database}`;
    const inDatabase = (url) => Object.assign(new URL(url), { pathname: `/${database}` }).href;
    this.ports[name] = await freePort();
    const url = `http://${HOST}:${this.ports[name]}`;
    this.#node(name, 'quorate', ['dist/main.js'], {
      ...this.env,
      ROLES: 'api',
      HTTP_PORT: this.ports[name],
      PUBLIC_URL: url,
      DATABASE_URL: inDatabase(this.env.DATABASE_URL),
      DATABASE_SYSTEM_URL: inDatabase(this.env.DATABASE_SYSTEM_URL),
    });
    await this.#untilReady(name);
    return url;
  }

  async #untilReady(name) {
    for (const end = Date.now() + READY_MS; Date.now() < end; await sleep(100)) {
      this.processes.assertRunning();
      const answer = await fetch(`http://${HOST}:${this.ports[name]}/readyz`).catch(() => undefined);
      if (answer?.ok) return;
    }
    throw new Error(`${name} is not ready after ${READY_MS / 1000} s`);
  }

  /** @returns {Promise<string>} the new provider's join token */
  async #addProvider(name) {
    // Simulated machines pull from their own site's factory, but Quorate registers the schematic only with the first.
    await fetch(`${this.#simulatorUrl(name)}/image-factory/schematics`, {
      method: 'POST',
      body: 'customization: {}',
    });
    await call(this, this.operatorToken, 'POST', '/platform/providers', { name, alias: name });
    return this.#issueJoinToken(name);
  }

  async #issueJoinToken(name) {
    return (await call(this, this.operatorToken, 'POST', `/platform/providers/${name}/join-tokens`, {}))
      .token;
  }

  /** Adds a platform provider without an alias, which may offer workers. Its machines run in the first simulator. */
  async addWorkerProvider(name) {
    await call(this, this.operatorToken, 'POST', '/platform/providers', { name });
    await this.#startAgent(name, await this.#issueJoinToken(name), 'default');
  }

  async #startAgent(name, joinToken, site = name) {
    const caFile = path.join(this.dir, 'provider-ca.pem');
    writeFileSync(caFile, await (await fetch(`${this.url}/api/v1/provider-ca`)).text());
    this.#node(`agent-${name}`, 'simulator', ['dist/agent/main.js'], {
      AGENT_NAME: 'bench',
      AGENT_SITE: 'bench',
      AGENT_ENDPOINT: `localhost:${this.ports.grpc}`,
      AGENT_CA_FILE: caFile,
      AGENT_JOIN_TOKEN: joinToken,
      AGENT_STATE_DIR: path.join(this.dir, `agent-${name}`),
      AGENT_MAX_IN_FLIGHT: 32,
      SIMULATOR_URL: this.#simulatorUrl(site),
      SIMULATOR_TOKEN: this.#simulatorToken,
    });
  }

  /** Queries as the superuser, whose statements are not counted. @returns {Promise<object[]>} */
  async query(text, values) {
    return (await this.admin.query(text, values)).rows;
  }

  #callSimulator(site, method, route) {
    const headers = { authorization: `Bearer ${this.#simulatorToken}` };
    return fetch(`${this.#simulatorUrl(site)}${route}`, { method, headers });
  }

  /** @returns {Promise<object[]>} the machines that exist in the simulators, each with its `site` */
  async machines() {
    const found = [];
    for (const site of this.sites) {
      const { machines } = await (await this.#callSimulator(site, 'GET', '/machines')).json();
      found.push(...machines.map((machine) => ({ ...machine, site })));
    }
    return found;
  }

  /** Destroys a machine behind its provider's back. @param {string} id */
  async loseMachine(id) {
    const { site, ref } = (await this.machines()).find(({ machineId }) => machineId === id);
    const answer = await this.#callSimulator(site, 'DELETE', `/machines/${ref}`);
    if (!answer.ok) throw new Error(`cannot destroy ${ref}: ${answer.status}`);
  }

  /** Counters since the start. All but `statements` are in milliseconds. @returns {Promise<Record<string, number>>} */
  async counters() {
    const [{ statements }] = await this.query(`SELECT sum(calls)::int AS statements FROM ${STATEMENTS}`);
    const groups = ['quorate', 'redis', 'simulator'].map((group) => [group, this.processes.cpuMs(group)]);
    return {
      elapsed: performance.now(),
      statements,
      postgres: cpuMs(this.postgres.pid),
      ...Object.fromEntries(groups),
    };
  }

  /** @returns {{ quorate: number, postgres: number }} megabytes */
  memory() {
    return { quorate: this.processes.memoryMb('quorate'), postgres: memoryMb(this.postgres.pid) };
  }

  async stop() {
    await this.processes.stop();
    if (this.profiles && this.admin) {
      const rows = await this.query(
        `SELECT calls::int, total_exec_time AS ms, query FROM ${STATEMENTS} ORDER BY 1 DESC`,
      );
      writeFileSync(path.join(this.profiles, 'statements.json'), JSON.stringify(rows, null, 2));
    }
    // The pool ends before its connection has closed, so it can still hear of the shutdown.
    await this.admin?.on('error', () => undefined).end();
    await this.postgres?.stop();
  }
}

/**
 * @template T
 * @param {StackOptions} options
 * @param {(stack: Stack) => Promise<T>} work
 * @returns {Promise<T>}
 */
export async function withStack(options, work) {
  const stack = new Stack(options);
  const result = await stack
    .start()
    .then(() => work(stack))
    .catch((cause) => {
      throw new Error(`${cause.message}; logs are in ${stack.logs}`, { cause });
    })
    .finally(() => stack.stop());
  rmSync(stack.dir, { recursive: true, force: true });
  return result;
}
