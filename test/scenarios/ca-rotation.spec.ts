/** Tests CA rotation on a running cluster. Certificates from the old CAs must be rejected afterwards. */
import { HOUR_MS } from '../../src/domain/shared/units';
import { GrpcDiscovery } from '../../src/infrastructure/discovery/grpc-discovery';
import { callKubernetes } from '../../src/infrastructure/kubernetes/kubernetes-call';
import { ClientIdentities } from '../../src/infrastructure/talos/connection/client-identities';
import { splitEndpoint } from '../../src/platform/network/machine-dialer';
import { ClusterFixture, LIMIT_MS } from '../support/cluster-fixture';
import { eventually } from '../support/reconcile-fixture';
import { talosAnswers } from '../support/talos-answers';

let world: ClusterFixture;
beforeAll(async () => {
  world = await ClusterFixture.start();
}, LIMIT_MS);
afterAll(() => world.stop(), LIMIT_MS);

interface Endpoints {
  readonly role: string;
  readonly talos: string;
  readonly kubernetes: string;
}

async function endpointsOf(clusterId: string): Promise<Endpoints[]> {
  const { rows } = await world.sql.query<Endpoints>(
    `SELECT s.role, m.talos_endpoint AS talos, m.kubernetes_endpoint AS kubernetes
     FROM machines m JOIN machine_sets s ON s.id = m.machine_set_id WHERE m.cluster_id = $1 ORDER BY s.role`,
    [clusterId],
  );
  return rows;
}

/** Issues admin certificates from the cluster's current CAs, to test later whether each endpoint accepts them. */
async function credentials(clusterId: string) {
  const bundle = await world.secrets(clusterId);
  const identities = new ClientIdentities(() => new Date());
  const kubernetes = await identities.kubernetesAdmin(bundle);
  const talos = await identities.talosAdmin(bundle);
  return async (endpoint: Endpoints): Promise<{ talos: boolean; kubernetes?: number }> => {
    // A client with an old certificate may still trust the new CAs.
    const { os, k8s } = (await world.secrets(clusterId)).certs;
    const answers = await talosAnswers(endpoint.talos, { ...talos, ca: os.crt });
    if (endpoint.role === 'worker') {
      return { talos: answers };
    }
    const target = { ...splitEndpoint(endpoint.kubernetes), identity: { ...kubernetes, ca: k8s.crt } };
    const call = { method: 'GET', path: '/api/v1/nodes' } as const;
    const { status } = await callKubernetes(target, call, Date.now() + 5_000);
    return { talos: answers, kubernetes: status };
  };
}

test(
  'the CAs, tokens, signing key and discovery identity are replaced without a reboot, and leaked credentials stop working',
  async () => {
    const id = await world.create('rotated', 's', 1, 0, undefined, { talosVersion: '1.14.7' });
    await world.addWorker(id, 'spare');
    await eventually('made', async () => (await world.operation(id, 'create')) === 'Succeeded', LIMIT_MS);
    const leaked = await credentials(id);
    const before = await world.secrets(id);
    const boots = async (): Promise<unknown[]> =>
      (await world.sql.query(`SELECT facts ->> 'bootId' AS boot FROM machines ORDER BY id`)).rows;
    const booted = await boots();
    const opens = [{ talos: true, kubernetes: 200 }, { talos: true }];
    expect(await Promise.all((await endpointsOf(id)).map(leaked))).toEqual(opens);

    const word = JSON.stringify({
      by: 'test',
      at: new Date(),
      reason: 'leaked',
      replaceDiscoveryIdentity: true,
      replaceSigningKey: true,
    });
    await world.sql.query('UPDATE clusters SET ca_rotation = $2 WHERE id = $1', [id, word]);
    await world.operate(id, 'rotate-ca');
    await eventually(
      'switched',
      async () => (await world.events(id, 'SigningKeySwitched')).length === 1,
      2 * LIMIT_MS,
    );
    await eventually('waiting', async () => (await world.explain(id)).includes('kubelets renew'), LIMIT_MS);
    await world.sql.query(
      `UPDATE clusters SET ca_rotation = ca_rotation || jsonb_build_object('switchedAt', $2::text) WHERE id = $1`,
      [id, new Date(Date.now() - HOUR_MS).toISOString()],
    );
    await world.hint(id);
    await eventually(
      'replaced',
      async () => (await world.operation(id, 'rotate-ca')) === 'Succeeded',
      2 * LIMIT_MS,
    );

    expect(await world.events(id, 'SystemWorkloadsRestarted')).toHaveLength(1);
    const coredns = await world.kubernetes(id, '/apis/apps/v1/namespaces/kube-system/deployments/coredns');
    expect(JSON.stringify(coredns)).toContain('kubectl.kubernetes.io/restartedAt');
    const endpoints = await endpointsOf(id);
    expect(await Promise.all(endpoints.map(await credentials(id)))).toEqual(opens);
    expect(await Promise.all(endpoints.map(leaked))).toEqual([
      { talos: false, kubernetes: 401 },
      { talos: false },
    ]);
    expect([await world.state(id), await world.events(id, 'AuthoritiesReplaced')]).toEqual([
      'Ready',
      [
        expect.stringMatching(
          /^Ended .* the trustd token; the discovery identity; the aggregator CA; the signing key .*\. Kept /,
        ),
      ],
    ]);
    const after = await world.secrets(id);
    const secretOf = ({ bootstrapToken }: typeof before): Promise<unknown> =>
      world.kubernetes(
        id,
        `/api/v1/namespaces/kube-system/secrets/bootstrap-token-${bootstrapToken.slice(0, 6)}`,
      );
    expect([await secretOf(before), await secretOf(after)]).toEqual([undefined, expect.anything()]);
    expect(after.certs.k8sServiceAccountKey).not.toBe(before.certs.k8sServiceAccountKey);
    expect(after.certs.k8sAggregator).not.toEqual(before.certs.k8sAggregator);
    expect(after.trustdToken).not.toBe(before.trustdToken);
    expect(await boots()).toEqual(booted);
    const discovery = new GrpcDiscovery({ url: world.cloud.discoveryEndpoint });
    expect(await discovery.list(after.cluster.id, after.cluster.secret)).toHaveLength(2);
    // An unknown ID makes the service read the clusters again, as its periodic sweep does.
    await expect(discovery.list('unknown', '')).rejects.toThrow(/discovery/);
    await expect(discovery.list(before.cluster.id, before.cluster.secret)).rejects.toThrow(/discovery/);
  },
  4 * LIMIT_MS,
);
