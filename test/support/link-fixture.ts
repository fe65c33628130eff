/** The link role's services on loopback, with the real API and database, a fake WireGuard device and a fake clock. */
import { ChannelCredentials, Client, Metadata, status, type MethodDefinition } from '@grpc/grpc-js';
import { randomBytes, randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { MachineFacts } from '../../src/domain/machines/machine-facts';
import { PacketRelay } from '../../src/gateways/link/packet-relay';
import { startProvisionServer } from '../../src/gateways/link/provision-server';
import { ProvisionServiceService, type ProvisionRequest } from '../../src/generated/proto/talos/link/link';
import { LinkRepository } from '../../src/modules/link/link.repository';
import { SystemPrisma } from '../../src/database/prisma/prisma-clients';
import { LinkKeyRepository } from '../../src/modules/link/link-keys';
import { LinkOnboarding } from '../../src/modules/link/link-onboarding';
import { LinkPeers } from '../../src/modules/link/link-peers';
import { WireGuardDevice, type PeerStatus, type WireGuardPeer } from '../../src/modules/link/link-ports';
import { LinkProvisioning } from '../../src/modules/link/link-provisioning';
import { QuotaRepository } from '../../src/modules/quota/quota.repository';
import { AuditLog } from '../../src/database/audit-log';
import { Outbox } from '../../src/database/outbox';
import { TenantUnitOfWork } from '../../src/database/tenant-unit-of-work';
import { createTestApi, type TestTenant } from './api';

export const LINK_URL = 'https://link.quorate.test';
export const HARDWARE = {
  cpus: 4,
  memoryBytes: 2 ** 33,
  disks: [{ path: '/dev/sda', sizeBytes: 2 ** 36, model: '' }],
};
export const newKey = () => randomBytes(32).toString('base64');
export const booted = (joinToken?: string, nodeUuid: string = randomUUID()): ProvisionRequest => ({
  nodeUuid,
  nodePublicKey: newKey(),
  joinToken,
});

export class FakeWireGuard extends WireGuardDevice {
  readonly peers = new Map<string, PeerStatus>();

  async listPeers() {
    return [...this.peers.values()];
  }

  async setPeers(peers: readonly WireGuardPeer[], removedKeys: readonly string[]) {
    removedKeys.forEach((key) => this.peers.delete(key));
    for (const { publicKey, address, endpoint } of peers) {
      const known = this.peers.get(publicKey);
      this.peers.set(publicKey, {
        publicKey,
        address,
        endpoint: endpoint ?? known?.endpoint ?? null,
        handshakeAt: known?.handshakeAt ?? null,
      });
    }
  }

  handshake(key: string, handshakeAt: Date) {
    this.peers.set(key, { ...(this.peers.get(key) as PeerStatus), endpoint: '192.0.2.1:4000', handshakeAt });
  }
}

/** Rejects with "STATUS: details". */
export function callRpc<Q, R>(
  client: Client,
  method: MethodDefinition<Q, R>,
  request: Q,
  metadata = new Metadata(),
): Promise<R> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      request,
      metadata,
      (error, response) =>
        error === null
          ? resolve(response as R)
          : reject(new Error(`${status[error.code]}: ${error.details}`)),
    );
  });
}

export const plainClient = (port: number) =>
  new Client(`127.0.0.1:${port}`, ChannelCredentials.createInsecure(), {
    'grpc.use_local_subchannel_pool': 1,
  });

export async function createLinkFixture(environment: Record<string, string> = {}) {
  const api = await createTestApi({ LINK_URL, ...environment });
  const { app } = api;
  const clock = { aheadMs: 0, now: () => new Date(Date.now() + clock.aheadMs) };
  const keys = await app.get(LinkKeyRepository).load();
  const links = new LinkRepository(app.get(SystemPrisma));
  const device = new FakeWireGuard();
  const peers = new LinkPeers(links, device, clock.now);
  const faults: unknown[] = [];
  const onFault = (error: unknown) => faults.push(error);
  // In place of WireGuard's socket.
  const echo = createSocket('udp4', (data, { port, address }) => echo.send(data, port, address));
  await once(echo.bind(0, '127.0.0.1'), 'listening');
  const relay = new PacketRelay(peers, echo.address().port);
  const provisioning = new LinkProvisioning({
    keys,
    links,
    peers,
    work: app.get(TenantUnitOfWork),
    quotas: app.get(QuotaRepository),
    audit: app.get(AuditLog),
    outbox: app.get(Outbox),
  });
  const server = await startProvisionServer({
    host: '127.0.0.1',
    port: 0,
    tls: undefined,
    serverPublicKey: newKey(),
    wireGuardAddress: 'link.quorate.test:50180',
    provisioning,
    relay,
    onFault,
  });
  const client = plainClient(server.port);
  const meta = new Map<string, string>();
  /** What each removed machine answers, by address. A reset puts it in maintenance mode. */
  const removedFacts = new Map<string, MachineFacts>();
  const onboarding = new LinkOnboarding({
    keys,
    links,
    peers,
    machines: {
      writeIdentity: async (address, token) => void meta.set(address, token),
      inspect: async () => ({ hardware: HARDWARE, talosVersion: '1.13.9' }),
    },
    removed: {
      probe: async (address) => removedFacts.get(address) ?? { contact: 'unreachable' },
      reset: async (address) => void removedFacts.set(address, { contact: 'maintenance' }),
      shutDown: async (address) => void removedFacts.delete(address),
    },
    work: app.get(TenantUnitOfWork),
    audit: app.get(AuditLog),
    onFailure: (_, error) => onFault(error),
  });
  const admins = { acme: await api.token('acme', 'admin'), globex: await api.token('globex', 'admin') };
  const send = (
    method: 'GET' | 'POST' | 'DELETE',
    path: string,
    body?: object,
    tenant: TestTenant = 'acme',
  ) => api.send(method, `tenants/${tenant}/${path}`, { token: admins[tenant], body });
  const provision = (request: ProvisionRequest) =>
    callRpc(client, ProvisionServiceService.provision, request);
  return {
    api,
    clock,
    keys,
    links,
    device,
    peers,
    relay,
    client,
    faults,
    onFault,
    send,
    provision,
    onboarding,
    removedFacts,
    token: async (body: object = {}, tenant?: TestTenant) =>
      (await send('POST', 'machine-join-tokens', body, tenant)).body as { id: string; token: string },
    machine: async (id: string, tenant?: TestTenant) =>
      ((await send('GET', `machines?search=${id}`, undefined, tenant)).body as { items: object[] }).items[0],
    /** What Talos does from its first boot until it has an identity. */
    async join(request: ProvisionRequest) {
      const address = (await provision(request)).nodeAddressPrefix.replace('/64', '');
      device.handshake(request.nodePublicKey, clock.now());
      await peers.sync();
      await onboarding.run();
      const joined = { ...request, nodeUniqueToken: meta.get(address) };
      await provision(joined);
      return { ...joined, address };
    },
    async close() {
      client.close();
      server.close();
      echo.close();
      await api.close();
    },
  };
}

export type LinkFixture = Awaited<ReturnType<typeof createLinkFixture>>;
