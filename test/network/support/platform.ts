/** An embedded installation, with the link role, the gateway and a provider agent as separate processes. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { ROLES } from '../../../src/platform/config/config';
import { Installation, until } from '../../e2e/support/installation';
import { CLOUD_URL, SIMULATOR_TOKEN } from './cloud';
import { daemon, QUORATE } from './hosts';

export const LINK_PORT = 8090;
/** The source address of a load balancer in front of the gateway. */
export const BALANCER = '203.0.113.254';
const HTTP_PORTS = { link: 8089, 'kube-gateway': 8088 } as const;

export type SeparateRole = keyof typeof HTTP_PORTS;

export class Platform {
  private readonly roles = new Map<SeparateRole, ChildProcess>();

  private constructor(readonly installation: Installation) {}

  static async start(): Promise<Platform> {
    const installation = await Installation.start({
      ROLES: ROLES.filter((role) => !(role in HTTP_PORTS)).join(),
      AGENT_PROVIDER: 'external',
      LISTEN_HOST: QUORATE,
      LINK_URL: `grpc://${QUORATE}:${LINK_PORT}`,
      TENANT_MACHINE_NETWORKS: '203.0.113.0/24',
      KUBE_GATEWAY_TRUSTED_PROXIES: `${BALANCER}/32`,
      CLUSTER_DOMAIN: 'clusters.test',
      INSTALLATION_PROFILE: 'production',
      IMAGE_FACTORY_URL: `${CLOUD_URL}/image-factory/`,
      DISCOVERY_PORT: '8099',
      DISCOVERY_URL: `http://${QUORATE}:8099/`,
      EMBEDDED_DISCOVERY_URL: `http://${QUORATE}:8099/`,
      BACKUP_DRILLS: 'false',
      PATCH_UPGRADE_SOAK_SECONDS: '0',
    });
    const platform = new Platform(installation);
    await platform.startRole('kube-gateway');
    return platform;
  }

  serverSettings(): NodeJS.ProcessEnv {
    const entries = readFileSync(`/proc/${String(this.installation.pidOf('server'))}/environ`, 'utf8').split(
      '\0',
    );
    const settings = Object.fromEntries(
      entries.map((entry) => entry.split(/=(.*)/s, 2)),
    ) as NodeJS.ProcessEnv;
    return { ...settings, NODE_CHANNEL_FD: undefined };
  }

  async startRole(role: SeparateRole): Promise<void> {
    const env = { ...this.serverSettings(), ROLES: role, HTTP_PORT: String(HTTP_PORTS[role]) };
    const log = `${this.installation.dir}/logs/${role}.log`;
    this.roles.set(role, daemon([process.execPath, 'dist/main.js'], log, env));
    await until(
      `the ${role} role is ready`,
      120_000,
      async () => (await fetch(`http://${QUORATE}:${HTTP_PORTS[role]}/readyz`)).ok || undefined,
    ).catch((cause: unknown) => {
      throw new Error(`The ${role} role did not start:\n${readFileSync(log, 'utf8').slice(-1000)}`, {
        cause,
      });
    });
  }

  async killRole(role: SeparateRole): Promise<void> {
    const child = this.roles.get(role) as ChildProcess;
    if (child.kill('SIGKILL')) {
      await once(child, 'exit');
    }
  }

  /** Its ports still accept connections, and nothing answers on them. */
  freezeRole(role: SeparateRole): void {
    this.roles.get(role)?.kill('SIGSTOP');
  }

  startAgent(): void {
    const { dir, port } = this.installation;
    const { joinTokens } = JSON.parse(readFileSync(`${dir}/secrets.json`, 'utf8')) as {
      joinTokens: { platform: string };
    };
    daemon([process.execPath, 'dist/agent/main.js'], `${dir}/logs/agent.log`, {
      AGENT_NAME: 'platform-1',
      AGENT_SITE: 'platform',
      AGENT_LINK: 'true',
      AGENT_ENDPOINT: `${QUORATE}:${port + 1}`,
      AGENT_CA_FILE: `${dir}/provider-ca.pem`,
      AGENT_JOIN_TOKEN: joinTokens.platform,
      AGENT_STATE_DIR: `${dir}/agent`,
      SIMULATOR_URL: CLOUD_URL,
      SIMULATOR_TOKEN,
    });
  }

  async cli(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await this.installation.cli(...args);
    return code === 0 ? stdout : Promise.reject(new Error(stdout + stderr));
  }

  async get<T>(path: string): Promise<T> {
    const { status, body } = await this.installation.api(
      `/tenants/${this.installation.quickstart.tenant}/${path}`,
    );
    return status === 200 ? (body as T) : Promise.reject(new Error(JSON.stringify(body)));
  }
}
