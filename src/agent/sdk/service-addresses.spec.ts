import type { SyncServiceAddressesRequest } from '../../generated/proto/quorate/provider/v1/provider';
import { LocalAddresses } from '../check/local-addresses';
import { UnfilteredAddresses } from '../providers/simulated/unfiltered-addresses';
import { AgentLog } from './agent-log';
import type { AgentSession } from './agent-session';
import { ProviderError } from './infra-provider';
import { ServiceAddressSync } from './service-addresses';

const OWN = [{ address: '192.0.2.9', clusterId: 'shop' }];

let server: LocalAddresses;
let isAway: boolean;
let firewalls: UnfilteredAddresses;
let sync: ServiceAddressSync;

async function heartbeat(): Promise<void> {
  sync.heard(server.revision);
  await sync.running;
}

beforeEach(async () => {
  server = new LocalAddresses();
  isAway = false;
  firewalls = new UnfilteredAddresses({ first: '192.0.2.9', last: '192.0.2.10' });
  const call = async (_: unknown, request: SyncServiceAddressesRequest) =>
    isAway ? Promise.reject(new Error('unavailable')) : server.sync(request);
  sync = new ServiceAddressSync(firewalls, {
    session: { call: call as AgentSession['call'] },
    log: new AgentLog(() => undefined),
    stopping: new AbortController().signal,
    intervalMs: 0,
  });
  server.assign(OWN);
  await heartbeat();
});

it('unchanged addresses are applied again, without a further call to the server', async () => {
  const calls = server.reports.length;
  await firewalls.assign([]);
  await heartbeat();
  expect([await firewalls.list(), server.reports.length]).toEqual([OWN, calls]);
});

it('an agent that cannot fetch a newer list does not apply its old one', async () => {
  server.assign([]);
  await firewalls.assign([]);
  isAway = true;
  await heartbeat();
  expect(await firewalls.list()).toEqual([]);
});

it('a heartbeat without a revision changes nothing', async () => {
  await firewalls.assign([]);
  sync.heard(undefined);
  await sync.running;
  expect(await firewalls.list()).toEqual([]);
});

it('firewalls that cannot be read are reported without a list, and are a problem from the second time', async () => {
  firewalls.list = () => Promise.reject(new ProviderError('DEPENDENCY', 'a host is offline'));
  server.assign([]);
  await heartbeat();
  expect([server.reports.at(-1)?.revision, server.report, sync.problem]).toEqual([
    server.revision,
    undefined,
    undefined,
  ]);
  await heartbeat();
  expect(sync.problem).toBe('cannot update the service addresses: a host is offline');
});

it('a list that could not be applied is not reported as applied', async () => {
  firewalls.assign = () => Promise.reject(new Error('refused'));
  server.assign([]);
  await heartbeat();
  expect(server.reports.at(-1)?.revision).toBe(server.revision - 1n);
});

it("the server's warning is the problem until it ends", async () => {
  server.warning = 'the range overlaps';
  server.assign(OWN);
  await heartbeat();
  expect(sync.problem).toBe('the range overlaps');
  server.warning = undefined;
  await heartbeat();
  expect(sync.problem).toBeUndefined();
});
