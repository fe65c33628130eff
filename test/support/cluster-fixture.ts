/** The real reconciler, queue, relay and Talos client against simulated machines; the provider is a loop over the request table. */
import type { Type } from '@nestjs/common';
import type { TestingModule, TestingModuleBuilder } from '@nestjs/testing';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from 'pg';
import type { SecretsBundle } from '../../src/domain/machine-config/secrets/secrets-bundle';
import type { ClusterSpec } from '../../src/domain/clusters/cluster-spec';
import { callKubernetes } from '../../src/infrastructure/kubernetes/kubernetes-call';
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import { splitEndpoint } from '../../src/platform/network/machine-dialer';
import { newId } from '../../src/platform/ids';
import { PollLimit } from '../../src/reconcile/runtime/reconcile-loop';
import { ClusterSecrets } from '../../src/reconcile/ports/cluster-secrets';
import { SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import { A_SPEC } from './a-cluster';
import { connectAdmin, createTestDatabase, type TestDatabase } from './database';
import { queueBackend } from './queue-backend';
import { DiscoveryModule } from '../../src/app/discovery.module';
import { freePort } from './free-port';
import { startWorker, stopWorker } from './worker';

/** Generous, because other suites compete for CPU. */
export const LIMIT_MS = 180_000;

const PLATFORM = newId();
const TENANT = newId();
const PROVIDER = newId();

type Versions = Partial<Pick<ClusterSpec, 'talosVersion' | 'kubernetesVersion'>>;

interface RequestRow {
  readonly id: string;
  readonly name: string;
  readonly cluster_id: string;
  readonly machine_set_id: string;
  readonly gate: Date | null;
  readonly talos_version: string;
  readonly provider_id: string;
}

const loginsOf = ({ appUrl, systemUrl, adminUrl }: TestDatabase) => ({
  DATABASE_URL: appUrl,
  DATABASE_SYSTEM_URL: systemUrl,
  DATABASE_OWNER_URL: adminUrl,
});

/** Short polls: a scenario would otherwise wait for timers. */
const workerOptions = (awaitsJournal: boolean) => ({
  modules: [DiscoveryModule],
  intervals: {
    // These then share the sweep's tick. A scenario is long, and waits for few of them.
    backups: 1_000,
    fleetUpgrades: 1_000,
    upgradeResets: 1_000,
    // Each record needs a new connection. A reconcile still writes one before a step that needs it.
    ...(!awaitsJournal && { journal: 60_000 }),
  },
  override: (builder: TestingModuleBuilder) =>
    builder.overrideProvider(PollLimit).useValue({ longestPollMs: 2_000 }),
});

export class ClusterFixture {
  /** Disks for new machines. */
  disks: Parameters<SimulatedDataCenter['put']>[1]['disks'];
  /** The boot image and firmware of new machines. */
  hardware: Pick<
    Parameters<SimulatedDataCenter['put']>[1],
    'platform' | 'secureBoot' | 'schematic' | 'network'
  > = {};
  /** The tenant of new clusters. */
  tenantId = TENANT;
  /** The provider reports every machine as absent. */
  reportsAbsent = false;
  /** The provider destroys the machines that it is asked to. */
  destroys = true;
  private busy: Promise<void> | undefined;
  private provider: NodeJS.Timeout | undefined;

  private constructor(
    private database: TestDatabase,
    private connection: Client,
    private readonly dir: string,
    readonly cloud: SimulatedDataCenter,
    /** What its worker is configured with. */
    public env: Readonly<Record<string, string>>,
    private worker: TestingModule,
    private readonly options: ReturnType<typeof workerOptions>,
  ) {}

  get sql(): Client {
    return this.connection;
  }

  /** False creates clusters as release 0.2.0 did. */
  gatewayPortOnDemand = true;

  static async start(
    settings: Readonly<Record<string, string>> = {},
    etcd: 'modelled' | 'real' = 'modelled',
    { partitions = false, awaitsJournal = false } = {},
  ): Promise<ClusterFixture> {
    const database = await createTestDatabase();
    const sql = await connectAdmin(database);
    await sql.query(
      `INSERT INTO tenants (id, name, display_name, kind) VALUES ($1, 'platform', 'Platform', 'platform'), ($2, 'acme', 'Acme', 'tenant')`,
      [PLATFORM, TENANT],
    );
    await sql.query(
      `INSERT INTO providers (id, tenant_id, name, alias, hidden, supports_power) VALUES ($1, $2, 'metal', 'default', true, true)`,
      [PROVIDER, PLATFORM],
    );
    const dir = mkdtempSync(join(tmpdir(), 'cluster-fixture-'));
    const cloud = new SimulatedDataCenter({
      stateDir: dir,
      token: 't',
      etcd,
      partitions,
      latencyMs: 0,
      discoveryUrl: `http://127.0.0.1:${await freePort()}/`,
    });
    await cloud.start();
    const env = {
      ...loginsOf(database),
      SECRETS_KEY: randomBytes(32).toString('base64'),
      DISCOVERY_URL: cloud.info().discoveryEndpoint,
      DISCOVERY_PORT: new URL(cloud.discoveryEndpoint).port,
      IMAGE_FACTORY_URL: cloud.info().imageFactory,
      CONTROL_PLANE_NODES: 'registered',
      LOG_LEVEL: 'silent',
      MACHINE_OUTAGE_SECONDS: '1',
      BACKUP_DIR: join(dir, 'backups'),
      BACKUP_DRILLS: 'false',
      ...queueBackend(),
      ...settings,
    };
    const options = workerOptions(awaitsJournal);
    const world = new ClusterFixture(
      database,
      sql,
      dir,
      cloud,
      env,
      await startWorker(env, options),
      options,
    );
    world.startProvider();
    return world;
  }

  async stop(): Promise<void> {
    await this.stopPlatform();
    await this.cloud.stop();
    rmSync(this.dir, { recursive: true, force: true });
  }

  /** Replaces the platform and its database, which `fill` populates. The machines keep running. */
  async replacePlatform(fill: (env: ClusterFixture['env']) => Promise<void>): Promise<void> {
    await this.stopPlatform();
    this.database = await createTestDatabase();
    this.env = { ...this.env, ...loginsOf(this.database) };
    await fill(this.env);
    this.connection = await connectAdmin(this.database);
    this.worker = await startWorker(this.env, this.options);
    this.startProvider();
  }

  /** Restarts the worker, as in a platform upgrade. `more` are further modules of the new one. */
  async restartWorker(meanwhile?: () => Promise<void>, ...more: readonly Type[]): Promise<void> {
    await stopWorker(this.worker);
    await meanwhile?.();
    const modules = [...this.options.modules, ...more];
    this.worker = await startWorker(this.env, { ...this.options, modules });
  }

  private async stopPlatform(): Promise<void> {
    clearInterval(this.provider);
    await this.busy;
    await stopWorker(this.worker);
    await this.sql.end();
    await this.database.drop();
  }

  private startProvider(): void {
    this.provider = setInterval(() => {
      // A busy host skips ticks. Queued ones would run without a pause.
      this.busy ??= this.provide().then(() => (this.busy = undefined));
    }, 200);
  }

  /** What a template sync writes. */
  async create(
    name: string,
    size: string,
    replicas: number,
    backupIntervalSeconds = 0,
    from?: string,
    versions: Versions = {},
  ): Promise<string> {
    const id = newId();
    const features = { ...A_SPEC.features, backupIntervalSeconds };
    const spec = { ...A_SPEC, ...versions, name, features };
    await this.sql.query(
      `INSERT INTO clusters (id, tenant_id, name, spec, template_text, managed, created_with_talos, endpoint_host, gateway_port_on_demand)
       VALUES ($1, $2, $3, $4, '', true, $5, $6, $7)`,
      [id, this.tenantId, name, spec, spec.talosVersion, `${name}.clusters.test`, this.gatewayPortOnDemand],
    );
    await this.sql.query(
      `INSERT INTO machine_sets (id, tenant_id, cluster_id, name, role, source_kind, source, replicas)
       VALUES ($1, $2, $3, 'control-planes', 'control-plane', 'managed', $4, $5)`,
      [newId(), this.tenantId, id, { kind: 'managed', provider: 'default', size }, replicas],
    );
    if (from !== undefined) {
      await this.restore(id, from);
    }
    await this.operate(id, 'create');
    return id;
  }

  /** Adds one managed worker in a new set, and returns the set's ID. */
  async addWorker(clusterId: string, set: string): Promise<string> {
    const setId = newId();
    const source = { kind: 'managed', provider: 'default', size: 'm' };
    await this.sql.query(
      `INSERT INTO machine_sets (id, tenant_id, cluster_id, name, role, source_kind, source, replicas)
       SELECT $1, tenant_id, id, $3, 'worker', 'managed', $4, 1 FROM clusters WHERE id = $2`,
      [setId, clusterId, set, source],
    );
    await this.sql.query(
      `UPDATE clusters SET spec = jsonb_set(spec, '{workers}', jsonb_build_array((spec -> 'controlPlane') || jsonb_build_object('name', $2::text)))
       WHERE id = $1`,
      [clusterId, set],
    );
    return setId;
  }

  /** Replaces the tenant's patch of the cluster, or of one of its sets. */
  async patch(clusterId: string, content: string, setId?: string): Promise<void> {
    await this.sql.query(
      `WITH removed AS (DELETE FROM config_patches WHERE cluster_id = $2 AND origin = 'tenant'),
         -- As in a sync. Otherwise a reconcile that is just ending could save the patch as one that has worked.
         synced AS (UPDATE clusters SET generation = generation + 1 WHERE id = $2)
       INSERT INTO config_patches (id, tenant_id, cluster_id, machine_set_id, name, weight, origin, content)
       SELECT $1::uuid, tenant_id, id, $3, $1::text, 100, 'tenant', $4 FROM clusters WHERE id = $2`,
      [newId(), clusterId, setId, content],
    );
  }

  /** Moves the times of the cluster's machines and requests into the past, so that their time limits end sooner. No worker may run. */
  async backdate(clusterId: string, minutes: number): Promise<void> {
    const earlier = (json: string | null): string | undefined =>
      json?.replace(/\d{4}-[\d-]+T[\d:.]+Z/g, (at) =>
        new Date(Date.parse(at) - minutes * 60_000).toISOString(),
      );
    const { rows } = await this.sql.query<{ id: string; history: string; replacement: string | null }>(
      'SELECT id, history::text, upgrade_replacement::text AS replacement FROM machines WHERE cluster_id = $1',
      [clusterId],
    );
    for (const { id, history, replacement } of rows) {
      await this.sql.query(
        `UPDATE machines SET history = $2, upgrade_replacement = $3, first_seen_at = first_seen_at - $4::interval,
             config_applied_at = config_applied_at - $4::interval WHERE id = $1`,
        [id, earlier(history), earlier(replacement), `${minutes} minutes`],
      );
    }
    await this.sql.query(
      'UPDATE machine_requests SET created_at = created_at - $2::interval WHERE cluster_id = $1',
      [clusterId, `${minutes} minutes`],
    );
    await this.hint(clusterId);
  }

  async delete(clusterId: string): Promise<void> {
    await this.sql.query('UPDATE clusters SET delete_requested_at = now() WHERE id = $1', [clusterId]);
    await this.operate(clusterId, 'delete');
  }

  /** Changes the versions as a sync does, and starts the first of these operations. */
  async upgrade(clusterId: string, versions: Versions, ...kinds: readonly string[]): Promise<void> {
    await this.sql.query(
      'UPDATE clusters SET spec = spec || $2::jsonb, generation = generation + 1 WHERE id = $1',
      [clusterId, versions],
    );
    for (const kind of kinds) {
      await this.operate(clusterId, kind);
    }
  }

  /** Gives the running operations the waiver of `--allow-unprotected`. */
  async waiveBackup(clusterId: string): Promise<void> {
    await this.sql.query('UPDATE operations SET waives_backup = true WHERE cluster_id = $1', [clusterId]);
    await this.hint(clusterId);
  }

  /** Hides the control-plane Nodes, as on real machines. */
  async hideNodes(clusterId: string): Promise<void> {
    await this.sql.query('UPDATE clusters SET hidden_nodes = true WHERE id = $1', [clusterId]);
  }

  async resize(clusterId: string, size: string, replicas: number): Promise<void> {
    await this.sql.query(
      `UPDATE machine_sets SET replicas = $2, source = jsonb_set(source, '{size}', to_jsonb($3::text)) WHERE cluster_id = $1`,
      [clusterId, replicas, size],
    );
    await this.sql.query('UPDATE clusters SET generation = generation + 1 WHERE id = $1', [clusterId]);
    await this.operate(clusterId, 'update');
  }

  /** Requests a move to a new provider, and returns its ID, which is also the site of its machines. */
  async move(clusterId: string, providerId = newId()): Promise<string> {
    const move = {
      providerId,
      to: 'other',
      by: 'operator',
      reason: 'test',
      at: new Date(),
      overridesWindow: false,
    };
    await this.sql.query(
      `INSERT INTO providers (id, tenant_id, name, hidden) VALUES ($1::uuid, $2, $1::text, true) ON CONFLICT DO NOTHING`,
      [providerId, PLATFORM],
    );
    await this.sql.query('UPDATE clusters SET move = $2 WHERE id = $1', [
      clusterId,
      { ...move, state: 'waiting' },
    ]);
    await this.hint(clusterId);
    return providerId;
  }

  async moveState(clusterId: string): Promise<{ state: string; message?: string }> {
    return (await this.sql.query('SELECT move FROM clusters WHERE id = $1', [clusterId])).rows[0].move;
  }

  /** Destroys the machine out of band; its provider reports it gone. */
  async lose(clusterId: string, hostname: string): Promise<void> {
    await this.cloud.remove(hostname);
    await this.sql.query(`UPDATE machines SET gone_at = now() WHERE cluster_id = $1 AND hostname = $2`, [
      clusterId,
      hostname,
    ]);
    await this.hint(clusterId, 'Machine');
  }

  /** Records the provider's inventory. Unknown machines are unowned. */
  async takeInventory(): Promise<void> {
    const there = this.cloud.list();
    await this.sql.query(
      'UPDATE machines SET gone_at = now() WHERE gone_at IS NULL AND NOT (provider_machine_ref = ANY($1))',
      [there.map(({ ref }) => ref)],
    );
    for (const { ref, machineId, talosEndpoint, kubernetesEndpoint } of there) {
      await this.sql.query(
        `INSERT INTO machines (id, tenant_id, provider_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint)
         VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT DO NOTHING`,
        [machineId, PLATFORM, PROVIDER, ref, talosEndpoint, kubernetesEndpoint],
      );
    }
  }

  async state(clusterId: string): Promise<string | undefined> {
    const { rows } = await this.sql.query<{ state: string }>('SELECT state FROM clusters WHERE id = $1', [
      clusterId,
    ]);
    return rows[0]?.state;
  }

  /** Hostnames of the machines that are there. */
  async machines(clusterId: string): Promise<string[]> {
    const { rows } = await this.sql.query<{ hostname: string }>(
      `SELECT hostname FROM machines WHERE cluster_id = $1 AND gone_at IS NULL ORDER BY 1`,
      [clusterId],
    );
    return rows.map((r) => r.hostname);
  }

  /** Hostnames of the etcd members, as each machine that answers reports them. */
  async members(clusterId: string): Promise<string[][]> {
    const { rows } = await this.sql.query<{ facts: { etcd?: { members: { hostname: string }[] } } }>(
      'SELECT facts FROM machines WHERE cluster_id = $1 AND gone_at IS NULL',
      [clusterId],
    );
    return rows.map((r) => (r.facts.etcd?.members ?? []).map((m) => m.hostname).sort());
  }

  /** Types of the disruptive steps that were taken, in order. */
  async disruptions(clusterId: string): Promise<string[]> {
    const { rows } = await this.sql.query<{ type: string }>(
      `SELECT type FROM step_journal WHERE cluster_id = $1 AND disruptive ORDER BY started_at`,
      [clusterId],
    );
    return rows.map((r) => r.type);
  }

  /** Types of the steps that were taken on one machine, each once, in order. */
  async stepsOn(hostname: string): Promise<string[]> {
    const { rows } = await this.sql.query<{ type: string }>(
      `SELECT type FROM step_journal WHERE target = $1 GROUP BY type ORDER BY min(started_at)`,
      [hostname],
    );
    return rows.map((r) => r.type);
  }

  /** Pairs of disruptive steps that overlapped. */
  async overlaps(clusterId: string): Promise<number> {
    const { rows } = await this.sql.query<{ n: number }>(
      `SELECT count(*)::int AS n FROM step_journal a JOIN step_journal b ON a.cluster_id = b.cluster_id AND a.id < b.id
       WHERE a.cluster_id = $1 AND a.disruptive AND b.disruptive AND a.started_at < b.finished_at AND b.started_at < a.finished_at`,
      [clusterId],
    );
    return rows[0]?.n ?? 0;
  }

  secrets(clusterId: string): Promise<SecretsBundle> {
    return this.worker.get(ClusterSecrets).load(clusterId);
  }

  /** Reads, merge-patches or deletes a Kubernetes object; undefined if it does not exist. */
  async kubernetes(
    clusterId: string,
    path: string,
    patch?: object | 'DELETE',
  ): Promise<Record<string, unknown> | undefined> {
    const { rows } = await this.sql.query<{ at: string }>(
      `SELECT kubernetes_endpoint AS at FROM machines WHERE cluster_id = $1 AND facts ->> 'kubernetesReady' = 'true'`,
      [clusterId],
    );
    const secrets = await this.secrets(clusterId);
    const identity = await new ClientIdentities(() => new Date()).kubernetesAdmin(secrets);
    const target = { ...splitEndpoint(rows[0]?.at ?? ''), identity };
    const call =
      typeof patch === 'object'
        ? ({ method: 'PATCH', path, type: 'application/merge-patch+json', body: patch } as const)
        : ({ method: patch ?? 'GET', path } as const);
    const { status, body } = await callKubernetes(target, call, Date.now() + 5_000);
    return status === 200 ? (JSON.parse(body) as Record<string, unknown>) : undefined;
  }

  async explain(clusterId: string): Promise<string> {
    const { rows } = await this.sql.query('SELECT state, explain, conditions FROM clusters WHERE id = $1', [
      clusterId,
    ]);
    return JSON.stringify(rows[0]);
  }

  /** The tenant's events with that reason. */
  async events(clusterId: string, reason: string): Promise<string[]> {
    const { rows } = await this.sql.query<{ message: string }>(
      'SELECT message FROM events WHERE cluster_id = $1 AND reason = $2',
      [clusterId, reason],
    );
    return rows.map((r) => r.message);
  }

  /** Newest first. */
  async backups(clusterId: string): Promise<{ id: string; reason: string; broken: string | null }[]> {
    const text = 'SELECT id, reason, broken FROM etcd_backups WHERE cluster_id = $1 ORDER BY taken_at DESC';
    return (await this.sql.query<{ id: string; reason: string; broken: string | null }>(text, [clusterId]))
      .rows;
  }

  /** What a sync with bootstrapSpec writes into a new cluster, and a restore into an old one. */
  async restore(clusterId: string, backupId: string): Promise<void> {
    await this.sql.query(
      `UPDATE clusters SET restore = (SELECT jsonb_build_object('backupId', b.id, 'clusterId', b.cluster_id, 'takenAt', b.taken_at,
         'at', now(), 'by', 'test', 'reason', 'test', 'formerNodes', '[]'::jsonb) FROM etcd_backups b WHERE b.id = $2) WHERE id = $1`,
      [clusterId, backupId],
    );
    await this.operate(clusterId, 'restore');
  }

  /** Takes a backup of all writes so far, and returns its ID. */
  async backUp(clusterId: string): Promise<string> {
    const since = new Date();
    await this.sql.query('UPDATE backup_schedules SET due_at = now() WHERE cluster_id = $1', [clusterId]);
    for (;;) {
      const { rows } = await this.sql.query<{ id: string }>(
        'SELECT id FROM etcd_backups WHERE cluster_id = $1 AND taken_at >= $2',
        [clusterId, since],
      );
      if (rows[0] !== undefined) {
        return rows[0].id;
      }
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  /** State of the newest operation of that kind. */
  async operation(clusterId: string, kind: string): Promise<string | undefined> {
    const text = 'SELECT state FROM operations WHERE cluster_id = $1 AND kind = $2 ORDER BY created_at DESC';
    return (await this.sql.query<{ state: string }>(text, [clusterId, kind])).rows[0]?.state;
  }

  async operate(clusterId: string, kind: string, machineId?: string): Promise<void> {
    await this.sql.query(
      `INSERT INTO operations (id, tenant_id, cluster_id, kind, requested_by, machine_id)
       SELECT $1, tenant_id, id, $3, 'test', $4 FROM clusters WHERE id = $2`,
      [newId(), clusterId, kind, machineId ?? null],
    );
    await this.hint(clusterId);
  }

  async hint(clusterId: string, kind = 'Cluster', objectId = clusterId): Promise<void> {
    await this.sql.query(
      `INSERT INTO outbox (tenant_id, kind, object_id, change, hint_key) VALUES ($1, $2, $3, 'updated', $4)`,
      [TENANT, kind, objectId, `cluster:${clusterId}`],
    );
  }

  /** Acts as a provider agent, without the protocol. */
  private async provide(): Promise<void> {
    await this.reportPower();
    const { rows } = await this.sql.query<RequestRow>(
      `SELECT r.id, r.name, r.cluster_id, s.machine_set_id, r.gate_opened_at AS gate, r.provider_id,
         r.spec ->> 'talosVersion' AS talos_version
       FROM machine_requests r JOIN machine_request_sets s ON s.id = r.request_set_id
       WHERE (r.lease_expires_at IS NULL OR r.lease_expires_at < now())
         AND (r.phase = 'Pending' AND r.deprovision_requested_at IS NULL OR r.gate_opened_at IS NOT NULL AND r.phase <> 'Deprovisioned')`,
    );
    for (const row of rows.filter(({ gate }) => gate === null || this.destroys)) {
      if (row.gate !== null) {
        await this.cloud.remove(row.name);
        await this.sql.query(`UPDATE machine_requests SET phase = 'Deprovisioned' WHERE id = $1`, [row.id]);
      } else {
        await this.make(row);
      }
      await this.hint(row.cluster_id, 'MachineRequest', row.id);
    }
  }

  /** Every machine that exists is running, and power operations have no effect. */
  private async reportPower(): Promise<void> {
    const { rows } = await this.sql.query<RequestRow>(
      `UPDATE machine_requests SET power_action = NULL, power_state_at = power_asked_at,
         power_state = CASE WHEN name = ANY($1) THEN 'running' ELSE 'absent' END
       WHERE power_action IS NOT NULL RETURNING id, cluster_id`,
      [this.reportsAbsent ? [] : this.cloud.list().map(({ ref }) => ref)],
    );
    for (const row of rows) {
      await this.hint(row.cluster_id, 'MachineRequest', row.id);
    }
  }

  private async make(row: RequestRow): Promise<void> {
    const { machine } = await this.cloud.put(row.name, {
      site: row.provider_id === PROVIDER ? 'lab' : row.provider_id,
      requestId: row.id,
      talosVersion: row.talos_version,
      disks: this.disks,
      ...this.hardware,
    });
    await this.sql.query(
      `INSERT INTO machines (id, tenant_id, provider_id, request_id, provider_machine_ref, addresses, talos_endpoint, kubernetes_endpoint, cluster_id, machine_set_id, hostname)
       VALUES ($1, $2, $3, $4, $5, '["127.0.0.1"]', $6, $7, $8, $9, $5)`,
      [
        machine.machineId,
        PLATFORM,
        row.provider_id,
        row.id,
        row.name,
        machine.talosEndpoint,
        machine.kubernetesEndpoint,
        row.cluster_id,
        row.machine_set_id,
      ],
    );
    await this.sql.query(
      `UPDATE machine_requests SET phase = 'Provisioned', fencing_token = 1, machine_id = $2 WHERE id = $1`,
      [row.id, machine.machineId],
    );
  }
}
