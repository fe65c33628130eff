/** Provider agents get no work from a database that may be older than the machines. */
import { createProviderFixture, type ProviderFixture } from '../support/provider-fixture';

const LOSS = `'{"timeline": "t", "since": "2026-01-01T10:00:00Z", "until": "2026-01-01T10:07:00Z"}'`;

let world: ProviderFixture;
beforeAll(async () => {
  world = await createProviderFixture();
});
afterAll(() => world.close());

test.each([
  ['has failed over and is unchecked', `incarnation = 'the former primary'`, 'DATABASE_UNCHECKED'],
  ['has lost changes', `loss = ${LOSS}`, 'DATABASE_OUTDATED'],
])(
  'while the database %s, an agent can only send heartbeats, and a forgotten one waits',
  async (_, state, code) => {
    const provider = await world.provider(await world.tenant('tenant'));
    const agent = await world.join(provider);
    const forgotten = await world.join(provider);
    const requestId = await world.request(provider);
    await world.sql('DELETE FROM provider_agents WHERE id = $1', [forgotten.agentId]);
    const heartbeat = { softwareVersion: '1', inFlight: 0 };

    await world.sql(`UPDATE journal_check SET ${state}`);
    const refusals = [
      await agent.refusal('claimMachineRequest', { requestId }),
      await agent.refusal('pollPowerOperations', { waitSeconds: 0, maxOperations: 1 }),
      await forgotten.refusal('heartbeat', heartbeat),
    ];
    expect(refusals).toMatchObject(Array(3).fill({ status: 'UNAVAILABLE', code }));
    await expect(world.join(provider)).rejects.toThrow('UNAVAILABLE');
    expect(await agent.call('heartbeat', heartbeat)).toMatchObject({ nextHeartbeatSeconds: 10 });

    await world.sql('UPDATE journal_check SET incarnation = database_incarnation(), loss = NULL');
    expect(await agent.claimToken(requestId)).toBe(1n);
    expect(await forgotten.refusal('heartbeat', heartbeat)).toMatchObject({ code: 'AGENT_UNKNOWN' });
  },
);
