/** `quorate-admin ca replace`, with the real provider gateway and agent. */
import { Test, type TestingModule } from '@nestjs/testing';
import { Command } from 'commander';
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { Agent } from '../../src/agent/sdk/agent';
import { AgentLog } from '../../src/agent/sdk/agent-log';
import type { InfraProvider } from '../../src/agent/sdk/infra-provider';
import { declareCa } from '../../src/app/admin/ca-commands';
import { PlatformModule } from '../../src/app/platform.module';
import { ProvidersRoleModule } from '../../src/app/providers.module';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { readClusterRecords } from '../../src/database/statements/read-cluster-records';
import { IssuedAutoscalerCertificates } from '../../src/infrastructure/pki/issued-autoscaler-certificates';
import { StoredAccessCa } from '../../src/infrastructure/pki/stored-access-ca';
import { StoredProviderCa } from '../../src/infrastructure/pki/stored-provider-ca';
import { StoredTalosProxyCa } from '../../src/infrastructure/pki/stored-talos-proxy-ca';
import { loadConfig } from '../../src/platform/config/config';
import { Lifecycle } from '../../src/platform/lifecycle/lifecycle';
import { Metrics } from '../../src/platform/metrics/metrics';
import { SecretRepository } from '../../src/reconcile/ports/secret.repository';
import { createTestApi, managedTemplate, type TestApi } from '../support/api';
import { freePort } from '../support/free-port';
import { eventually } from '../support/reconcile-fixture';
import { newSecrets, temporaryDirectory } from '../support/simulated-cloud';

const now = (): Date => new Date();
let api: TestApi;
let env: Record<string, string>;
let store: SecretRepository;
let admin: string;

beforeAll(async () => {
  api = await createTestApi();
  store = api.app.get(SecretRepository);
  admin = await api.token('acme', 'admin');
  env = {
    DATABASE_URL: api.database.appUrl,
    DATABASE_SYSTEM_URL: api.database.systemUrl,
    SECRETS_KEY: Buffer.alloc(32, 7).toString('base64'),
    LOG_LEVEL: 'silent',
    LISTEN_HOST: '127.0.0.1',
    PROVIDER_PORT: String(await freePort()),
  };
});
afterAll(() => api.close());

async function replace(ca: string, settings = env, reason = 'it has leaked'): Promise<string> {
  const lines: string[] = [];
  const program = new Command().exitOverride().configureOutput({ writeErr: () => undefined });
  declareCa(program, settings, (line) => lines.push(line));
  await program.parseAsync(['ca', 'replace', ca, '--reason', reason], { from: 'user' });
  return lines.join('\n');
}

/** The CAs, as a process that starts now would have them. */
const cas = async (): Promise<Record<string, string>> => ({
  provider: await new StoredProviderCa(store, now).caPem(),
  'talos-proxy': await new StoredTalosProxyCa(store, now).caPem(),
  access: await new StoredAccessCa(store, now).caPem(),
});

test.each(['provider', 'talos-proxy', 'access'])(
  'replaces only the %s CA, prints its fingerprint and is audited',
  async (name) => {
    const before = await cas();
    const output = await replace(name);
    const after = await cas();
    expect(Object.keys(after).filter((ca) => after[ca] !== before[ca])).toEqual([name]);
    expect(output).toContain(new X509Certificate(after[name] ?? '').fingerprint256);
    const { rows } = await api.sql.query(`SELECT action, detail FROM audit_events WHERE object = $1`, [
      `ca/${name}`,
    ]);
    const former = new X509Certificate(before[name] ?? '').fingerprint256;
    expect(rows).toEqual([{ action: 'ca.replace', detail: { reason: 'it has leaked', former } }]);
  },
);

test('an unknown CA, an empty reason and a wrong SECRETS_KEY replace nothing', async () => {
  const before = await cas();
  await expect(replace('cluster')).rejects.toThrow('Allowed choices are provider, talos-proxy, access');
  await expect(replace('provider', env, ' ')).rejects.toThrow('--reason');
  await expect(
    replace('provider', { ...env, SECRETS_KEY: Buffer.alloc(32, 8).toString('base64') }),
  ).rejects.toThrow('key');
  expect(await cas()).toEqual(before);
});

test("a running worker sees a new provider CA in a cluster's records, and issues from it", async () => {
  await api.send('POST', 'tenants/acme/templates:sync', {
    token: admin,
    body: { template: managedTemplate('shop') },
  });
  const system = api.app.get(SystemPrisma);
  const { id } = await system.cluster.findFirstOrThrow();
  const certificates = new IssuedAutoscalerCertificates(store, now);
  const secrets = await newSecrets();
  await certificates.issue(id, secrets);
  const before = (await readClusterRecords(system, id))?.providerCaRevision ?? 0;
  await replace('provider');
  expect((await readClusterRecords(system, id))?.providerCaRevision).toBe(before + 1);
  expect((await certificates.issue(id, secrets)).quorateCa).toBe((await cas())['provider']);
});

test("after a restart, an agent's old certificate cannot be renewed, and it registers with the new CA", async () => {
  const { dir, remove } = temporaryDirectory();
  const caFile = path.join(dir, 'ca.pem');
  await api.send('POST', 'tenants/acme/providers', { token: admin, body: { name: 'rack' } });
  const created = await api.send('POST', 'tenants/acme/providers/rack/join-tokens', {
    token: admin,
    body: {},
  });

  /** Starts the gateway and the agent, and returns the ID under which the agent sends a heartbeat. */
  async function runBoth(): Promise<string> {
    writeFileSync(caFile, (await cas())['provider'] ?? '');
    await api.sql.query('UPDATE provider_agents SET last_heartbeat_at = NULL');
    const imports = [PlatformModule.withConfig(loadConfig(env), new Metrics()), ProvidersRoleModule];
    const role: TestingModule = await (await Test.createTestingModule({ imports }).compile()).init();
    await role.get(Lifecycle).start();
    const agent = new Agent({
      provider: { list: () => Promise.resolve([]) } as unknown as InfraProvider,
      endpoint: `localhost:${env['PROVIDER_PORT']}`,
      caFile,
      joinToken: created.body.token,
      name: 'one',
      softwareVersion: '1',
      stateDir: dir,
      log: new AgentLog(() => undefined),
      drainMs: 200,
    });
    agent.start();
    try {
      const alive = 'SELECT id FROM provider_agents WHERE last_heartbeat_at IS NOT NULL';
      return await eventually(
        'a heartbeat',
        async () => (await api.sql.query<{ id: string }>(alive)).rows[0]?.id,
      );
    } finally {
      await agent.stop();
      await role.get(Lifecycle).stop();
      await role.close();
    }
  }

  try {
    const first = await runBoth();
    expect(await runBoth()).toBe(first);
    await replace('provider');
    expect(await runBoth()).not.toBe(first);
  } finally {
    remove();
  }
});
