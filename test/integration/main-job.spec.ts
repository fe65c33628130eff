/**
 * Takes one cluster through its life with the API, a worker, the provider gateway and a polling agent. Only the machines
 * are simulated. The tests run in order.
 */
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { TestingModule } from '@nestjs/testing';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { SimulatedProvider } from '../../src/agent/providers/simulated/simulated-provider';
import { Agent } from '../../src/agent/sdk/agent';
import { AgentLog } from '../../src/agent/sdk/agent-log';
import { DiscoveryModule } from '../../src/app/discovery.module';
import { ProvidersRoleModule } from '../../src/app/providers.module';
import { seedInstallation } from '../../src/app/seed-installation';
import { ProviderCa } from '../../src/modules/providers/agents/provider-ca';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { PollLimit } from '../../src/reconcile/runtime/reconcile-loop';
import type { SimulatedDataCenter } from '../../src/simulator/simulated-data-center';
import { send, startApi, type Answered } from '../support/api';
import { createTestDatabase, type TestDatabase } from '../support/database';
import { freePort } from '../support/free-port';
import { eventually } from '../support/reconcile-fixture';
import { startDataCenter, temporaryDirectory } from '../support/simulated-cloud';
import { startWorker, stopWorker } from '../support/worker';

const SEED = {
  operatorToken: `qt_${'o'.repeat(43)}`,
  demoToken: `qt_${'d'.repeat(43)}`,
  hiddenProviderJoinToken: `qj_${'h'.repeat(43)}`,
  demoProviderJoinToken: `qj_${'l'.repeat(43)}`,
};
const CLUSTER = 'clusters/shop';
/** Below a test's timeout, so that a failure shows the operation. */
const OPERATION_MS = 100_000;

const temporary = temporaryDirectory();
let database: TestDatabase;
let dataCenter: SimulatedDataCenter;
let api: NestFastifyApplication;
let worker: TestingModule;
let agent: Agent;

beforeAll(async () => {
  database = await createTestDatabase();
  const discoveryPort = String(await freePort());
  const discoveryUrl = `http://127.0.0.1:${discoveryPort}/`;
  dataCenter = await startDataCenter(path.join(temporary.dir, 'machines'), { discoveryUrl });
  const env = {
    DATABASE_URL: database.appUrl,
    DATABASE_SYSTEM_URL: database.systemUrl,
    SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
    LOG_LEVEL: 'silent',
    LISTEN_HOST: '127.0.0.1',
    PROVIDER_PORT: String(await freePort()),
    DISCOVERY_PORT: discoveryPort,
    DISCOVERY_URL: discoveryUrl,
    IMAGE_FACTORY_URL: dataCenter.info().imageFactory,
    MACHINE_OUTAGE_SECONDS: '1',
    BACKUP_DIR: path.join(temporary.dir, 'backups'),
    BACKUP_DRILLS: 'false',
  };
  await seedInstallation({ ...env, SEED_JSON: JSON.stringify(SEED) });
  api = await startApi(database, env);
  worker = await startWorker(env, {
    modules: [DiscoveryModule, ProvidersRoleModule],
    override: (builder) => builder.overrideProvider(PollLimit).useValue({ longestPollMs: 500 }),
  });
  const caFile = path.join(temporary.dir, 'ca.pem');
  writeFileSync(caFile, await worker.get(ProviderCa).caPem());
  agent = new Agent({
    provider: new SimulatedProvider({ url: dataCenter.url, token: 'test-token', site: 'platform' }),
    endpoint: `localhost:${env.PROVIDER_PORT}`,
    caFile,
    joinToken: SEED.hiddenProviderJoinToken,
    name: 'platform-1',
    softwareVersion: '1.0.0',
    stateDir: path.join(temporary.dir, 'agent'),
    log: new AgentLog(() => undefined),
    drainMs: 200,
  });
  agent.start();
});
afterAll(async () => {
  await agent.stop();
  await stopWorker(worker);
  await api.get(Lifecycle).stop();
  await api.close();
  await dataCenter.stop();
  await database.drop();
  temporary.remove();
});

const callAs =
  (token: string) =>
  (method: 'GET' | 'POST' | 'DELETE', url: string, body?: object): Promise<Answered> =>
    send(api, method, `tenants/demo/${url}`, { token, body });
const tenant = callAs(SEED.demoToken);
const operator = callAs(SEED.operatorToken);

const sync = (talos: string, patches = '[]'): Promise<Answered> =>
  tenant('POST', 'templates:sync', {
    template: `kind: Cluster
name: shop
kubernetes: { version: v1.34.3 }
talos: { version: v${talos} }
patches: ${patches}
---
kind: ControlPlane
managed: { enabled: true, size: m }
`,
  });

/** Fails at once after a failed operation, because each test needs the cluster of the one before it. */
let lastOperation: object = { state: 'Succeeded' };
beforeEach(() => expect(lastOperation).toMatchObject({ state: 'Succeeded' }));

async function succeeds({ status, body }: Answered): Promise<void> {
  expect({ status, body }).toMatchObject({ status: 202 });
  const hasEnded = async (): Promise<boolean> => {
    const { body: operation } = await tenant('GET', `operations/${body.id}`);
    lastOperation = operation;
    return operation.finishedAt !== null;
  };
  await eventually('the operation ends', hasEnded, OPERATION_MS).finally(() =>
    expect(lastOperation).toMatchObject({ state: 'Succeeded' }),
  );
}

const refs = (): string[] => dataCenter.list().map(({ ref }) => ref);
const talosVersions = (): string[] => dataCenter.list().map(({ talosVersion }) => talosVersion);

async function expectThreeReadyMachines(): Promise<void> {
  await eventually('Ready', async () => (await tenant('GET', CLUSTER)).body.state === 'Ready', OPERATION_MS);
  expect((await tenant('GET', `${CLUSTER}/machines`)).body.items).toMatchObject(
    Array(3).fill({ ready: true }),
  );
  expect(dataCenter.list()).toMatchObject(Array(3).fill({ site: 'platform', stage: 'running' }));
}

test('a template becomes a Ready cluster on three machines that the agent has created', async () => {
  await succeeds(await sync('1.13.8'));
  await expectThreeReadyMachines();
  expect(talosVersions()).toEqual(['1.13.8', '1.13.8', '1.13.8']);
});

test('a newer Talos version in the template upgrades each machine in place', async () => {
  const before = refs();
  await succeeds(await sync('1.13.9'));
  await expectThreeReadyMachines();
  expect([refs(), talosVersions()]).toEqual([before, ['1.13.9', '1.13.9', '1.13.9']]);
});

test.each([
  ['the former Talos version', () => sync('1.13.8'), 409, 'DOWNGRADE_REFUSED'],
  [
    "a patch of the platform's etcd settings",
    () => sync('1.13.9', '[{ name: etcd, inline: { cluster: { etcd: { extraArgs: { a: b } } } } }]'),
    422,
    'PATCH_RESERVED_FIELD',
  ],
])('a template with %s is refused, and changes nothing', async (_, change, status, code) => {
  const answer = await change();
  expect([answer.status, answer.body.errors]).toMatchObject([status, [{ code }]]);
  expect((await tenant('GET', CLUSTER)).body).toMatchObject({ talosVersion: '1.13.9', generation: 2 });
});

test("an operator's repair replaces one machine, and keeps the other two", async () => {
  const [broken, ...others] = dataCenter.list();
  const reason = 'its disk is failing';
  await succeeds(await operator('POST', `${CLUSTER}/machines/${broken?.hostname}:remediate`, { reason }));
  await eventually('the old machine is destroyed', () => !refs().includes(broken?.ref ?? ''), OPERATION_MS);
  await expectThreeReadyMachines();
  expect(refs()).toEqual(expect.arrayContaining(others.map(({ ref }) => ref)));
});

test('a deletion removes the cluster, and the agent destroys its machines', async () => {
  await succeeds(await tenant('DELETE', CLUSTER));
  expect([(await tenant('GET', CLUSTER)).status, refs()]).toEqual([404, []]);
});
