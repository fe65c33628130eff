/** Joining by SideroLink: tokens, identity, transports and restarts. */
import { Metadata } from '@grpc/grpc-js';
import { once } from 'node:events';
import { HANDSHAKE_LIMIT_MS } from '../../src/domain/link/link-state';
import { WireGuardOverGRPCServiceService } from '../../src/generated/proto/talos/link/link';
import { LinkPeers } from '../../src/modules/link/link-peers';
import { followRecipe } from '../support/follow-recipe';
import { recipe } from '../support/leak-recipes';
import {
  booted,
  createLinkFixture,
  FakeWireGuard,
  HARDWARE,
  LINK_URL,
  newKey,
  type LinkFixture,
} from '../support/link-fixture';

let world: LinkFixture;
let token: string;
beforeAll(async () => {
  world = await createLinkFixture();
  ({ token } = await world.token({ labels: { site: 'home' } }));
});
afterAll(() => world.close());
afterEach(() => expect(world.faults).toEqual([]));

const rows = async () =>
  (
    await world.api.sql.query(
      `SELECT ${['machines', 'machine_links', 'audit_events', 'outbox'].map((t) => `(SELECT count(*) FROM ${t}) AS ${t}`).join()}`,
    )
  ).rows[0] as object;

it('gives boot options even without an Image Factory, and never lists the token', async () => {
  const { body } = await world.send('POST', 'machine-join-tokens', { grpcTunnel: true });
  const url = `${LINK_URL}/?jointoken=${body.token}&grpc_tunnel=true`;
  expect(body).toMatchObject({
    kernelArgs: expect.arrayContaining([`siderolink.api=${url}`]),
    configDocuments: expect.stringContaining(`apiUrl: ${url}\n`),
    warnings: [expect.stringContaining('IMAGE_FACTORY_URL')],
  });
  const { text } = await world.send('GET', 'machine-join-tokens');
  expect([text.includes(body.id), text.includes(body.token)]).toEqual([true, false]);
});

it('shows a joined machine with its hardware and labels', async () => {
  const { nodeUuid } = await world.join(booted(token));
  await world.send('POST', `machines/${nodeUuid}:label`, { labels: { gpu: 'true' } });
  expect(await world.machine(nodeUuid)).toMatchObject({
    contact: 'maintenance',
    hardware: HARDWARE,
    labels: { site: 'home', gpu: 'true' },
    link: { state: 'Connected', transport: 'udp' },
  });
  const label = (labels: object) => world.send('POST', `machines/${nodeUuid}:label`, { labels });
  expect((await label({ site: null })).body.labels).toEqual({ gpu: 'true' });
  expect((await label({ 'a b': 'c' })).body.code).toBe('REQUEST_INVALID');
});

it('keeps the address of a rebooted machine after its token is revoked, until the machine is removed', async () => {
  const own = await world.token();
  const machine = await world.join(booted(own.token));
  await followRecipe(world.api, recipe('Machine join token', { ID: own.id }));
  await expect(world.provision(booted(own.token))).rejects.toThrow('PERMISSION_DENIED');
  const rebooted = { ...machine, nodePublicKey: newKey() };
  expect((await world.provision(rebooted)).nodeAddressPrefix).toBe(`${machine.address}/64`);
  expect([machine, rebooted].map((m) => world.device.peers.has(m.nodePublicKey))).toEqual([false, true]);

  await followRecipe(world.api, recipe('Machine identity token', { ID: machine.nodeUuid }));
  await world.peers.sync();
  expect(world.device.peers.has(rebooted.nodePublicKey)).toBe(false);
  await expect(world.provision(rebooted)).rejects.toThrow('PERMISSION_DENIED');
});

it('refuses a new machine while its tenant is suspended, and still admits one that had joined', async () => {
  const own = await world.token();
  const known = await world.join(booted(own.token));
  const newcomer = booted(own.token);
  const suspend = (suspension: object | null): Promise<unknown> =>
    world.api.sql.query('UPDATE tenants SET suspension = $1', [suspension]);
  await suspend({ by: 'platform:operator', at: new Date(), reason: 'unpaid' });
  try {
    await expect(world.provision(newcomer)).rejects.toThrow('is suspended');
    await world.provision({ ...known, nodePublicKey: newKey() });
  } finally {
    await suspend(null);
  }
  await world.provision(newcomer);
});

it('refuses bad calls and floods, and leaves no rows', async () => {
  const revoked = await world.token();
  const expired = await world.token();
  await world.send('DELETE', `machine-join-tokens/${revoked.id}`);
  await world.api.sql.query(
    `UPDATE machine_join_tokens SET expires_at = now() - interval '1s' WHERE id = $1`,
    [expired.id],
  );
  const before = await rows();
  const lookups = jest.spyOn(world.links, 'findGrant');
  for (const forged of [undefined, '', 'qm_x', `${token}A`, token.replace('qm_', 'qr_')]) {
    await expect(world.provision(booted(forged))).rejects.toThrow('PERMISSION_DENIED');
  }
  await expect(world.provision(booted(token, 'not-a-uuid'))).rejects.toThrow('INVALID_ARGUMENT');
  await expect(world.provision({ ...booted(token), nodePublicKey: 'remove' })).rejects.toThrow(
    'INVALID_ARGUMENT',
  );
  await expect(world.provision({ ...booted(token), talosVersion: 'v'.repeat(5000) })).rejects.toThrow(
    'RESOURCE_EXHAUSTED',
  );
  expect(lookups).not.toHaveBeenCalled();

  await expect(world.provision(booted(expired.token))).rejects.toThrow('PERMISSION_DENIED');
  const frozen = jest.spyOn(performance, 'now').mockReturnValue(performance.now());
  const flood = await Promise.allSettled(
    Array.from({ length: 300 }, () => world.provision(booted(revoked.token))),
  );
  frozen.mockRestore();
  expect(flood.filter(({ status }) => status === 'rejected')).toHaveLength(300);
  expect(lookups).toHaveBeenCalledTimes(1 + 100);
  expect(await rows()).toEqual(before);
});

it('applies the machine quota to concurrent joins', async () => {
  await world.api.sql.query('INSERT INTO tenant_quotas (tenant_id, machines) VALUES ($1, 2)', [
    world.api.tenantIds.globex,
  ]);
  const own = await world.token({}, 'globex');
  const ends = await Promise.allSettled([1, 2, 3, 4].map(() => world.provision(booted(own.token))));
  expect(ends.filter(({ status }) => status === 'fulfilled')).toHaveLength(2);
});

it('refuses a duplicate UUID and shows the conflict', async () => {
  const first = await world.join(booted(token));
  await expect(world.provision(booted(token, first.nodeUuid.toUpperCase()))).rejects.toThrow(
    'another machine has joined',
  );
  await expect(world.provision({ ...first, nodeUniqueToken: '', wireguardOverGrpc: true })).rejects.toThrow(
    'another machine has joined',
  );
  expect(world.peers.at(first.address)).toMatchObject({ publicKey: first.nodePublicKey, relayAddress: null });
  expect(await world.machine(first.nodeUuid)).toMatchObject({ conflictAt: expect.any(String) });
});

it('lets a free machine that rebooted from its ISO rejoin, without its former labels', async () => {
  const before = await world.join(booted(token));
  await world.send('POST', `machines/${before.nodeUuid}:label`, { labels: { trusted: 'true' } });
  world.clock.aheadMs += HANDSHAKE_LIMIT_MS;
  await expect(world.provision(booted((await world.token()).token, before.nodeUuid))).rejects.toThrow(
    'another machine',
  );
  await world.join(booted(token, before.nodeUuid));
  expect(await world.machine(before.nodeUuid)).toEqual(
    expect.objectContaining({ labels: { site: 'home' }, conflictAt: null }),
  );
  await expect(world.provision({ ...before, joinToken: undefined })).rejects.toThrow('PERMISSION_DENIED');
});

it('refuses a new machine with the UUID of a cluster member, however long that is offline', async () => {
  const { nodeUuid } = await world.join(booted(token));
  await world.api.sql.query('UPDATE machines SET cluster_id = id WHERE id = $1', [nodeUuid]);
  world.clock.aheadMs += 100 * HANDSHAKE_LIMIT_MS;
  await expect(world.provision(booted(token, nodeUuid))).rejects.toThrow('another machine');
});

it('restores peers and their endpoints after a restart, and gives them time to reconnect', async () => {
  const { address, nodePublicKey } = await world.join(booted(token));
  const device = new FakeWireGuard();
  const restarted = new LinkPeers(world.links, device, world.clock.now);
  await restarted.sync();
  expect(device.peers.get(nodePublicKey)).toMatchObject({ address, endpoint: '192.0.2.1:4000' });
  expect(restarted.stateOf(address)).toBe('Unknown');
  world.clock.aheadMs += HANDSHAKE_LIMIT_MS;
  expect(restarted.stateOf(address)).toBe('Disconnected');
});

describe('WireGuard over gRPC', () => {
  function open(relayAddress: string) {
    const { path, requestSerialize, responseDeserialize } = WireGuardOverGRPCServiceService.createStream;
    const stream = world.client.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      Metadata.fromHttp2Headers({ 'x-siderolink-ipv6-addr': relayAddress }),
    );
    return {
      stream: stream.resume(),
      ended: once(stream, 'error').then(([error]) => error.details as string),
    };
  }

  it('takes over when no handshake arrives by UDP', async () => {
    const machine = booted(token);
    await world.provision(machine);
    expect(await world.provision(machine)).toMatchObject({
      grpcPeerAddrPort: '',
      serverEndpoint: ['link.quorate.test:50180'],
    });
    world.clock.aheadMs += 30_000;
    const { grpcPeerAddrPort, serverEndpoint } = await world.provision(machine);
    expect(serverEndpoint).toEqual([grpcPeerAddrPort]);
    expect((await world.provision(machine)).grpcPeerAddrPort).toBe(grpcPeerAddrPort);
  });

  it('relays packets for the newest stream of a known machine only', async () => {
    const machine = { ...booted(token), wireguardOverGrpc: true };
    const { grpcPeerAddrPort } = await world.provision(machine);
    await world.peers.sync();
    expect(await open('[fd71:756f:7261:7404::2]:50888').ended).toBe('peer not allowed');
    const first = open(grpcPeerAddrPort);
    first.stream.write({ data: Buffer.from('packet') });
    expect(String((await once(first.stream, 'data'))[0].data)).toBe('packet');
    const second = open(grpcPeerAddrPort);
    expect(await first.ended).toBe('peer replaced');
    await world.send('DELETE', `machines/${machine.nodeUuid}`);
    await world.peers.sync();
    world.relay.prune();
    expect(await second.ended).toBe('peer not allowed');
  });

  it('lets a machine try again while the peers are not loaded', async () => {
    const { grpcPeerAddrPort } = await world.provision({ ...booted(token), wireguardOverGrpc: true });
    const earlier = open(grpcPeerAddrPort);
    earlier.stream.write({ data: Buffer.from('packet') });
    await once(earlier.stream, 'data');
    await world.peers.clear();
    world.relay.prune();
    expect(await earlier.ended).toBe('the relay is unavailable');
    expect(await open(grpcPeerAddrPort).ended).toBe('the relay is unavailable');
  });
});
