/** The Talos proxy, with machines of two tenants and of the platform behind it. */
import { Test, type TestingModule } from '@nestjs/testing';
import { PlatformModule } from '../../src/app/platform.module';
import { TalosProxyModule } from '../../src/app/talos-proxy.module';
import type { AccessRole } from '../../src/domain/access/roles';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import { TalosAdmission } from '../../src/modules/talos-access/talos-admission';
import { loadConfig } from '../../src/platform/config/config';
import { newId } from '../../src/platform/ids';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { Metrics } from '../../src/platform/metrics/metrics';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { A_SPEC } from './a-cluster';
import { createTestApi, type TestApi, type TestTenant } from './api';
import { freePort } from './free-port';
import { startRawMachine, type RawMachine } from './raw-machine';
import { newSecrets } from './simulated-cloud';
import { TalosconfigClient } from './talosconfig-client';

interface Placed {
  readonly cluster: string;
  readonly owner: TestTenant | 'platform';
  readonly address: string;
  readonly role?: 'control-plane';
}

/** Two tenants have a cluster of the same name; the control plane of acme's is the platform's. */
const MACHINES = {
  'shop-cp-1': { cluster: 'acme/shop', owner: 'platform', address: '10.7.0.1', role: 'control-plane' },
  'worker-1': { cluster: 'acme/shop', owner: 'acme', address: '10.7.1.1' },
  'worker-2': { cluster: 'acme/shop', owner: 'acme', address: '10.7.1.2' },
  'other-cp': { cluster: 'acme/other', owner: 'acme', address: '10.7.2.1', role: 'control-plane' },
  'their-worker': { cluster: 'globex/shop', owner: 'globex', address: '10.8.1.1' },
} as const satisfies Readonly<Record<string, Placed>>;
export type MachineName = keyof typeof MACHINES;

export class TalosProxyFixture {
  private readonly clients: TalosconfigClient[] = [];

  private constructor(
    readonly api: TestApi,
    readonly proxy: TestingModule,
    readonly machines: Readonly<Record<MachineName, RawMachine>>,
    readonly ids: Readonly<Record<string, string>>,
  ) {}

  static async start(): Promise<TalosProxyFixture> {
    const port = await freePort();
    const environment = { TALOS_PROXY_ADDRESS: `127.0.0.1:${port}`, TALOS_PROXY_PORT: String(port) };
    const api = await createTestApi(environment);
    const proxy = await startProxy(api, environment);
    const bundle = await newSecrets();
    const ids: Record<string, string> = {};
    for (const cluster of new Set(Object.values(MACHINES).map((machine) => machine.cluster))) {
      ids[cluster] = await addCluster(api, proxy, cluster, bundle);
    }
    const machines: Partial<Record<MachineName, RawMachine>> = {};
    for (const [hostname, placed] of Object.entries(MACHINES) as [MachineName, Placed][]) {
      const machine = await startRawMachine(bundle.certs.os, hostname);
      machines[hostname] = machine;
      ids[hostname] = await addMachine(api, ids[placed.cluster] ?? '', hostname, placed, machine.endpoint);
    }
    return new TalosProxyFixture(api, proxy, machines as Record<MachineName, RawMachine>, ids);
  }

  async talosconfig(tenant: TestTenant, role: AccessRole, cluster = 'shop', token?: string): Promise<string> {
    const answer = await this.api.send('POST', `tenants/${tenant}/clusters/${cluster}/talosconfig`, {
      token: token ?? (await this.api.token(tenant, role)),
      body: {},
    });
    return answer.body.talosconfig as string;
  }

  /** Closed with the world. */
  client(talosconfig: string): TalosconfigClient {
    return this.keep(new TalosconfigClient(talosconfig));
  }

  keep(client: TalosconfigClient): TalosconfigClient {
    this.clients.push(client);
    return client;
  }

  /** `action outcome detail` of the Talos API audit entries, newest first. */
  async trail(): Promise<{ action: string; outcome: string; object: string; detail: object }[]> {
    await this.proxy.get(TalosAdmission).write();
    const { rows } = await this.api.sql.query(
      `SELECT action, outcome, object, detail FROM audit_events WHERE action LIKE 'talos-api.%' ORDER BY at DESC, seq DESC`,
    );
    return rows as { action: string; outcome: string; object: string; detail: object }[];
  }

  async stop(): Promise<void> {
    this.clients.forEach((client) => client.close());
    await this.proxy.get(Lifecycle).stop();
    await this.proxy.close();
    Object.values(this.machines).forEach((machine) => machine.stop());
    await this.api.close();
  }
}

async function startProxy(api: TestApi, environment: Record<string, string>): Promise<TestingModule> {
  const config = loadConfig({
    DATABASE_URL: api.database.appUrl,
    DATABASE_SYSTEM_URL: api.database.systemUrl,
    SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
    LOG_LEVEL: 'silent',
    ...environment,
  });
  const proxy = await Test.createTestingModule({
    imports: [PlatformModule.withConfig(config, new Metrics()), TalosProxyModule],
  }).compile();
  await proxy.init();
  await proxy.get(Lifecycle).start();
  return proxy;
}

async function addCluster(
  api: TestApi,
  proxy: TestingModule,
  path: string,
  bundle: SecretsBundle,
): Promise<string> {
  const [tenant, name] = path.split('/') as [TestTenant, string];
  const id = newId();
  const spec = { ...A_SPEC, name };
  await api.sql.query(
    `INSERT INTO clusters (id, tenant_id, name, spec, template_text, managed, created_with_talos, endpoint_host) VALUES ($1, $2, $3, $4, '', true, $5, $6)`,
    [id, api.tenantIds[tenant], name, spec, spec.talosVersion, `${name}.${tenant}.test`],
  );
  for (const role of ['control-plane', 'worker']) {
    await api.sql.query(
      `INSERT INTO machine_sets (id, tenant_id, cluster_id, name, role, source_kind, source, replicas) VALUES ($1, $2, $3, $4, $4, 'machines', '{}', 1)`,
      [newId(), api.tenantIds[tenant], id, role],
    );
  }
  await proxy
    .get(SecretRepository)
    .putIfAbsent(`cluster:${id}`, Buffer.from(JSON.stringify(bundle)), { clusterId: id });
  return id;
}

async function addMachine(
  api: TestApi,
  clusterId: string,
  hostname: string,
  { owner, address, role = 'worker' as never }: Placed,
  endpoint: string,
): Promise<string> {
  const id = newId();
  await api.sql.query(
    `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, addresses, talos_endpoint, kubernetes_endpoint, cluster_id, machine_set_id, hostname, config_applied_at)
     VALUES ($1, $2, $3, $4, $5, $6, '127.0.0.1:1', $7, (SELECT id FROM machine_sets WHERE cluster_id = $7 AND role = $8), $4, now())`,
    [id, api.tenantIds[owner], newId(), hostname, JSON.stringify([address]), endpoint, clusterId, role],
  );
  return id;
}
