/** The token of a machine request, whether Quorate or the provider has signed it, admits one machine. */
import { createHmac, randomUUID } from 'node:crypto';
import { HANDSHAKE_LIMIT_MS } from '../../src/domain/link/link-state';
import { followRecipe } from '../support/follow-recipe';
import { recipe } from '../support/leak-recipes';
import { booted, createLinkFixture, type LinkFixture } from '../support/link-fixture';

const TAKEN = 'another machine has already joined with this token';
const INVALID = 'the join token is invalid';

let world: LinkFixture;
const providers = { rack: '', other: '' };
beforeAll(async () => {
  world = await createLinkFixture();
  for (const [name, tenant] of [
    ['rack', 'acme'],
    ['other', 'globex'],
  ] as const) {
    await world.send('POST', 'providers', { name }, tenant);
    const { rows } = await world.api.sql.query<{ id: string }>(
      `INSERT INTO provider_states (provider_id, tenant_id) SELECT id, tenant_id FROM providers WHERE name = $1
       RETURNING provider_id AS id`,
      [name],
    );
    providers[name] = rows[0]?.id ?? '';
  }
});
afterAll(() => world.close());
afterEach(() => expect(world.faults).toEqual([]));

function sign(providerId: string, name: string, secret = world.keys.signingSecret(providerId, 0)): string {
  const data = { 'omni.sidero.dev/infra-provider-id': providerId, 'omni.sidero.dev/machine-request': name };
  const signature = createHmac('sha256', secret).update(JSON.stringify(data)).digest('base64');
  return `v2:${btoa(JSON.stringify({ extra_data: data, signature }))}`;
}

/** An open request of the provider `rack`. Its name is its ID. */
async function request(): Promise<string> {
  const id = randomUUID();
  await world.api.sql.query(
    `INSERT INTO machine_requests (id, tenant_id, cluster_id, request_set_id, provider_id, name, spec)
     VALUES ($1::uuid, $2, $1, $1, $3, $1::text, '{}')`,
    [id, world.api.tenantIds.acme, providers.rack],
  );
  return id;
}

describe.each<[string, (id: string) => string]>([
  ['Quorate', (id) => world.keys.token('request', id)],
  ['the provider', (id) => sign(providers.rack, id)],
])('a token that %s has signed', (_, tokenOf) => {
  it('admits no second machine, and the first one again only after its tunnel is down', async () => {
    const token = tokenOf(await request());
    const first = await world.join(booted(token));
    await expect(world.provision(booted(token))).rejects.toThrow(TAKEN);
    await expect(world.provision(booted(token, first.nodeUuid))).rejects.toThrow(TAKEN);
    expect(world.peers.at(first.address)?.publicKey).toBe(first.nodePublicKey);
    world.clock.aheadMs += HANDSHAKE_LIMIT_MS;
    await expect(world.provision(booted(token))).rejects.toThrow(TAKEN);
    expect((await world.join(booted(token, first.nodeUuid))).address).toBe(first.address);
  });

  it('admits the machine that the provider has reported, in place of an earlier one', async () => {
    const id = await request();
    const { address } = await world.join(booted(tokenOf(id)));
    const reported = booted(tokenOf(id));
    await world.api.sql.query(
      `INSERT INTO machines (id, tenant_id, provider_id, request_id, provider_machine_ref, talos_endpoint, kubernetes_endpoint)
       VALUES ($1::uuid, $2, $3, $4, $1::text, '', '')`,
      [reported.nodeUuid, world.api.tenantIds.acme, providers.rack, id],
    );
    await world.provision(reported);
    expect(world.peers.at(address)?.machineId).toBe(reported.nodeUuid);
  });

  it('is refused once its request is withdrawn', async () => {
    const id = await request();
    await world.api.sql.query('UPDATE machine_requests SET deprovision_requested_at = now() WHERE id = $1', [
      id,
    ]);
    await expect(world.provision(booted(tokenOf(id)))).rejects.toThrow(INVALID);
  });
});

it("refuses malformed and forged tokens, and another provider's token for the request", async () => {
  const id = await request();
  const othersSecret = world.keys.signingSecret(providers.other, 0);
  const malformed = ['v2:', `v2:${btoa('null')}`, sign(providers.rack, id).slice(0, -8)];
  const forged = [sign(providers.rack, id, othersSecret), sign(providers.other, id), sign(randomUUID(), id)];
  for (const token of [...malformed, ...forged, sign(providers.rack, 'absent')]) {
    await expect(world.provision(booted(token))).rejects.toThrow(INVALID);
  }
  expect((await world.api.sql.query('SELECT FROM machine_links WHERE request_id = $1', [id])).rowCount).toBe(
    0,
  );
});

it("refuses a provider's unused tokens once one of its agents is revoked, and keeps its joined machines", async () => {
  const joined = await world.join(booted(sign(providers.rack, await request())));
  const unused = sign(providers.rack, await request());
  await world.api.sql.query(
    `INSERT INTO provider_agents (id, tenant_id, provider_id, name, software_version) VALUES ($1, $2, $3, 'a', '1')`,
    [randomUUID(), world.api.tenantIds.acme, providers.rack],
  );
  await followRecipe(world.api, recipe('Provider signing secret', { PROVIDER: 'rack', AGENT: 'a' }));
  await expect(world.provision(booted(unused))).rejects.toThrow(INVALID);
  await world.provision(joined);
});
