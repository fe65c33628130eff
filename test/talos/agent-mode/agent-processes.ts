/** Runs the user's `--agent` command, once for each provider, and the `--destroy` command. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { AgentProcess } from '../../../src/agent/check/agent-command';
import type { Installation } from '../../e2e/support/installation';
import type { ProvidedMachine } from './direct-access';

/**
 * `platform` and `second` supply control planes, `workers` is the tenant's provider, `offered` has the offered classes,
 * and `by-hand` serves the baseline.
 */
export type Site = 'platform' | 'second' | 'workers' | 'offered' | 'by-hand';

export interface AgentServer {
  readonly endpoint: string;
  readonly caFile: string;
  readonly joinToken: string;
}

export class AgentProcesses {
  /** Where the control plane is. */
  controlPlaneSite: 'platform' | 'second' = 'platform';
  private readonly running = new Map<Site, AgentProcess>();

  constructor(
    private readonly installation: Installation,
    private readonly command: string,
  ) {}

  /** Connects a copy to the provider that hosts the installation's managed control planes. */
  startPlatform(): void {
    const secrets = readFileSync(join(this.installation.dir, 'secrets.json'), 'utf8');
    const { joinTokens } = JSON.parse(secrets) as { joinTokens: { platform: string } };
    this.startForInstallation('platform', joinTokens.platform);
  }

  startForInstallation(site: Site, joinToken: string): void {
    const { dir, port, quickstart } = this.installation;
    const endpoint = `${new URL(quickstart.url).hostname}:${port + 1}`;
    this.start(site, { endpoint, caFile: join(dir, 'provider-ca.pem'), joinToken });
  }

  start(site: Site, { endpoint, caFile, joinToken }: AgentServer): AgentProcess {
    const env = {
      ...this.envOf(site),
      AGENT_ENDPOINT: endpoint,
      AGENT_CA_FILE: caFile,
      AGENT_JOIN_TOKEN: joinToken,
    };
    mkdirSync(this.stateDirOf(site), { recursive: true });
    const agent = new AgentProcess({
      command: 'sh',
      args: ['-c', this.command],
      env,
      logFile: this.logOf(site),
    });
    this.running.set(site, agent);
    return agent;
  }

  has(site: Site): boolean {
    return this.running.has(site);
  }

  /** @throws Error if an agent has exited, because no wait can succeed without it. */
  assertRunning(): void {
    for (const [site, { ended }] of this.running) {
      if (ended !== undefined) {
        throw new Error(`The agent of the site ${site} is not running: ${ended}. See ${this.logOf(site)}.`);
      }
    }
  }

  /** Destroys a control-plane machine without telling Quorate. */
  async destroy(command: string, { ref, uuid, address }: ProvidedMachine, timeoutMs: number): Promise<void> {
    const env = {
      ...this.envOf(this.controlPlaneSite),
      MACHINE_ID: ref,
      MACHINE_UUID: uuid,
      MACHINE_ADDRESS: address,
    };
    await promisify(execFile)('sh', ['-c', command], { env, timeout: timeoutMs }).catch((cause: unknown) => {
      throw new Error(`The --destroy command failed for machine ${ref}.`, { cause });
    });
  }

  async stop(): Promise<void> {
    await Promise.all([...this.running.values()].map((agent) => agent.stop()));
  }

  private envOf(site: Site): NodeJS.ProcessEnv {
    return {
      ...process.env,
      AGENT_NAME: `${site}-1`,
      AGENT_SITE: site,
      AGENT_STATE_DIR: this.stateDirOf(site),
    };
  }

  private stateDirOf(site: Site): string {
    return join(this.installation.dir, 'agents', site);
  }

  private logOf(site: Site): string {
    return join(this.installation.dir, 'logs', `agent-${site}.log`);
  }
}
