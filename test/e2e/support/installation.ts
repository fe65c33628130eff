/** Runs one embedded installation as real processes, with its own data directory and ports. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { clusterPorts, freeBasePort } from '../../support/free-port';
import type { Probe } from '../../support/poll';
import { NO_DOWNLOADS } from '../../support/real-kubernetes';

const root = resolve(__dirname, '../../..');
const run = promisify(execFile);
export const READY_MS = 240_000;
/** Shorter than the hook's timeout, so that a failed start reports its cause and leaves nothing running. */
const BOOT_MS = READY_MS - 40_000;

/** Test installations have these settings by default. `AS_RELEASED` undoes them. */
export const SAVE_CPU = {
  NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require ${JSON.stringify(join(__dirname, 'save-cpu.cjs'))}`,
  // With this setting, each start of Node parses all root certificates.
  NODE_EXTRA_CA_CERTS: undefined,
};
export const AS_RELEASED = {
  NODE_OPTIONS: process.env['NODE_OPTIONS'],
  NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'],
};

export interface CliResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CloudMachine {
  readonly ref: string;
  readonly machineId: string;
  readonly state: string;
  readonly hostname: string;
  readonly kubernetesEndpoint: string;
  readonly talosEndpoint: string;
  /** The machine's Talos stage. */
  readonly stage: string;
}

/** Polls until `ask` returns something other than undefined or false. A timeout has the last error as its cause. */
export async function until<T>(what: string, ms: number, ask: Probe<T>): Promise<T> {
  const end = Date.now() + ms;
  let last: unknown;
  while (Date.now() < end) {
    try {
      const answer = await ask();
      if (answer !== undefined && answer !== false) {
        return answer;
      }
    } catch (error) {
      last = error;
    }
    await new Promise((wake) => setTimeout(wake, 200));
  }
  throw new Error(`not within ${ms / 1000} s: ${what}`, { cause: last });
}

export class Installation {
  private supervisor: ChildProcess | undefined;
  /** What `npm start` has printed. */
  output = '';

  private constructor(
    readonly dir: string,
    readonly port: number,
    private readonly env: NodeJS.ProcessEnv,
  ) {}

  /** @param env the settings, or a function that derives them from the installation's base port. */
  static async start(
    env: NodeJS.ProcessEnv | ((port: number) => NodeJS.ProcessEnv | Promise<NodeJS.ProcessEnv>) = {},
  ): Promise<Installation> {
    const dir = mkdtempSync(join(tmpdir(), 'quorate-e2e-'));
    // Under root, PostgreSQL runs as another user, which needs access to the directory.
    chmodSync(dir, 0o755);
    const port = await freeBasePort();
    const installation = new Installation(dir, port, typeof env === 'function' ? await env(port) : env);
    try {
      await installation.boot();
    } catch (error) {
      await installation.remove();
      throw error;
    }
    return installation;
  }

  /** @param changes settings that differ from those of the first start. */
  async boot(changes: NodeJS.ProcessEnv = {}): Promise<void> {
    const env = {
      ...process.env,
      ...SAVE_CPU,
      // A pregenerated key is lost when a test kills the server.
      KEY_POOL_SIZE: '1',
      MACHINE_OUTAGE_SECONDS: '5',
      COMPONENT_TRIAL_SECONDS: '1',
      SIMULATOR_KUBERNETES: 'simulated',
      KUBE_GATEWAY_CLUSTER_PORTS: clusterPorts(this.port),
      ...NO_DOWNLOADS,
      ...this.env,
      ...changes,
      QUORATE_DATA_DIR: this.dir,
      QUORATE_PORT: String(this.port),
      NO_COLOR: '1',
    };
    this.output = '';
    const child = spawn(process.execPath, [join(root, 'tools/start.mjs')], {
      env,
      cwd: root,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.supervisor = child;
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => (this.output += chunk.toString()));
    }
    const isOver = (): boolean => child.exitCode !== null || this.output.includes('Quorate is ready');
    await until('Quorate is ready', BOOT_MS, () => (isOver() ? true : undefined)).catch((error: unknown) => {
      throw new Error(`it does not start:\n${this.output}`, { cause: error });
    });
    if (child.exitCode !== null) {
      throw new Error(`npm start ended with ${child.exitCode}:\n${this.output}`);
    }
  }

  get quickstart(): { url: string; tenant: string; token: string; operatorToken: string } {
    return JSON.parse(readFileSync(join(this.dir, 'quickstart.json'), 'utf8')) as ReturnType<
      () => Installation['quickstart']
    >;
  }

  pidOf(name: string): number | undefined {
    return (JSON.parse(readFileSync(join(this.dir, 'pids.json'), 'utf8')) as Record<string, number>)[name];
  }

  /** Kills a process with SIGKILL. The supervisor restarts it. */
  kill(name: string): void {
    const pid = this.pidOf(name);
    if (pid !== undefined) {
      process.kill(pid, 'SIGKILL');
    }
  }

  /** Kills a process as soon as it exists, and waits for its restart. */
  async killAndAwaitRestart(name: string): Promise<void> {
    const before = await until(`${name} runs`, READY_MS, () => this.pidOf(name));
    process.kill(before, 'SIGKILL');
    await until(`${name} was started again`, READY_MS, () => {
      const now = this.pidOf(name);
      return now !== undefined && now !== before ? true : undefined;
    });
  }

  async cli(...args: string[]): Promise<CliResult> {
    const env = {
      ...process.env,
      ...SAVE_CPU,
      QUORATE_DATA_DIR: this.dir,
      NO_COLOR: '1',
      XDG_CONFIG_HOME: join(this.dir, 'config'),
    };
    try {
      const { stdout, stderr } = await run(process.execPath, [join(root, 'bin/quorate.mjs'), ...args], {
        env,
        cwd: root,
        maxBuffer: 1 << 24,
      });
      return { code: 0, stdout, stderr };
    } catch (error) {
      const { code, stdout, stderr } = error as { code: number; stdout: string; stderr: string };
      return { code, stdout, stderr };
    }
  }

  /** Calls the API with the demo tenant's token, and returns the parsed body for any status. */
  async api(
    path: string,
    init: RequestInit = {},
    token = this.quickstart.token,
  ): Promise<{ status: number; body: unknown }> {
    const headers = {
      authorization: `Bearer ${token}`,
      ...(init.body !== undefined && { 'content-type': 'application/json' }),
      ...(init.headers as Record<string, string> | undefined),
    };
    const answer = await fetch(`${this.quickstart.url}/api/v1${path}`, {
      ...init,
      headers,
      signal: AbortSignal.timeout(10_000),
    });
    const text = await answer.text();
    return { status: answer.status, body: text === '' ? {} : JSON.parse(text) };
  }

  /** Lists the simulated machines of one provider site, as the simulator reports them. */
  async cloudMachines(site: string): Promise<readonly CloudMachine[]> {
    const answer = await this.simulator('GET', `/machines?site=${site}`);
    return (answer as { machines: readonly CloudMachine[] }).machines;
  }

  /** The control API of the simulated machines. */
  async simulator(method: string, path: string, body?: object): Promise<unknown> {
    const { url, token } = JSON.parse(readFileSync(join(this.dir, 'simulator.json'), 'utf8')) as {
      url: string;
      token: string;
    };
    const answer = await fetch(url + path, {
      method,
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    if (!answer.ok) {
      throw new Error(`the simulator answered ${answer.status} to ${method} ${path}: ${await answer.text()}`);
    }
    const text = await answer.text();
    return text === '' ? {} : JSON.parse(text);
  }

  get secrets(): {
    readonly secretsKey: string;
    readonly passwords: Readonly<Record<'quorate_app' | 'quorate_system', string>>;
  } {
    return JSON.parse(readFileSync(join(this.dir, 'secrets.json'), 'utf8')) as Installation['secrets'];
  }

  /** A database URL with access to all tenants. */
  get databaseUrl(): string {
    const password = encodeURIComponent(this.secrets.passwords.quorate_system);
    return `postgresql://quorate_system:${password}@127.0.0.1:${this.port + 5}/quorate`;
  }

  /** Rows of the database, across tenants. */
  async sql<Row extends object>(text: string, values: unknown[] = []): Promise<Row[]> {
    const { Client } = await import('pg');
    const client = new Client({ connectionString: this.databaseUrl });
    await client.connect();
    try {
      return (await client.query<Row>(text, values)).rows;
    } finally {
      await client.end();
    }
  }

  /** Stops the installation as Ctrl-C does. */
  async stop(): Promise<number | null> {
    const child = this.supervisor;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) {
      return child?.exitCode ?? null;
    }
    const ended = new Promise<number | null>((done) => child.once('exit', done));
    child.kill('SIGINT');
    return ended;
  }

  async remove(): Promise<void> {
    await this.stop();
    rmSync(this.dir, { recursive: true, force: true });
  }
}
