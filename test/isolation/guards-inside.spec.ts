/**
 * Disables the inner guards one at a time, as guards.spec.ts does for the HTTP guards. Also lists every place that
 * refuses a caller, so that a new guard cannot be left untested.
 */
import path from 'node:path';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import type { checkTalosCall, TalosCall } from '../../src/domain/talos-access/check-talos-call';
import type { TalosNode } from '../../src/domain/talos-access/find-nodes';
import type { authenticateAgent } from '../../src/gateways/provider/authenticate-agent';
import { MachineRequestRepository } from '../../src/modules/providers/machines/machine-request.repository';
import { TalosCallers, type TalosCaller } from '../../src/modules/talos-access/talos-callers';
import { newId } from '../../src/platform/ids';
import { createTestApi } from '../support/api';
import { createProviderFixture, type ProviderFixture } from '../support/provider-fixture';
import { TalosProxyFixture } from '../support/talos-proxy-fixture';
import { REQUEST_LISTED_MACHINES } from '../support/request-listed-machines';

const VERSION = '/machine.MachineService/Version';

/** The names of the guard functions that are currently disabled. */
const mockAway = new Set<string>();
jest.mock('../../src/modules/clusters/machines/admit-to-machine', () => {
  const { admitToMachine, ...others } = jest.requireActual<{ admitToMachine: (...all: unknown[]) => void }>(
    '../../src/modules/clusters/machines/admit-to-machine',
  );
  return {
    ...others,
    admitToMachine: (...all: unknown[]): void =>
      mockAway.has('admitToMachine') ? undefined : admitToMachine(...all),
  };
});
jest.mock('../../src/domain/talos-access/check-talos-call', () => {
  const actual = jest.requireActual<{ checkTalosCall: typeof checkTalosCall }>(
    '../../src/domain/talos-access/check-talos-call',
  );
  const letThrough = (call: TalosCall<TalosNode>): object => ({
    kind: 'one',
    node: call.cluster.nodes.find((node) => node.names.includes(call.node[0] ?? '')),
    role: 'os:operator',
  });
  return {
    checkTalosCall: (call: TalosCall<TalosNode>): object =>
      mockAway.has('checkTalosCall') ? letThrough(call) : actual.checkTalosCall(call),
  };
});
jest.mock('../../src/gateways/provider/authenticate-agent', () => {
  const actual = jest.requireActual<{ authenticateAgent: typeof authenticateAgent }>(
    '../../src/gateways/provider/authenticate-agent',
  );
  let last: ReturnType<typeof authenticateAgent>;
  return {
    /** While disabled, this authenticates every caller as the last accepted agent. */
    authenticateAgent: (...all: Parameters<typeof authenticateAgent>) =>
      mockAway.has('authenticateAgent') ? last : (last = actual.authenticateAgent(...all)),
  };
});

afterEach(() => {
  mockAway.clear();
  jest.restoreAllMocks();
});

describe('in the HTTP API, without its guard', () => {
  test('a tenant can exclude a managed machine from replacement', async () => {
    const api = await createTestApi();
    const token = await api.token('acme', 'operator');
    const body = {
      template: `kind: Cluster\nname: shop\nkubernetes:\n  version: v1.31.1\ntalos:\n  version: v1.8.2\n---\nkind: ControlPlane\nmanaged:\n  enabled: true\n  provider: default\n  size: xs\n`,
    };
    await api.send('POST', 'tenants/acme/templates:sync', { token, body });
    await api.sql.query(
      `INSERT INTO cluster_machines (id, tenant_id, cluster_id, set_name, name, role, managed, state, ready)
       SELECT $1, tenant_id, id, 'control-planes', 'cp-1', 'control-plane', true, 'Running', true FROM clusters`,
      [newId()],
    );
    await api.sql.query(REQUEST_LISTED_MACHINES);
    const keep = async (): Promise<unknown> => {
      const path = 'tenants/acme/clusters/shop/machines/cp-1:keep';
      const { status, body: answer } = await api.send('POST', path, { token, body: { reason: 'to try' } });
      return [status, answer.code];
    };
    expect(await keep()).toEqual([403, 'MANAGED_RESOURCE']);
    mockAway.add('admitToMachine');
    expect(await keep()).toEqual([200, undefined]);
    await api.close();
  });
});

describe('at the Talos proxy, without its guard', () => {
  let world: TalosProxyFixture;
  beforeAll(async () => {
    world = await TalosProxyFixture.start();
  });
  afterAll(() => world.stop());

  test('on calls, a viewer reaches a machine as os:operator', async () => {
    const client = world.client(await world.talosconfig('acme', 'viewer'));
    const comesAs = async (): Promise<unknown> => {
      await client.call(VERSION, { node: 'worker-1' });
      return world.machines['worker-1'].received.at(-1)?.metadata['talos-role'];
    };
    expect(await comesAs()).toBe('os:reader');
    mockAway.add('checkTalosCall');
    expect(await comesAs()).toBe('os:operator');
  });

  test("on callers, a tenant reaches another tenant's machine", async () => {
    const node = { node: 'their-worker' };
    const otherCaller = await world.talosconfig('acme', 'admin');
    expect(await world.client(otherCaller).refusal(VERSION, node)).toMatch(/^NOT_FOUND/);
    const owner = world.client(await world.talosconfig('globex', 'admin'));
    const find = jest.spyOn(TalosCallers.prototype, 'find');
    await owner.call(VERSION, node);
    const theirs = (await find.mock.results[0]?.value) as TalosCaller;
    find.mockResolvedValue(theirs);
    expect(String(await world.client(otherCaller).call(VERSION, node))).toContain('v-of-their-worker');
  });
});

describe('at the provider gateway, without its guard', () => {
  let world: ProviderFixture;
  beforeAll(async () => {
    world = await createProviderFixture();
  });
  afterAll(() => world.close());

  test('on agents, a revoked agent can claim work', async () => {
    const victim = await world.provider(await world.tenant('tenant'));
    const agent = await world.join(victim);
    const requestId = await world.request(victim);
    const revoke = (at: string): Promise<unknown> =>
      world.sql(`UPDATE provider_agents SET revoked_at = ${at} WHERE id = $1`, [agent.agentId]);
    await revoke('now()');
    expect((await agent.refusal('claimMachineRequest', { requestId })).status).toBe('UNAUTHENTICATED');
    await revoke('NULL');
    expect(await agent.offered()).toEqual([requestId]);
    await revoke('now()');
    mockAway.add('authenticateAgent');
    expect((await agent.claim(requestId)).lease).toBeDefined();
  });

  test('on requests, an agent can claim those of another provider', async () => {
    const tenantId = await world.tenant('tenant');
    const victim = await world.provider(tenantId);
    const requestId = await world.request(victim);
    const otherCaller = await world.join(await world.provider(tenantId));
    expect((await otherCaller.refusal('claimMachineRequest', { requestId })).status).toBe('NOT_FOUND');
    const { claim } = MachineRequestRepository.prototype;
    jest.spyOn(MachineRequestRepository.prototype, 'claim').mockImplementation(function (
      this: MachineRequestRepository,
      tx,
      claimant,
      ...rest
    ) {
      return claim.call(this, tx, { ...claimant, providerId: victim.id }, ...rest);
    });
    expect((await otherCaller.claim(requestId)).lease).toBeDefined();
  });
});

/** Each server file that refuses a caller, with the test that fails if it stops doing so. Add new guards here. */
const GUARDS: Readonly<Record<string, string>> = {
  'modules/link/link-refusals.ts': 'isolation/link.spec.ts',
  'gateways/discovery/known-clusters.ts': 'isolation/discovery.spec.ts',
  'domain/access/change-role.ts': 'integration/talos-proxy.spec.ts',
  'domain/access/decide-access.ts': 'isolation/rest.spec.ts',
  'domain/talos-access/find-nodes.ts': 'integration/talos-proxy.spec.ts',
  'domain/talos-access/check-talos-call.ts': 'isolation/guards-inside.spec.ts',
  'gateways/provider/authenticate-agent.ts': 'isolation/guards-inside.spec.ts',
  'gateways/talos-proxy/talos-proxy.ts': 'isolation/talos-proxy.spec.ts',
  'infrastructure/oidc/explain-failure.ts': 'integration/login-failures.spec.ts',
  'infrastructure/oidc/oidc-identity-providers.ts': 'integration/api-login.spec.ts',
  'modules/tenancy/token.repository.ts': 'integration/api-login.spec.ts',
  'modules/access/access.guard.ts': 'isolation/guards.spec.ts',
  'modules/access/authenticator.ts': 'isolation/guards.spec.ts',
  'modules/access/credential.ts': 'integration/api-browser-session.spec.ts',
  'modules/autoscaling/autoscaled-pools.ts': 'isolation/autoscaler-rpc.spec.ts',
  'modules/backups/create-backup-download.command.ts': 'integration/api-backup-download.spec.ts',
  'modules/browser-sessions/browser-sessions.controller.ts': 'integration/api-browser-session.spec.ts',
  'modules/browser-sessions/open-browser-session.command.ts': 'integration/api-browser-session.spec.ts',
  'modules/clusters/machines/admit-to-machine.ts': 'isolation/guards-inside.spec.ts',
  'modules/clusters/commands/issue-kubeconfig.command.ts': 'integration/api-kubeconfigs.spec.ts',
  'modules/logs/audit-uploads.ts': 'isolation/kubernetes-audit.spec.ts',
  'modules/logs/read-logs.query.ts': 'isolation/kubernetes-audit.spec.ts',
  'domain/access/cluster-not-found.ts': 'integration/api-cluster-tokens.spec.ts',
  'modules/templates/restore-admission.ts': 'isolation/exports.spec.ts',
  'modules/identity/create-login.command.ts': 'integration/api-login.spec.ts',
  'infrastructure/oidc/person-of.ts': 'integration/people.spec.ts',
  'modules/identity/choose-login.ts': 'integration/people.spec.ts',
  'modules/tenancy/role-changes.ts': 'integration/people.spec.ts',
  'domain/access/workload.ts': 'integration/job-logins.spec.ts',
  'infrastructure/oidc/job-of.ts': 'integration/job-logins.spec.ts',
  'modules/identity/workload-sign-in.ts': 'integration/job-logins.spec.ts',
  'modules/identity/sign-in.ts': 'integration/api-login.spec.ts',
  'modules/providers/agents/agent-registration.ts': 'isolation/provider-rpc.spec.ts',
  'domain/access/check-kubernetes-read.ts': 'isolation/support-access.spec.ts',
  'gateways/talos-proxy/kubernetes-reads.ts': 'isolation/support-access.spec.ts',
  'modules/talos-access/issue-support-access.command.ts': 'isolation/support-access.spec.ts',
  'modules/talos-access/kubernetes-admission.ts': 'isolation/support-access.spec.ts',
  'modules/tenants/tenants.query.ts': 'integration/api-lifetimes.spec.ts',
  'modules/watch/watch-hub.ts': 'integration/api-watch.spec.ts',
  'modules/watch/watch-session.ts': 'integration/api-watch.spec.ts',
};

test('every denial comes from a tested guard', () => {
  const root = path.resolve(__dirname, '../../src');
  const server =
    /^(app|domain|gateways|infrastructure|modules|platform|reconcile)\/(?!shared).*(?<!spec)\.ts$/;
  const refusing = readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((file) => server.test(file))
    .filter((file) =>
      /(DomainError\(|\? |: )\s*'(forbidden|unauthenticated)'/.test(
        readFileSync(path.join(root, file), 'utf8'),
      ),
    );
  expect(refusing.sort()).toEqual(Object.keys(GUARDS).sort());
  const missing = Object.values(GUARDS).filter((spec) => !existsSync(path.resolve(__dirname, '..', spec)));
  expect(missing).toEqual([]);
});
