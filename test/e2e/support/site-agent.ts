/** A further provider of the platform, whose agent has its own site in the simulator. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { AgentProcess } from '../../../src/agent/check/agent-command';
import type { Installation } from './installation';

export class SiteAgent {
  private process: AgentProcess | undefined;

  private constructor(
    private readonly installation: Installation,
    private readonly name: string,
    private readonly joinToken: string,
  ) {}

  static async add(installation: Installation, name: string): Promise<SiteAgent> {
    await installation.cli('provider', 'create', name, '--tenant', 'platform');
    const { stdout } = await installation.cli('provider', 'token', name, '--tenant', 'platform');
    const agent = new SiteAgent(installation, name, stdout.trim());
    agent.start();
    return agent;
  }

  start(): void {
    const { name, installation } = this;
    const { dir, port } = installation;
    const simulator = JSON.parse(readFileSync(join(dir, 'simulator.json'), 'utf8')) as {
      url: string;
      token: string;
    };
    this.process = new AgentProcess({
      command: process.execPath,
      args: [resolve(__dirname, '../../../bin/quorate-agent.mjs')],
      env: {
        AGENT_NAME: name,
        AGENT_SITE: name,
        AGENT_ENDPOINT: `127.0.0.1:${port + 1}`,
        AGENT_CA_FILE: join(dir, 'provider-ca.pem'),
        AGENT_JOIN_TOKEN: this.joinToken,
        AGENT_STATE_DIR: join(dir, 'agents', name),
        SIMULATOR_URL: simulator.url,
        SIMULATOR_TOKEN: simulator.token,
      },
      logFile: join(dir, 'logs', `agent-${name}.log`),
    });
  }

  async stop(): Promise<void> {
    await this.process?.stop();
  }
}
