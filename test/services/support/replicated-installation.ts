/** One process per replica behind HAProxy. Like a pod, each replica has its own address, here in 127.0.0.0/8. */
import type { Server } from '@grpc/grpc-js';
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { SupervisedProcess, type Environment } from '../../../src/platform/supervised-process';
import { READY_MS, SAVE_CPU, until } from '../../e2e/support/installation';
import type { TestDatabase } from '../../support/database';
import { startPublicDiscovery } from './public-discovery';

export const run = promisify(execFile);
export const CURRENT_RELEASE = path.resolve(__dirname, '../../..');
export const ROLES = ['api', 'providers', 'worker', 'kube-gateway', 'talos-proxy'] as const;
type Role = (typeof ROLES)[number];

const SLOTS = [1, 2, 3, 4];
const addressOf = (role: Role, slot: number): string => `127.0.${ROLES.indexOf(role) + 1}.${slot}`;
const secret = (prefix: string): string => `${prefix}_${randomBytes(24).toString('hex')}`;

export class ReplicatedInstallation {
  readonly dir = mkdtempSync(path.join(tmpdir(), 'quorate-replicas-'));
  readonly url: string;
  readonly seed = {
    operatorToken: secret('qt'),
    demoToken: secret('qt'),
    hiddenProviderJoinToken: secret('qj'),
    demoProviderJoinToken: secret('qj'),
  };
  /** The output of all processes, each line prefixed with the process's name. */
  readonly log: string[] = [];
  private readonly processes = new Map<string, SupervisedProcess>();
  private discovery: Server | undefined;
  private readonly env: Environment;

  /** @param port the first of seven free ports. */
  constructor(
    private readonly database: TestDatabase,
    private readonly port: number,
    settings: Environment = {},
  ) {
    this.url = `http://127.0.0.1:${port}`;
    this.env = {
      DATABASE_URL: database.appUrl,
      DATABASE_SYSTEM_URL: database.systemUrl,
      DATABASE_POOL: '4',
      CONTROL_PLANE_NODES: 'registered',
      SECRETS_KEY: randomBytes(32).toString('base64'),
      COMPONENT_TRIAL_SECONDS: '1',
      BACKUP_DIR: `${this.dir}/backups`,
      BACKUP_DRILLS: 'false',
      ...SAVE_CPU,
      KEY_POOL_SIZE: '1',
      PUBLIC_URL: this.url,
      HTTP_PORT: `${port}`,
      PROVIDER_PORT: `${port + 1}`,
      PROVIDER_NAMES: 'localhost',
      KUBE_GATEWAY_PORT: `${port + 2}`,
      KUBE_GATEWAY_ADDRESS: `127.0.0.1:${port + 2}`,
      KUBE_GATEWAY_CLUSTER_PORTS: `${port - 20_000}-${port - 19_991}`,
      SIMULATOR_PORT: `${port + 3}`,
      SIMULATOR_URL: `http://127.0.0.1:${port + 3}`,
      SIMULATOR_TOKEN: secret('simulator'),
      SIMULATOR_DISCOVERY_PORT: `${port + 4}`,
      DISCOVERY_URL: `http://127.0.0.1:${port + 4}/`,
      QUEUE_URL: `redis://127.0.0.1:${port + 5}`,
      TALOS_PROXY_PORT: `${port + 6}`,
      TALOS_PROXY_ADDRESS: `127.0.0.1:${port + 6}`,
      TENANT_MACHINE_NETWORKS: '127.0.0.0/8',
      ...settings,
    };
  }

  /** Starts what an upgrade leaves running: Redis, the balancer, discovery and the machines. */
  async startServices(): Promise<void> {
    const listen = (role: Role, ...ports: (string | undefined)[]): string => `listen ${role}
  bind ${ports.map((port) => `127.0.0.1:${port}`).join()}
${SLOTS.map((slot) => `  server ${slot} ${addressOf(role, slot)}\n`).join('')}`;
    const config = `global
  stats socket ${this.dir}/haproxy.sock level admin
defaults
  mode tcp
  balance roundrobin
  timeout connect 5s
  timeout check 10s
  timeout client 1h
  timeout server 1h
  option redispatch 1
  option httpchk GET /readyz
  default-server check port ${this.port} inter 1s rise 1 fall 2
${listen('api', this.env['HTTP_PORT'])}  mode http
${listen('providers', this.env['PROVIDER_PORT'])}
${listen('kube-gateway', this.env['KUBE_GATEWAY_PORT'], this.env['KUBE_GATEWAY_CLUSTER_PORTS'])}
${listen('talos-proxy', this.env['TALOS_PROXY_PORT'])}`;
    writeFileSync(`${this.dir}/haproxy.cfg`, config);
    this.start('haproxy', ['haproxy', '-db', '-n', '400', '-f', 'haproxy.cfg']);
    this.start('redis', ['redis-server', '--bind', '127.0.0.1', '--port', `${this.port + 5}`, '--save', '']);
    this.discovery = await startPublicDiscovery(this.port + 4);
    this.start('simulator', [process.execPath, `${CURRENT_RELEASE}/dist/simulator/main.js`], {
      SIMULATOR_KUBERNETES: 'simulated',
      SIMULATOR_ETCD: 'modelled',
      SIMULATOR_STATE_DIR: `${this.dir}/simulator`,
    });
  }

  /** Runs the steps of the migration job in Compose and Helm. */
  async migrate(cwd: string): Promise<void> {
    const owner = { DATABASE_URL: this.database.adminUrl };
    await run(process.execPath, ['tools/db.mjs', 'deploy'], { cwd, env: owner });
    const env = { ...this.env, SEED_JSON: JSON.stringify(this.seed) };
    await run(process.execPath, ['dist/app/seed.js'], { cwd, env });
  }

  /** Runs `quorate-admin`, and returns all of its output, also if it fails. */
  async admin(...args: string[]): Promise<string> {
    const env = { ...this.env, DATABASE_OWNER_URL: this.database.adminUrl };
    const { stdout, stderr } = await run(process.execPath, ['bin/quorate-admin.mjs', ...args], {
      cwd: CURRENT_RELEASE,
      env,
    }).catch((error: unknown) => error as { stdout: string; stderr: string });
    return stdout + stderr;
  }

  /** Calls the simulator's control API. */
  simulator(method: string, route: string, body?: object): Promise<Response> {
    const headers = { authorization: `Bearer ${this.env['SIMULATOR_TOKEN']}` };
    return fetch(`${this.env['SIMULATOR_URL']}${route}`, { method, headers, body: JSON.stringify(body) });
  }

  /** The IDs of the machines that exist in the simulator. */
  async machines(): Promise<string[]> {
    const response = await this.simulator('GET', '/machines');
    const { machines } = (await response.json()) as { machines: { machineId: string }[] };
    return machines.map(({ machineId }) => machineId).sort();
  }

  /** Resolves when the replica is ready and, unless it is a worker, receives traffic. */
  async startReplica(release: string, role: Role, slot: number, env: Environment = {}): Promise<void> {
    const name = `${role}/${slot}`;
    const host = addressOf(role, slot);
    this.start(name, [process.execPath, `${release}/dist/main.js`], {
      ROLES: role,
      LISTEN_HOST: host,
      ...env,
    });
    const isReady = async (): Promise<boolean> =>
      role === 'worker'
        ? (await fetch(`http://${host}:${this.port}/readyz`)).ok
        : this.log.some((line) => line.includes(`Server ${name} is UP`));
    await until(
      `${name} is ready`,
      READY_MS,
      async () => this.crashed()[0] ?? ((await isReady()) || undefined),
    );
    expect(this.crashed()).toEqual([]);
  }

  startAgent(release: string, site: 'platform' | 'demo'): void {
    this.start(`agent/${site}`, [process.execPath, `${release}/dist/agent/main.js`], {
      AGENT_NAME: site,
      AGENT_SITE: site,
      AGENT_ENDPOINT: `localhost:${this.port + 1}`,
      AGENT_CA_URL: `${this.url}/api/v1/provider-ca`,
      AGENT_JOIN_TOKEN: this.seed[site === 'demo' ? 'demoProviderJoinToken' : 'hiddenProviderJoinToken'],
      AGENT_STATE_DIR: `${this.dir}/agent-${site}`,
    });
  }

  /** Takes an API replica out of the balancer, and resolves when its last request has ended. */
  async drainApi(slot: number): Promise<void> {
    await this.askBalancer(`disable server api/${slot}`);
    await until(`api/${slot} has no request`, READY_MS, async () => {
      // The fifth field is the number of current sessions.
      const isIdle = new RegExp(`^api,${slot},\\d*,\\d*,0,.*,MAINT,`, 'm');
      return isIdle.test(await this.askBalancer('show stat')) || undefined;
    });
  }

  /** Sends SIGTERM without draining the balancer first, and SIGKILL after three seconds. */
  async stop(name: string): Promise<void> {
    const child = this.processes.get(name);
    this.processes.delete(name);
    await child?.stop('graceful');
  }

  /** The last output of each process that exited by itself. */
  crashed(): string[] {
    return [...this.processes]
      .filter(([, child]) => !child.running)
      .map(([name]) => [name, ...this.log.filter((line) => line.startsWith(name)).slice(-10)].join('\n'));
  }

  async remove(): Promise<void> {
    await Promise.all([...this.processes.values()].map((child) => child.stop('kill')));
    this.discovery?.forceShutdown();
    rmSync(this.dir, { recursive: true, force: true });
  }

  private askBalancer(command: string): Promise<string> {
    const socket = connect(`${this.dir}/haproxy.sock`);
    socket.write(`${command}\n`);
    return text(socket);
  }

  private start(name: string, command: string[], env: Environment = {}): void {
    const record = (line: string): void => void this.log.push(`${name} ${line}`);
    this.processes.set(name, new SupervisedProcess(command, record, { ...this.env, ...env }, this.dir));
  }
}
