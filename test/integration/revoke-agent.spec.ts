/** Tests that a revoked agent cannot come back with its join token, and that the other agents are named. */
import type { AddressInfo } from 'node:net';
import { createCertificateRequest } from '../../src/agent/sdk/agent-identity';
import { seedInstallation } from '../../src/app/seed-installation';
import { AuditLog } from '../../src/database/audit-log';
import { Outbox } from '../../src/database/outbox';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { TenantUnitOfWork } from '../../src/database/tenant-unit-of-work';
import {
  AgentRegistration,
  type RegisteredAgent,
} from '../../src/modules/providers/agents/agent-registration';
import { ProviderAgentRepository } from '../../src/modules/providers/agents/provider-agent.repository';
import { ProviderCa } from '../../src/modules/providers/agents/provider-ca';
import { ProviderRepository } from '../../src/modules/providers/agents/provider.repository';
import { newId } from '../../src/platform/ids';
import { FakeTerminal } from '../fakes/terminal';
import { createTestApi, type TestApi } from '../support/api';

const INVALID = { code: 'JOIN_TOKEN_INVALID' };
let api: TestApi;
let token: string;
let directory: ProviderRepository;

beforeAll(async () => {
  api = await createTestApi();
  token = await api.token('platform', 'platform-admin');
  await api.app.listen(0, '127.0.0.1');
  directory = new ProviderRepository(api.app.get(SystemPrisma));
});
afterAll(() => api.close());

async function register(agentName: string, joinToken: string): Promise<RegisteredAgent> {
  const { app } = api;
  const registration = new AgentRegistration(
    directory,
    app.get(ProviderCa),
    app.get(TenantUnitOfWork),
    new ProviderAgentRepository(),
    app.get(AuditLog),
    app.get(Outbox),
  );
  const { certificateRequestPem } = await createCertificateRequest(agentName);
  return registration.register({
    joinToken,
    certificateRequestPem,
    agentName,
    softwareVersion: '1',
    contractVersions: [],
    callId: newId(),
  });
}

const providers = 'tenants/platform/providers';
async function providerWithTokens(name: string): Promise<[string, string]> {
  await api.send('POST', providers, { token, body: { name } });
  const create = async (): Promise<string> =>
    (await api.send('POST', `${providers}/${name}/join-tokens`, { token, body: {} })).body.token;
  return [await create(), await create()];
}
const revoke = (provider: string, agent: string) =>
  api.send('DELETE', `${providers}/${provider}/agents/${agent}`, { token });

async function revokeByCli(provider: string, agent: string): Promise<[exitCode: number, stderr: string]> {
  const terminal = new FakeTerminal();
  const { port } = api.app.getHttpServer().address() as AddressInfo;
  Object.assign(terminal.env, { QUORATE_ENDPOINT: `http://127.0.0.1:${port}`, QUORATE_TOKEN: token });
  const exitCode = await terminal.run('provider', 'revoke-agent', provider, agent);
  terminal.remove();
  return [exitCode, terminal.stderr];
}

test('revokes the join token that the agent used, and names the agents that share it', async () => {
  const [shared, other] = await providerWithTokens('rack');
  await register('stolen', shared);
  const twin = await register('twin', shared);
  await register('apart', other);

  expect(await revokeByCli('rack', 'stolen')).toEqual([
    0,
    expect.stringMatching(/need a new join token.*: twin\n/),
  ]);
  await expect(register('stolen', shared)).rejects.toMatchObject(INVALID);
  await expect(register('renamed', shared)).rejects.toMatchObject(INVALID);
  expect(await directory.findAgent(twin.providerId, twin.agentId)).toBeDefined();
  await register('twin', other);
  expect((await api.send('GET', `${providers}/rack/agents`, { token })).body.items).toMatchObject([
    { name: 'apart', joinTokenRevoked: false },
    { name: 'stolen', joinTokenRevoked: true },
    { name: 'twin', joinTokenRevoked: false },
  ]);
});

test('revokes every token that it can have used, if an earlier release registered it', async () => {
  const tokens = await providerWithTokens('lab');
  await register('old', tokens[0]);
  await api.sql.query(
    `UPDATE provider_agents SET join_token_id = NULL, join_token_used_at = NULL WHERE name = 'old'`,
  );
  await revoke('lab', 'old');
  for (const joinToken of tokens) {
    await expect(register('old', joinToken)).rejects.toMatchObject(INVALID);
  }
});

test('does not claim to have revoked a join token that is no longer stored', async () => {
  const [gone, other] = await providerWithTokens('shed');
  await register('first', gone);
  await register('second', other);
  await revoke('shed', 'second');
  await api.sql.query(
    `DELETE FROM provider_join_tokens WHERE id = (SELECT join_token_id FROM provider_agents WHERE name = 'first')`,
  );
  expect(await revokeByCli('shed', 'first')).toEqual([0, 'Revoked the agent first of shed\n']);
});

test('tells an agent that is already revoked from one that does not exist', async () => {
  const [joinToken] = await providerWithTokens('barn');
  await register('lost', joinToken);
  await revoke('barn', 'lost');
  expect(await revokeByCli('barn', 'lost')).toEqual([4, expect.stringContaining('lost is already revoked')]);
  expect(await revokeByCli('barn', 'last')).toEqual([4, expect.stringContaining('there is no agent last')]);
});

test('a seed does not revive the revoked token, but warns of it, and a new value works', async () => {
  const seed = (joinToken: string): Promise<string[]> =>
    seedInstallation({
      DATABASE_SYSTEM_URL: api.database.systemUrl,
      SEED_JSON: JSON.stringify({
        operatorToken: 'qt_the-operator-token-of-this-test',
        hiddenProviderJoinToken: 'qj_the-hidden-token-of-this-test',
        workerProvider: { joinToken, isSimulated: false },
      }),
    });
  const warning = expect.stringContaining('provider workers is ignored');
  const first = 'qj_the-first-token-of-the-workers';
  const second = 'qj_the-second-token-of-the-workers';
  expect(await seed(first)).not.toContainEqual(warning);
  await register('workers-1', first);
  await revoke('workers', 'workers-1');
  expect(await seed(first)).toContainEqual(warning);
  await expect(register('workers-1', first)).rejects.toMatchObject(INVALID);
  expect(await seed(second)).not.toContainEqual(warning);
  await register('workers-1', second);
});
