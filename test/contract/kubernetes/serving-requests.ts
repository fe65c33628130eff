import { execFileSync } from 'node:child_process';
import { METRICS_SERVER_MANIFEST } from '../../../src/domain/metrics-server/metrics-server-manifest';
import { callKubernetes } from '../../../src/infrastructure/kubernetes/kubernetes-call';
import { listServingRequests } from '../../../src/infrastructure/kubernetes/serving-requests';
import { issueClientCertificate } from '../../../src/simulator/pki/kubernetes-certificates';
import { objectsOf, type TestCluster } from './test-cluster';

const REQUESTS = '/apis/certificates.k8s.io/v1/certificatesigningrequests';

export function describeServingRequests(cluster: TestCluster): void {
  /** Makes a request with the credentials of a Node, and with the Node's name as its own. */
  async function ask(
    node: string,
    names: string,
    subject = `/O=system:nodes/CN=system:node:${node}`,
  ): Promise<void> {
    const flags = `req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null -subj ${subject} -addext subjectAltName=${names}`;
    const request = execFileSync('openssl', flags.split(' '), { stdio: 'pipe' }).toString('base64');
    const target = await cluster.target();
    const { crt, key } = cluster.server.secrets.certs.k8s;
    const { certPem, keyPem } = await issueClientCertificate(
      { certPem: crt, keyPem: key },
      `system:node:${node}`,
      'system:nodes',
    );
    const spec = {
      request,
      signerName: 'kubernetes.io/kubelet-serving',
      usages: ['digital signature', 'server auth'],
    };
    const { status } = await callKubernetes(
      { ...target, identity: { ...target.identity, crt: certPem, key: keyPem } },
      { method: 'POST', path: REQUESTS, type: 'application/json', body: { metadata: { name: node }, spec } },
      Date.now() + 30_000,
    );
    expect(status).toBe(201);
  }
  const list = async (...nodes: string[]) =>
    listServingRequests(await cluster.target(), nodes, Date.now() + 30_000);

  test("a worker's request is listed with its names until it is approved", async () => {
    await ask('w1', 'DNS:w1,IP:192.0.2.5,IP:2001:db8::5');
    await ask('unknown', 'DNS:unknown');
    const requests = await list('w1');
    expect(requests).toMatchObject([
      { node: 'w1', asks: { hostnames: ['w1'], addresses: ['192.0.2.5', '2001:db8::5'], ofApiServer: [] } },
    ]);
    for (const request of [...requests, ...requests]) {
      await cluster.nodes.approveServingRequest(cluster.via, request);
    }
    expect(await cluster.get(`${REQUESTS}/w1`, 'status.conditions')).toMatchObject([
      { type: 'Approved', status: 'True' },
    ]);
    expect(await list('w1')).toEqual([]);
  });

  test("the names in the API server's certificate are marked", async () => {
    await ask('w2', 'DNS:w2,DNS:KUBERNETES,IP:127.0.0.1');
    expect(await list('w2')).toMatchObject([{ asks: { ofApiServer: ['KUBERNETES', '127.0.0.1'] } }]);
  });

  test.each([
    ['w3', 'a URI', 'DNS:w3,URI:spiffe://example.com/a', undefined],
    ['w4', 'a second organization', 'DNS:w4', '/O=system:nodes/O=system:masters/CN=system:node:w4'],
  ])("the request of %s, with %s, is not taken for a kubelet's", async (node, _, names, subject) => {
    await ask(node, names, subject);
    expect(await list(node)).toEqual([{ name: node, uid: expect.any(String), node }]);
  });

  test('a request that was replaced after it was checked is not approved', async () => {
    await ask('w5', 'DNS:w5');
    const checked = await list('w5');
    await cluster.server.admin.call('DELETE', `${REQUESTS}/w5`);
    await ask('w5', 'DNS:kubernetes');
    await Promise.all(checked.map((request) => cluster.nodes.approveServingRequest(cluster.via, request)));
    expect([checked.length, await cluster.get(`${REQUESTS}/w5`, 'status')]).toEqual([1, {}]);
  });

  test("the API server accepts metrics-server's manifest", async () => {
    const path = '/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.metrics.k8s.io';
    await cluster.objects.apply(cluster.via, objectsOf(METRICS_SERVER_MANIFEST.content), 'full');
    expect(await cluster.get(path, 'spec.service.name')).toBe('quorate-metrics-server');
    await cluster.server.admin.call('DELETE', path);
  });
}
