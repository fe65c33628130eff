/** Calls every provider RPC without a certificate, with a forged one, and as another provider's agent. */
import { createCertificateRequest } from '../../src/agent/sdk/agent-identity';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { agentUri } from '../../src/modules/providers/agents/provider-ca';
import { newId } from '../../src/platform/ids';
import {
  createProviderFixture,
  machine,
  RPCS,
  type ProviderFixture,
  type Rpc,
  type TestAgent,
  type TestProvider,
} from '../support/provider-fixture';

/** The calls that name a request; the others can only concern the caller's own provider. */
const ABOUT_A_REQUEST = [
  'claimMachineRequest',
  'renewLease',
  'renewJoin',
  'reportProgress',
  'reportProvisioned',
  'reportFailure',
  'reportDeprovisioned',
  'reportPowerState',
] as const satisfies readonly Rpc[];
const WITH_CERTIFICATE = RPCS.filter((rpc) => rpc !== 'register');

describe('isolation at the provider gateway', () => {
  let world: ProviderFixture;
  let victim: TestProvider;
  let requestId: string;
  let pem: string;
  beforeAll(async () => {
    world = await createProviderFixture();
    victim = await world.provider(await world.tenant('tenant'));
    const owner = await world.join(victim);
    requestId = await world.request(victim, {
      provider_machine_ref: 'vm-1',
      power_action: 'cycle',
      power_asked_at: new Date(Date.now() + 3_600_000),
    });
    await owner.claim(requestId);
    await owner.call('reportInventory', { machines: [machine('secret-vm', newId())] });
    await owner.call('leaseState', { fencingToken: 0n });
    await owner.call('writeState', { fencingToken: 1n, sequence: 1, key: 'secret', value: Buffer.of(1) });
    pem = (await createCertificateRequest('x')).certificateRequestPem;
  });
  afterAll(() => world.close());

  /** A valid body for each call, so that no call is refused as malformed. */
  const body = (rpc: Rpc): never => {
    const held = { requestId, fencingToken: 1n };
    const bodies: Readonly<Record<Rpc, object>> = {
      register: {
        joinToken: 'qj_x',
        certificateRequestPem: pem,
        agentName: 'a',
        softwareVersion: '1',
        contractVersions: [],
      },
      renewCertificate: { certificateRequestPem: pem },
      heartbeat: { softwareVersion: '1', inFlight: 0 },
      pollMachineRequests: { waitSeconds: 0, maxRequests: 50 },
      claimMachineRequest: { requestId },
      renewLease: held,
      renewJoin: held,
      reportProgress: { ...held, step: 's', stepIndex: 1, stepCount: 1, message: '', machineRef: '' },
      reportProvisioned: { ...held, machine: machine('vm', newId()), patches: [] },
      reportFailure: { ...held, code: 7, message: '', retryable: true, retryAfterSeconds: 0 },
      reportDeprovisioned: held,
      pollPowerOperations: { waitSeconds: 0, maxOperations: 50 },
      reportPowerState: { requestId, askedAt: new Date(1), state: 3 },
      reportInventory: { machines: [] },
      leaseState: { fencingToken: 0n },
      releaseState: { fencingToken: 1n },
      listState: { fencingToken: 1n, afterKey: '' },
      writeState: { fencingToken: 1n, sequence: 1, key: 'vm', value: Buffer.from('x') },
      syncServiceAddresses: {
        firstAddress: '192.0.2.10',
        lastAddress: '192.0.2.19',
        revision: 1n,
        held: { items: [] },
      },
    };
    return bodies[rpc] as never;
  };

  const everything = async (): Promise<unknown> => [
    await world.sql(`SELECT * FROM machine_requests WHERE tenant_id = $1`, [victim.tenantId]),
    await world.sql(`SELECT * FROM machines WHERE tenant_id = $1`, [victim.tenantId]),
    await world.sql(`SELECT * FROM providers WHERE tenant_id = $1`, [victim.tenantId]),
    await world.sql(`SELECT * FROM provider_agents WHERE tenant_id = $1`, [victim.tenantId]),
    await world.sql(`SELECT * FROM provider_states WHERE provider_id = $1`, [victim.id]),
    await world.sql(`SELECT * FROM provider_state_entries WHERE provider_id = $1`, [victim.id]),
    await world.sql(`SELECT * FROM outbox WHERE tenant_id = $1`, [victim.tenantId]),
  ];

  /** Forges a certificate for the victim's agent with a foreign CA. */
  async function forge(crt?: string): Promise<{ keyPem: string; certificatePem: string }> {
    const now = new Date();
    const [agent] = await world.sql<{ id: string }>(`SELECT id FROM provider_agents WHERE provider_id = $1`, [
      victim.id,
    ]);
    const { keyPem, certificateRequestPem } = await createCertificateRequest('x');
    const rogue = await CertificateAuthority.create({ kind: 'p256', organization: 'quorate providers', now });
    const authority = await CertificateAuthority.load({ crt: crt ?? rogue.crt, key: rogue.key });
    const leaf = {
      uris: [agentUri(victim.id, agent?.id ?? '')],
      usage: 'client',
      now,
      ttlMs: 3_600_000,
    } as const;
    return { keyPem, certificatePem: await authority.signCsr(certificateRequestPem, leaf) };
  }

  async function refusedEverywhere(
    otherCaller: TestAgent,
    status = 'UNAUTHENTICATED',
    except?: Rpc,
  ): Promise<void> {
    const rpcs = WITH_CERTIFICATE.filter((rpc) => rpc !== except);
    const before = await everything();
    const answers: string[] = [];
    for (const rpc of rpcs) {
      answers.push(`${rpc}: ${(await otherCaller.refusal(rpc, body(rpc))).status}`);
    }
    expect(answers).toEqual(rpcs.map((rpc) => `${rpc}: ${status}`));
    expect(await everything()).toEqual(before);
  }

  it('covers all 19 RPCs of the contract', () => {
    expect(RPCS).toHaveLength(19);
  });

  it('refuses callers without a certificate', async () => {
    await refusedEverywhere(await world.connect());
  });

  it('refuses certificates of a rogue CA of the same name', async () => {
    await refusedEverywhere(await world.connect(await forge()));
    // With our CA's name and key ID but not its signature, even the TLS handshake fails.
    await refusedEverywhere(await world.connect(await forge(await world.ca.caPem())), 'UNAVAILABLE');
  });

  /** Connects as the agent, with a one-day certificate that was issued that many days from now. */
  async function issuedIn(days: number, { agentId }: TestAgent): Promise<TestAgent> {
    const ca = world.caAt(() => new Date(Date.now() + days * 86_400_000));
    const { keyPem, certificateRequestPem } = await createCertificateRequest('x');
    return world.connect({
      keyPem,
      ...(await ca.signAgentCertificate(certificateRequestPem, victim.id, agentId)),
    });
  }

  it.each([-90, -2, 2])('accepts a certificate from day %i only for its renewal', async (days) => {
    const agent = await world.join(victim);
    const lapsed = await issuedIn(days, agent);
    await refusedEverywhere(lapsed, 'UNAUTHENTICATED', 'renewCertificate');
    const { keyPem, certificateRequestPem } = await createCertificateRequest('x');
    const { certificatePem } = await lapsed.call('renewCertificate', { certificateRequestPem });
    expect(await (await world.connect({ keyPem, certificatePem })).offered()).toEqual([]);
  });

  it('refuses a certificate that expired over 90 days ago', async () => {
    await refusedEverywhere(await issuedIn(-92, await world.join(victim)));
  });

  it('refuses the expired certificate of a revoked or replaced agent', async () => {
    const revoked = await world.join(victim);
    const replaced = await world.join(victim, 'replaced');
    await world.sql(`UPDATE provider_agents SET revoked_at = now() WHERE id = $1`, [revoked.agentId]);
    await world.join(victim, 'replaced');
    await refusedEverywhere(await issuedIn(-2, revoked));
    await refusedEverywhere(await issuedIn(-2, replaced));
  });

  it('refuses a server certificate used as a client certificate', async () => {
    await refusedEverywhere(await world.connect(await world.ca.issueServerCertificate(['localhost'])));
  });

  it('refuses a certificate that pairs an agent with another provider', async () => {
    const other = await world.provider(await world.tenant('tenant'));
    const { agentId } = await world.join(other);
    const { keyPem, certificateRequestPem } = await createCertificateRequest('x');
    const { certificatePem } = await world.ca.signAgentCertificate(certificateRequestPem, victim.id, agentId);
    await refusedEverywhere(await world.connect({ keyPem, certificatePem }));
  });

  it('refuses revoked agents', async () => {
    const agent = await world.join(victim);
    await world.sql(`UPDATE provider_agents SET revoked_at = now() WHERE id = $1`, [agent.agentId]);
    await refusedEverywhere(agent);
  });

  it('refuses unknown, expired and revoked join tokens with the same error', async () => {
    const spoil = async (change: string): Promise<string> => {
      const { id, joinToken } = await world.provider(await world.tenant('tenant'));
      await world.sql(`UPDATE provider_join_tokens SET ${change} WHERE provider_id = $1`, [id]);
      return joinToken;
    };
    const tokens = [
      'qj_unknown',
      await spoil(`expires_at = now() - interval '1 second'`),
      await spoil('revoked_at = now()'),
    ];
    const otherCaller = await world.connect();
    const answers = await Promise.all(
      tokens.map((joinToken) =>
        otherCaller.refusal('register', { ...(body('register') as object), joinToken } as never),
      ),
    );
    expect(new Set(answers.map((answer) => JSON.stringify(answer))).size).toBe(1);
    expect(answers[0]?.status).toBe('UNAUTHENTICATED');
  });

  it.each(['another tenant', 'the same tenant'])(
    'shows nothing to an agent of another provider of %s',
    async (whose) => {
      const tenantId = whose === 'the same tenant' ? victim.tenantId : await world.tenant('tenant');
      const otherCaller = await world.join(await world.provider(tenantId));
      const before = await everything();
      const answers: unknown[] = [];
      for (const rpc of ABOUT_A_REQUEST) {
        const foreign = await otherCaller.refusal(rpc, body(rpc));
        const absent = await otherCaller.refusal(rpc, { ...(body(rpc) as object), requestId: newId() });
        expect(foreign).toEqual(absent);
        answers.push(`${rpc}: ${foreign.status}`);
      }
      expect(answers).toEqual(ABOUT_A_REQUEST.map((rpc) => `${rpc}: NOT_FOUND`));
      expect(await otherCaller.offered()).toEqual([]);
      expect(await otherCaller.call('pollPowerOperations', body('pollPowerOperations'))).toEqual({
        operations: [],
      });
      await otherCaller.call('reportInventory', { machines: [] });
      // Its own lease gets the same fencing token as the victim's.
      await otherCaller.call('leaseState', body('leaseState'));
      expect(await otherCaller.call('listState', body('listState'))).toEqual({ entries: [] });
      await otherCaller.call('writeState', { fencingToken: 1n, sequence: 2, key: 'secret' });
      await otherCaller.call('releaseState', body('releaseState'));
      expect(await everything()).toEqual(before);
    },
  );

  it("does not record a tenant's machine at an address outside the allowed networks", async () => {
    const agent = await world.join(await world.provider(await world.tenant('tenant')));
    const before = await everything();
    const inside = machine('vm', newId(), { talosEndpoint: '127.0.0.1:5432' });
    const { warnings } = await agent.call('reportInventory', { machines: [inside] });
    expect(warnings).toEqual([expect.stringContaining('MACHINE_ADDRESS_REFUSED')]);
    expect(await world.sql('SELECT 1 FROM machines WHERE id = $1', [inside.machineId])).toEqual([]);
    expect(await everything()).toEqual(before);
    const platform = await world.join(await world.provider(world.platformId));
    await platform.call('reportInventory', { machines: [inside] });
  });

  it("gives service addresses only to their provider's agents, and a tenant's agent no range", async () => {
    const owner = await world.join(await world.provider(world.platformId));
    const items = [{ address: '192.0.2.20', clusterId: newId() }];
    const range = { firstAddress: '192.0.2.20', lastAddress: '192.0.2.29', revision: 1n };
    expect((await owner.call('syncServiceAddresses', { ...range, held: { items } })).assigned).toEqual({
      items,
    });
    const stored = (): Promise<unknown> => world.sql('SELECT * FROM service_addresses');
    const before = await stored();
    const theft = {
      ...range,
      firstAddress: '192.0.2.30',
      lastAddress: '192.0.2.39',
      held: { items: [{ ...items[0]!, clusterId: newId() }] },
    };
    const other = await world.join(await world.provider(world.platformId));
    expect((await other.call('syncServiceAddresses', theft)).assigned).toEqual({ items: [] });
    const tenants = await world.join(await world.provider(await world.tenant('tenant')));
    expect(await tenants.call('syncServiceAddresses', theft)).toEqual({
      revision: 0n,
      warning: "only the platform's providers have service addresses",
    });
    const beat = { softwareVersion: '1', inFlight: 0, supportsServiceAddresses: true };
    const revisions = [await owner.call('heartbeat', beat), await tenants.call('heartbeat', beat)];
    expect(revisions.map((one) => one.serviceAddressesRevision)).toEqual([2n, 0n]);
    expect(await stored()).toEqual(before);
  });

  it("reserves a cluster's service address in the claims of all platform providers, and tells no tenant's agent", async () => {
    const owner = await world.join(await world.provider(world.platformId));
    await owner.call('syncServiceAddresses', {
      firstAddress: '192.0.2.40',
      lastAddress: '192.0.2.49',
      revision: 1n,
      held: { items: [{ address: '192.0.2.40', clusterId: newId() }] },
    });
    const reservedFor = async (tenantId: string): Promise<string[] | undefined> => {
      const provider = await world.provider(tenantId);
      const claimant = await world.join(provider);
      return (await claimant.claim(await world.request(provider))).request?.reservedAddresses;
    };
    expect(await reservedFor(world.platformId)).toContain('192.0.2.40');
    expect(await reservedFor(await world.tenant('tenant'))).toEqual([]);
  });

  it('rejects an invalid request with the name of the field', async () => {
    const otherCaller = await world.join(await world.provider(await world.tenant('tenant')));
    const refusal = await otherCaller.refusal('claimMachineRequest', { requestId: 'not-a-uuid' });
    expect(refusal.status).toBe('INVALID_ARGUMENT');
    expect(refusal.words).toContain('request_id');
    expect(world.faults).toEqual([]);
  });
});
