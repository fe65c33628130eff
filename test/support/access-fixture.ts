/** An API that signs kubeconfigs, a gateway, and clusters whose API servers tell each client who it is. */
import { Test, type TestingModule } from '@nestjs/testing';
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { Agent, get } from 'node:https';
import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { connect, type ConnectionOptions } from 'node:tls';
import { parse } from 'yaml';
import { KubeGatewayModule } from '../../src/app/kube-gateway.module';
import { PlatformModule } from '../../src/app/platform.module';
import { trustedBundle } from '../../src/domain/machine-config/secrets/rotate-cas';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { UncheckedCredentials } from '../../src/modules/access/unchecked-credentials';
import { loadConfig } from '../../src/platform/config/config';
import { HealthRegistry } from '../../src/platform/health/health-registry';
import { newId } from '../../src/platform/ids';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { Metrics } from '../../src/platform/metrics/metrics';
import { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import {
  startIdentityApiServer,
  type IdentityApiServer,
  type SeenIdentity,
} from '../fakes/identity-api-server';
import { createTestApi, managedTemplate, type Sent, type TestApi, type TestTenant } from './api';
import { freePort } from './free-port';

export interface AccessCluster {
  readonly id: string;
  readonly path: string;
  readonly endpointHost: string;
  readonly server: IdentityApiServer;
}

export interface OpenStream {
  /** Whether the API server still echoes on it. */
  isAlive(): Promise<boolean>;
  readonly closed: Promise<unknown>;
}

export function tlsOptionsOf(kubeconfig: string, port: number): ConnectionOptions {
  const { clusters, users } = parse(kubeconfig);
  const pem = (data: string): string => Buffer.from(data, 'base64').toString();
  return {
    host: '127.0.0.1',
    port,
    servername: clusters[0].cluster['tls-server-name'],
    ca: pem(clusters[0].cluster['certificate-authority-data']),
    cert: pem(users[0].user['client-certificate-data']),
    key: pem(users[0].user['client-key-data']),
  };
}

/** Asks over a new HTTP/1.1 connection. Returns the status if it is not 200, and `closed` without a response. */
export async function whoAmI(
  options: ConnectionOptions,
  headers: Record<string, string> = {},
): Promise<SeenIdentity | number | 'closed'> {
  const request = get({ host: options.host, port: options.port, headers, agent: new Agent(options) });
  const [response] = (await once(request, 'response').catch(() => [])) as [IncomingMessage?];
  if (response === undefined) {
    return 'closed';
  }
  const body = await text(response);
  return response.statusCode === 200 ? (JSON.parse(body) as SeenIdentity) : (response.statusCode ?? 0);
}

/** Opens an HTTP/2 stream that lasts, like a watch. */
export async function openStream(options: ConnectionOptions): Promise<OpenStream> {
  const session = connectHttp2('https://kubernetes', {
    createConnection: () => connect({ ...options, ALPNProtocols: ['h2', 'http/1.1'] }),
  }).on('error', () => undefined);
  const stream = session.request({ ':method': 'POST', ':path': '/echo' }).on('error', () => undefined);
  const closed = new Promise((resolve) => stream.once('close', resolve));
  const isAlive = (): Promise<boolean> => {
    const echoed = new Promise<boolean>((resolve) => stream.once('data', () => resolve(true)));
    stream.write('ping');
    return Promise.race([echoed, closed.then(() => false)]);
  };
  const headers = once(stream, 'response');
  await isAlive();
  expect((await headers)[0]).toMatchObject({ ':status': 200 });
  return { isAlive, closed };
}

export class AccessFixture {
  /** The port of the gateway that was started last. */
  port = 0;
  private gateway: TestingModule | undefined;
  private readonly servers: IdentityApiServer[] = [];

  private constructor(readonly api: TestApi) {}

  static async start(): Promise<AccessFixture> {
    const fixture = new AccessFixture(await createTestApi({}, undefined, { signsKubeconfigs: true }));
    await fixture.restartGateway();
    return fixture;
  }

  async restartGateway(settings: Record<string, string> = {}): Promise<void> {
    await this.stopGateway();
    this.port = await freePort();
    const config = loadConfig({
      ROLES: 'kube-gateway',
      DATABASE_URL: this.api.database.appUrl,
      DATABASE_SYSTEM_URL: this.api.database.systemUrl,
      SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
      KUBE_GATEWAY_PORT: String(this.port),
      KUBE_GATEWAY_DRAIN_SECONDS: '0',
      LOG_LEVEL: 'silent',
      ...settings,
    });
    this.gateway = await Test.createTestingModule({
      imports: [PlatformModule.withConfig(config, new Metrics()), KubeGatewayModule],
    }).compile();
    await this.gateway.init();
    await this.gateway.get(Lifecycle).start();
    this.gateway.get(HealthRegistry).setServing(true);
  }

  gatewayCredentials(): UncheckedCredentials {
    return (this.gateway as TestingModule).get(UncheckedCredentials);
  }

  async isGatewayReady(): Promise<boolean> {
    return (await this.gateway?.get(HealthRegistry).readiness())?.ready === true;
  }

  async addCluster(tenant: TestTenant, name: string, { hasHttp2 = true } = {}): Promise<AccessCluster> {
    const { api } = this;
    const token = await api.token(tenant, 'operator');
    await api.send('POST', `tenants/${tenant}/templates:sync`, {
      token,
      body: { template: managedTemplate(name) },
    });
    const { rows } = await api.sql.query(
      `UPDATE clusters SET bootstrapped_at = now(), manifests = $3 WHERE tenant_id = $1 AND name = $2 RETURNING id, endpoint_host`,
      [api.tenantIds[tenant], name, { 'quorate:access': { mode: 'full', objects: [], hash: 'a' } }],
    );
    const [{ id, endpoint_host: endpointHost }] = rows;
    await api.app.get(ClusterSecrets).ensure(id, '1.8.2');
    const server = await startIdentityApiServer({ hasHttp2 });
    this.servers.push(server);
    await api.sql.query(
      `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint, cluster_id, machine_set_id, config_applied_at, facts)
       SELECT $1::uuid, tenant_id, $1::uuid, $1::text, '', $2, cluster_id, id, now(), '{"kubernetesReady": true}'
       FROM machine_sets WHERE cluster_id = $3 AND role = 'control-plane'`,
      [newId(), server.endpoint, id],
    );
    const cluster = { id, path: `tenants/${tenant}/clusters/${name}`, endpointHost, server };
    await this.configure(cluster);
    return cluster;
  }

  /** Gives the API server the certificates of current secrets: by default, of its own cluster's. */
  async configure(
    { id, endpointHost, server }: AccessCluster,
    { servingOf = id, clientsOf = id } = {},
  ): Promise<void> {
    const secrets = this.api.app.get(ClusterSecrets);
    const ca = await CertificateAuthority.load((await secrets.load(servingOf)).certs.k8s);
    const serving = await ca.issue({
      dnsNames: [endpointHost],
      commonName: 'kube-apiserver',
      usage: 'server',
      now: new Date(),
      ttlMs: 3_600_000,
    });
    server.use(serving, trustedBundle(await secrets.load(clientsOf), 'k8s'));
  }

  /** Issues a kubeconfig, and returns how a client connects with it. */
  async issue({ path }: AccessCluster, sent: Sent): Promise<ConnectionOptions> {
    const { status, body } = await this.api.send('POST', `${path}/kubeconfig`, { body: {}, ...sent });
    expect(status).toBe(201);
    return tlsOptionsOf(body.kubeconfig, this.port);
  }

  async close(): Promise<void> {
    await this.stopGateway();
    this.servers.forEach((server) => server.close());
    await this.api.close();
  }

  private async stopGateway(): Promise<void> {
    await this.gateway?.get(Lifecycle).stop();
    await this.gateway?.close();
  }
}
