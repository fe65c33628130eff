import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { until } from '../../../test/support/simulated-cloud';
import { LocalProviderService } from '../check/local-provider-service';
import { Agent } from './agent';
import { AgentLog } from './agent-log';
import type { ProviderState } from './infra-provider';

let service: LocalProviderService;
let dir: string;
let agents: Agent[];
beforeEach(async () => {
  service = await LocalProviderService.create();
  dir = mkdtempSync(path.join(tmpdir(), 'state-'));
  agents = [];
  await service.arrive();
  writeFileSync(path.join(dir, 'ca.pem'), service.caPem);
});
afterEach(async () => {
  await Promise.all(agents.map((agent) => agent.stop()));
  service.goAway();
  rmSync(dir, { recursive: true });
});

/** Returns the states that the agent's provider has been given, and the requests that it has worked on. */
function startAgent(name: string): { agent: Agent; states: ProviderState[]; requests: string[] } {
  const states: ProviderState[] = [];
  const requests: string[] = [];
  const agent = new Agent({
    provider: {
      provision: async ({ request }) => {
        requests.push(request.id);
        return { machineRef: request.name, machineId: request.id, addresses: ['127.0.0.1'] };
      },
      deprovision: async () => undefined,
      useState: (state) => {
        states.push(state);
        return new Promise((resolve) => state.signal.addEventListener('abort', () => resolve()));
      },
    },
    endpoint: service.endpoint,
    caFile: path.join(dir, 'ca.pem'),
    joinToken: service.joinToken,
    name,
    softwareVersion: '0.0.0',
    stateDir: path.join(dir, name),
    log: new AgentLog(() => undefined),
    pollSeconds: 1,
  });
  agents.push(agent);
  agent.start();
  return { agent, states, requests };
}

test('only the holder of the state works, and after its shutdown the next agent has its entries', async () => {
  const first = startAgent('first');
  const state = await until('the first holds the state', () => first.states[0]);
  const second = startAgent('second');
  await Promise.all([
    state.write('a', Buffer.of(1)),
    state.write('b', Buffer.of(2)),
    state.write('a', undefined),
  ]);
  await until('both have registered', () => service.registrations === 2);
  service.ask('one');
  await until('the request is done', () => service.outcomeOf('one'));
  expect([first.requests, second.requests, second.states]).toEqual([['one'], [], []]);
  await first.agent.stop();
  const next = await until('the second holds the state', () => second.states[0]);
  expect([...next.entries]).toEqual([['b', Buffer.of(2)]]);
  expect([service.lacksInventory, service.inventories]).toEqual([true, []]);
});

test('in a server outage the lease expires, and a write waits for the server', async () => {
  service.state.leaseSeconds = 1;
  const { states } = startAgent('first');
  const state = await until('it holds the state', () => states[0]);
  service.goAway();
  const written = state.write('a', Buffer.of(1));
  await until('the lease has expired', () => state.isExpired);
  await service.arrive();
  await written;
  await until('the lease is renewed', () => !state.isExpired);
  expect([states.length, [...service.state.entries.keys()]]).toEqual([1, ['a']]);
});

test('after a platform restore a write is refused, and the provider starts again from the stored entries', async () => {
  const { states } = startAgent('first');
  const state = await until('it holds the state', () => states[0]);
  service.state.revoke();
  service.state.entries.set('restored', Buffer.of(1));
  await expect(state.write('a', Buffer.of(1))).rejects.toThrow();
  expect(state.signal.aborted).toBe(true);
  expect([...(await until('it holds the state again', () => states[1])).entries.keys()]).toEqual([
    'restored',
  ]);
});
