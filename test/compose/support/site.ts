/** Simulated machines in the LAN, which join by SideroLink, and their agents. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { HOST, ROOT, Shell } from './shell';

export const SIMULATOR = { SIMULATOR_URL: 'http://127.0.0.1:8083', SIMULATOR_TOKEN: 'simulator-of-the-test' };

export class Site extends Shell {
  private readonly programs: ChildProcess[] = [];

  constructor(discoveryUrl: string) {
    super('site', 'lan');
    this.launch('simulator', `${ROOT}/dist/simulator/main.js`, {
      SIMULATOR_TOKEN: SIMULATOR.SIMULATOR_TOKEN,
      SIMULATOR_PORT: '8083',
      SIMULATOR_STATE_DIR: `${this.dir}/simulator`,
      SIMULATOR_LINK: 'shared',
      SIMULATOR_DISCOVERY_URL: discoveryUrl,
    });
  }

  /** @param trust how the agent gets the provider CA. */
  startAgent(site: string, joinToken: string, trust: NodeJS.ProcessEnv): void {
    this.launch(site, `${ROOT}/dist/agent/main.js`, {
      ...SIMULATOR,
      ...trust,
      AGENT_NAME: `${site}-1`,
      AGENT_SITE: site,
      AGENT_LINK: 'true',
      AGENT_ENDPOINT: `${HOST}:8081`,
      AGENT_JOIN_TOKEN: joinToken,
      AGENT_STATE_DIR: `${this.dir}/${site}`,
    });
  }

  /** Starts a Node program that ends with the site. */
  launch(name: string, script: string, env: NodeJS.ProcessEnv): void {
    this.programs.push(this.start(name, `node ${script}`, env));
  }

  /** The config on each machine's disk. */
  configs(): string[] {
    const files = readdirSync(`${this.dir}/simulator`, { recursive: true, encoding: 'utf8' });
    return files
      .filter((file) => file.endsWith('/config.yaml'))
      .sort()
      .map((file) => this.read(`simulator/${file}`));
  }

  async stop(): Promise<void> {
    const running = this.programs.filter((program) => program.kill());
    await Promise.all(running.map((program) => once(program, 'exit')));
  }
}
