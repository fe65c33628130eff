/** Calls every autoscaler RPC without a valid certificate, and with that of another cluster. */
import { createCertificateRequest } from '../../src/agent/sdk/agent-identity';
import { autoscalerUri } from '../../src/domain/autoscaling/autoscaler-identity';
import { ROTATION_PHASES } from '../../src/domain/machine-config/secrets/rotate-cas';
import { CloudProviderService } from '../../src/generated/proto/autoscaler/externalgrpc';
import { ProviderServiceService } from '../../src/generated/proto/quorate/provider/v1/provider';
import { CertificateAuthority } from '../../src/infrastructure/pki/certificate-authority';
import { newId } from '../../src/platform/ids';
import {
  createAutoscalerFixture,
  type AutoscalerFixture,
  type AutoscalerRpc,
  type Caller,
} from '../support/autoscaler-fixture';
import { newSecrets } from '../support/simulated-cloud';

/** These answer UNIMPLEMENTED to everyone. */
const OPTIONAL: readonly string[] = ['pricingNodePrice', 'pricingPodPrice', 'nodeGroupGetOptions'];
const RPCS = (Object.keys(CloudProviderService) as AutoscalerRpc[]).filter((rpc) => !OPTIONAL.includes(rpc));
const RANGE = 'autoscale: { min: 0, max: 5 }';

let world: AutoscalerFixture;
let victim: { id: string; call: Caller };
let node: { name: string; providerID: string };
beforeAll(async () => {
  world = await createAutoscalerFixture();
  victim = await world.create('acme', 'shop', RANGE);
  await victim.call('nodeGroupIncreaseSize', { id: 'batch', delta: 1 });
  [node] = (await world.provision(victim.id)) as [typeof node];
});
afterAll(() => world.close());
afterEach(async () => expect(await world.pool(victim.id)).toEqual({ target: 1, alive: [node.name] }));

async function callAll(call: Caller): Promise<Record<string, unknown>> {
  const answers: Record<string, unknown> = {};
  for (const rpc of RPCS) {
    const delta = rpc === 'nodeGroupDecreaseTargetSize' ? -1 : 1;
    answers[rpc] = await call(rpc, { id: 'batch', delta, node, nodes: [node] });
  }
  return answers;
}

test.each<[string, () => Promise<Caller>]>([
  ['no certificate', () => world.connect()],
  ['an expired certificate', () => world.autoscalerOf(victim.id, { now: new Date(0) })],
  ['the certificate of a cluster that does not exist', () => world.autoscalerOf(newId())],
  [
    "a certificate from a cluster's own CA",
    async () => {
      const ca = await CertificateAuthority.load((await newSecrets()).certs.k8s);
      const uris = [autoscalerUri({ clusterId: victim.id, revision: 0 })];
      const { crt, key } = await ca.issue({ usage: 'client', now: new Date(), ttlMs: 3_600_000, uris });
      return world.connect(crt + key);
    },
  ],
  [
    "a provider agent's certificate",
    async () => {
      const { keyPem, certificateRequestPem } = await createCertificateRequest('agent');
      const { certificatePem } = await world.ca.signAgentCertificate(
        certificateRequestPem,
        victim.id,
        victim.id,
      );
      return world.connect(certificatePem + keyPem);
    },
  ],
  [
    'a certificate from before a CA rotation',
    async () => {
      const { id, call } = await world.create('acme', 'rotated', RANGE);
      await world.api.sql.query(
        `INSERT INTO secrets (id, tenant_id, cluster_id, name, key_id, envelope, revision)
         SELECT id, tenant_id, id, name, '', '', $2 FROM clusters WHERE id = $1`,
        [id, ROTATION_PHASES],
      );
      expect(await (await world.autoscalerOf(id, { revision: ROTATION_PHASES }))('refresh')).toEqual({});
      return call;
    },
  ],
  [
    'the certificate of a machine that was abandoned at a lost site',
    async () => {
      const { id, call } = await world.create('acme', 'relocated', RANGE);
      await world.api.sql.query(
        `UPDATE clusters SET abandoned = '{"nodeIds": [], "times": 1}' WHERE id = $1`,
        [id],
      );
      expect(await (await world.autoscalerOf(id, { abandonments: 1 }))('refresh')).toEqual({});
      return call;
    },
  ],
])('every call with %s is refused in the same words', async (_, connect) => {
  expect([...new Set(Object.values(await callAll(await connect())))]).toEqual([
    "UNAUTHENTICATED: a client certificate of a cluster's autoscaler is required",
  ]);
});

test.each([
  ['of the same tenant', 'acme', 'other'],
  ['with the same name in another tenant', 'globex', 'shop'],
] as const)('the autoscaler of a cluster %s reaches only its own pool', async (_, tenant, name) => {
  const { call } = await world.create(tenant, name, RANGE);
  const { nodeGroupDeleteNodes, ...answers } = await callAll(call);
  expect(nodeGroupDeleteNodes).toMatch(/is not in pool batch/);
  expect(answers).toMatchObject({
    nodeGroupForNode: { nodeGroup: undefined },
    nodeGroupTargetSize: { targetSize: 0 },
  });
  expect(JSON.stringify(answers)).not.toContain(node.providerID);
});

test("an autoscaler's certificate is not a provider agent's", async () => {
  expect(
    await victim.call(ProviderServiceService.pollMachineRequests, { waitSeconds: 0, maxRequests: 1 }),
  ).toMatch(/^UNAUTHENTICATED/);
});
