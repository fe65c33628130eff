/** Runs PostgreSQL, one server with all roles, the simulator and an agent per provider as child processes. */
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { agentEnv, seedEnv, serverEnv, simulatorEnv, type Installation } from '../child-env';
import { lockDataDirectory, stopOrphans, writePrivateJson } from '../data-directory';
import { isDrill } from '../database/database-kind';
import { ensureDatabase, migrate, setLogins } from '../database/migrate';
import type { Postgres } from '../database/postgres';
import { errorMessage, log, StartError } from '../messages';
import { findNetwork, LOOPBACK } from '../network';
import { distFile } from '../paths';
import { checkPorts, type Ports } from '../ports';
import { loadSecrets, type Secrets } from '../secrets';
import { announce, announceDrill } from './announce';
import { Child } from './child';
import { findBinaries } from './find-binaries';
import { supervisePostgres } from './supervise-postgres';
import { cpuTimeOf } from '../processes';
import { StartProgress } from './start-progress';

/** How long the server may go without progress. A server that exits is reported at once. */
const STALLED_MS = 10 * 60_000;
const PROGRESS_MS = 30_000;

export class Supervisor {
  private readonly logs: string;
  /** Children in start order; they are stopped in reverse. */
  private readonly children: Child[] = [];
  private readonly cancel = new AbortController();
  private postgres: Postgres | undefined;
  private starting: Promise<void> | undefined;
  private stopping: Promise<void> | undefined;
  private holdsLock = false;

  constructor(
    private readonly dir: string,
    private readonly ports: Ports,
  ) {
    this.logs = path.join(dir, 'logs');
  }

  get isStopping(): boolean {
    return this.stopping !== undefined;
  }

  start(): Promise<void> {
    this.starting = this.startAll();
    return this.starting;
  }

  private async startAll(): Promise<void> {
    lockDataDirectory(this.dir);
    this.holdsLock = true;
    await stopOrphans(this.dir);
    const secrets = loadSecrets(this.dir);
    const network = await findNetwork();
    const url = `http://${network.host}:${this.ports.http}`;
    await checkPorts(this.ports, network.host);
    const settings = { ports: this.ports, dir: this.dir, secrets, network };
    const binaries =
      network.machineNetwork === undefined
        ? await findBinaries(simulatorEnv(settings), this.cancel.signal)
        : undefined;
    this.throwIfStopping();
    log('starting the database ...');
    const { url: databaseUrl, migrated } = await this.startDatabase(secrets);
    const installation = { ...settings, databaseUrl };
    log('starting the server ...');
    // A new database must be seeded before the server starts. Otherwise both can run at once.
    if (migrated) {
      await this.seed(installation);
    }
    // A recovery drill gets no machines and no agents, which could manage the original's VMs.
    const hasDrill = await isDrill(databaseUrl);
    if (network.machineNetwork === undefined && !hasDrill) {
      this.startSimulator(installation, binaries?.etcd);
    }
    const server = this.startChild('server', 'main.js', serverEnv(installation));
    await Promise.all([migrated || this.seed(installation), this.waitUntilReady(server, url)]);
    if (hasDrill) {
      announceDrill(installation);
      return;
    }
    await this.startAgents(installation, url);
    await announce(installation, binaries);
  }

  private async startAgents(installation: Installation, url: string): Promise<void> {
    const { network, secrets } = installation;
    const caFile = await this.fetchProviderCa(url);
    for (const provider of network.externalAgents ? [] : Object.keys(secrets.joinTokens)) {
      this.startChild(`agent-${provider}`, 'agent/main.js', agentEnv(installation, provider, caFile));
    }
  }

  private startSimulator(installation: Installation, etcd: string | undefined): void {
    const url = `http://${LOOPBACK.host}:${this.ports.simulator}`;
    writePrivateJson(path.join(this.dir, 'simulator.json'), {
      url,
      token: installation.secrets.simulatorToken,
    });
    this.startChild('simulator', 'simulator/main.js', simulatorEnv(installation, etcd));
  }

  private async startDatabase(secrets: Secrets): Promise<{ url: string; migrated: boolean }> {
    const dir = path.join(this.dir, 'pg');
    const id = secrets.installation;
    this.postgres = await supervisePostgres({ dir, id, port: this.ports.postgres }, () => this.recordPids());
    if (this.postgres.attached) {
      log('reusing PostgreSQL from a previous run');
    }
    await ensureDatabase(this.postgres.url(), 'quorate');
    const url = this.postgres.url('quorate');
    const applied = await migrate(url);
    if (applied.length > 0) {
      log(`database ready, ${applied.length} migrations applied`);
    }
    await setLogins(url, secrets.passwords);
    return { url, migrated: applied.length > 0 };
  }

  private throwIfStopping(): void {
    if (this.isStopping) {
      throw new StartError('stopped before it was ready');
    }
  }

  private async seed(installation: Installation): Promise<void> {
    this.throwIfStopping();
    const env = seedEnv(installation);
    const file = path.join(this.logs, 'seed.log');
    const fd = fs.openSync(file, 'w', 0o600);
    const child = spawn(process.execPath, ['--enable-source-maps', distFile('app/seed.js')], {
      env,
      stdio: ['ignore', fd, fd],
    });
    fs.closeSync(fd);
    const code = await new Promise((resolve) => child.once('exit', resolve));
    if (code === 0) {
      // Such as a revoked join token, without which an agent cannot register.
      const warnings = fs.readFileSync(file, 'utf8').match(/(?<=^seed: ).+/gm) ?? [];
      warnings.forEach((warning) => log(warning));
      return;
    }
    this.throwIfStopping();
    const last = fs.readFileSync(file, 'utf8').trim().split('\n').at(-1) ?? '';
    throw new StartError(`could not seed the installation: ${last}`);
  }

  private startChild(name: string, file: string, env: NodeJS.ProcessEnv): Child {
    this.throwIfStopping();
    const child = new Child({
      name,
      script: distFile(file),
      env,
      logs: this.logs,
      onChange: () => this.recordPids(),
    });
    this.children.push(child);
    child.start();
    return child;
  }

  private recordPids(): void {
    const running = this.children
      .filter((child) => child.pid !== undefined)
      .map((child) => [child.name, child.pid] as const);
    const pids = { supervisor: process.pid, postgres: this.postgres?.pid, ...Object.fromEntries(running) };
    try {
      writePrivateJson(path.join(this.dir, 'pids.json'), pids);
    } catch (error) {
      log(`cannot record process IDs: ${errorMessage(error)}`);
    }
  }

  private async waitUntilReady(server: Child, url: string): Promise<void> {
    const progress = new StartProgress(Date.now());
    let reportAt = Date.now() + PROGRESS_MS;
    while (progress.stalledMs(Date.now()) < STALLED_MS) {
      this.throwIfStopping();
      if (server.pid === undefined) {
        throw new StartError(`the server failed to start:\n${server.tail()}\nlog: ${server.logFile}`);
      }
      const response = await fetch(`${url}/readyz`).catch(() => undefined);
      if (response?.ok) {
        return;
      }
      if (Date.now() >= reportAt) {
        reportAt += PROGRESS_MS;
        progress.note({ cpuTime: cpuTimeOf(server.pid), answers: response !== undefined }, Date.now());
        log(`still waiting for the server; log: ${server.logFile}`);
      }
      await sleep(100);
    }
    throw new StartError(
      `the server is not ready, and has made no progress for ${STALLED_MS / 1000} s; log: ${server.logFile}`,
    );
  }

  private async fetchProviderCa(url: string): Promise<string> {
    const response = await fetch(`${url}/api/v1/provider-ca`);
    if (!response.ok) {
      throw new StartError(`cannot fetch the provider CA from the server (HTTP ${response.status})`);
    }
    const file = path.join(this.dir, 'provider-ca.pem');
    fs.writeFileSync(file, await response.text());
    return file;
  }

  stop(): Promise<void> {
    this.stopping ??= this.stopAll();
    return this.stopping;
  }

  private async stopAll(): Promise<void> {
    this.cancel.abort();
    await this.starting?.catch(() => undefined);
    if (!this.holdsLock) {
      return;
    }
    for (const child of [...this.children].reverse()) {
      await child.stop();
    }
    await this.postgres?.stop();
    fs.rmSync(path.join(this.dir, 'pids.json'), { force: true });
  }
}
