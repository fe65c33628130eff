/** An API that has one object of each kind. Every other system is a fake, or the loopback server of the test. */
import { findAccessRow } from '../../../src/domain/access/access-matrix';
import { CheckApis, type CheckApi } from '../../../src/modules/checks/check-api';
import { IdentityProviders } from '../../../src/modules/access/identity-providers';
import { WorkloadIssuers } from '../../../src/modules/access/workload-issuers';
import { hashToken } from '../../../src/platform/api-token';
import { newId } from '../../../src/platform/ids';
import { ClusterSecrets } from '../../../src/reconcile/ports/cluster-secrets';
import { WebhookReceiver } from '../../fakes/webhook-receiver';
import { createTestApi, managedTemplate, type Answered, type TestApi } from '../api';
import { validBodies, type Body } from '../valid-bodies';
import { OPERATIONS, type Operation } from './operations';
import { installUndoLog } from '../undo-log';

/** The name of each object. */
export const NAME = 'some-name';
export const CONTROL_PLANE = 'some-control-plane';
export const TEMPLATE = `${managedTemplate(NAME).replace('v1.8.2', 'v1.13.8').replace('v1.31.1', 'v1.36.2')}---
kind: Workers
name: ${NAME}
machineClass: { name: ${NAME}, size: 1 }
`;

/** The values in `params` and `query` are already encoded. */
export interface ApiRequest {
  readonly token: string;
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string>>;
  readonly body: Body;
}

export class FilledApi {
  /** The value of each path parameter that is not NAME. */
  readonly params: Record<string, string> = {
    tenant: 'acme',
    tier: 'xs',
    version: '1.13.9',
    check: newId(),
    backup: newId(),
  };
  readonly machineId = newId();
  readonly bodies: Readonly<Record<string, Body>>;

  private constructor(
    readonly api: TestApi,
    readonly server: WebhookReceiver,
    readonly admin: string,
    readonly operator: string,
  ) {
    this.bodies = validBodies({ cluster: NAME, provider: NAME, machineClass: NAME, url: server.url });
  }

  static async start(): Promise<FilledApi> {
    const server = await WebhookReceiver.start();
    // A bucket returns what was written, and everything else gets the answer of an Image Factory.
    server.respond = (response) => {
      const pathOf = (url = ''): string => new URL(url, server.url).pathname;
      const written = server.requests.findLast(
        (one) => one.response.req.method === 'PUT' && pathOf(one.path) === pathOf(response.req.url),
      );
      response.end(written?.body ?? JSON.stringify({ id: 'a'.repeat(64) }));
    };
    const api = await createTestApi({
      TENANT_BUCKET_NETWORKS: '127.0.0.1/32',
      IMAGE_FACTORY_URL: server.url,
      LINK_URL: new URL(server.url).origin.replace('http', 'https'),
      SIGN_IN_LINKS: 'true',
      OIDC_ISSUERS: JSON.stringify([{ name: 'corp', url: server.url, clientId: NAME, clientSecret: NAME }]),
    });
    const filled = new FilledApi(
      api,
      server,
      await api.token('acme', 'admin'),
      await api.token('platform', 'platform-admin'),
    );
    filled.fakePorts();
    await filled.createObjects();
    await filled.reconcile();
    await installUndoLog(api.sql);
    return filled;
  }

  /** The route's valid request. It comes from the tenant's admin, unless only an operator may send it. */
  requestFor({ id, path, access }: Operation, changes: Partial<ApiRequest> = {}): ApiRequest {
    const names = [...path.matchAll(/\{(\w+)\}/g)].map(([, name = '']) => name);
    const isForOperators = access !== undefined && findAccessRow(access)?.reach.admin === undefined;
    return {
      token: changes.token ?? (isForOperators ? this.operator : this.admin),
      params: {
        ...Object.fromEntries(names.map((name) => [name, this.params[name] ?? NAME])),
        ...changes.params,
      },
      query: changes.query ?? {},
      body: { ...this.bodies[id], ...changes.body },
    };
  }

  send({ method, path }: Operation, { token, params, query, body }: ApiRequest): Promise<Answered> {
    const search = Object.entries(query).map(([name, value], n) => `${n === 0 ? '?' : '&'}${name}=${value}`);
    const url = path.replaceAll(/\{(\w+)\}/g, (_, name: string) => params[name] ?? '') + search.join('');
    return this.api.send(method, url, { token, ...(method !== 'GET' && method !== 'DELETE' && { body }) });
  }

  /** Sends a route's valid request with these changes, and throws if it is refused. */
  async call(id: string, changes?: Partial<ApiRequest>): Promise<Answered> {
    const operation = OPERATIONS.find((one) => one.id === id)!;
    const answer = await this.send(operation, this.requestFor(operation, changes));
    if (answer.status >= 400) {
      throw new Error(`${id} failed: ${answer.text}`);
    }
    return answer;
  }

  async close(): Promise<void> {
    await this.api.close();
    await this.server.stop();
  }

  private fakePorts(): void {
    const { url } = this.server;
    const person = {
      issuer: 'corp',
      sub: NAME,
      address: null,
      subIsAddress: false,
      groups: [NAME],
      groupsClaim: 'groups',
    };
    const issuer: Omit<IdentityProviders, 'issuers'> = {
      begin: async (_, { state }) => new URL(`?state=${state}`, url),
      finish: async () => person,
      beginDevice: async () => ({
        deviceCode: NAME,
        userCode: NAME,
        url,
        expiresInSeconds: 600,
        intervalSeconds: 1,
      }),
      finishDevice: async () => person,
    };
    const kubernetes: Partial<CheckApi> = {
      nodes: async () => [
        { name: NAME, hasControlPlaneRole: false, isReady: true, isSchedulable: true, osImage: 'Talos' },
      ],
      serviceEndpoint: async () => undefined,
      create: async () => undefined,
      observe: async () => undefined,
      delete: async () => undefined,
    };
    Object.assign(this.api.app.get(IdentityProviders), issuer);
    this.api.app.get(WorkloadIssuers).verify = async (token) => ({
      issuer: 'corp',
      subject: NAME,
      tokenId: Buffer.from(hashToken(token)).toString('hex'),
      tokenExpiresAt: new Date(),
      run: {},
    });
    this.api.app.get(CheckApis).open = async () => kubernetes as CheckApi;
  }

  private async createObjects(): Promise<void> {
    const inPlatform = { token: this.operator, params: { tenant: 'platform' } };
    await this.call('createProvider', { ...inPlatform, body: { name: NAME } });
    for (const id of ['createProvider', 'createMachineClass', 'createToken', 'createWebhook']) {
      await this.call(id, { body: { name: NAME } });
    }
    await this.call('setExportPolicy');
    const idFrom = async (id: string, body: Body = {}): Promise<string> =>
      (await this.call(id, { body })).body.id;
    Object.assign(this.params, {
      operation: await idFrom('syncTemplate', { template: TEMPLATE }),
      clusterId: await idFrom('getCluster'),
      binding: await idFrom('createRoleBinding', { group: NAME }),
      invitation: await idFrom('createInvitation', { name: 'invited' }),
      joinToken: await idFrom('createMachineJoinToken'),
      session: await idFrom('openSupportSession'),
    });
  }

  /** Records what the workers and an agent would. */
  private async reconcile(): Promise<void> {
    await this.api.app.get(ClusterSecrets).ensure(this.params['clusterId']!, '1.13.8');
    await this.api.sql.query(`
      UPDATE clusters SET bootstrapped_at = now(), state = 'Ready', observed_generation = generation, settled_changes = requested_changes,
        backup = jsonb_build_object('failures', 0, 'newest', jsonb_build_object('id', '${this.params['backup']}', 'takenAt', now()));
      INSERT INTO machine_request_sets (id, tenant_id, cluster_id, machine_set_id, provider_id, name, replicas, shape)
        SELECT gen_random_uuid(), p.tenant_id, s.cluster_id, s.id, p.id, s.name, 1, '{}'
        FROM machine_sets s, providers p WHERE p.alias = 'default' AND s.role = 'control-plane';
      INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
        SELECT gen_random_uuid(), tenant_id, cluster_id, name, CASE role WHEN 'worker' THEN '${NAME}' ELSE '${CONTROL_PLANE}' END,
          role, role <> 'worker', 'Running', true FROM machine_sets;
      INSERT INTO machines (id, tenant_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint)
        SELECT '${this.machineId}', tenant_id, '', '', '' FROM clusters;
      INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version, supports_power, supports_data_disks, supports_closed_domains, last_heartbeat_at)
        SELECT gen_random_uuid(), tenant_id, id, '${NAME}', '1', true, true, true, now() FROM providers;
      INSERT INTO etcd_backups (id, tenant_id, cluster_id, cluster_name, managed, taken_at, reason, snapshot_bytes, stored_bytes, sha256, talos_version, kubernetes_version, verified_at)
        SELECT '${this.params['backup']}', tenant_id, id, name, false, now(), 'schedule', 544, 200, 'ab', '1.13.8', '1.36.2', now() FROM clusters`);
  }
}
