import { until } from '../../support/simulated-cloud';
import { doc, objectsOf, type TestCluster } from './test-cluster';
import { konnectivityManifests } from '../../../src/domain/konnectivity/agent-manifests';

const APPS = '/apis/apps/v1/namespaces/kube-system';

const workload = (id: string, spec = '', container = 'image: old'): string =>
  doc(
    `apps/v1 ${id}`,
    `spec: {selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}}, spec: {containers: [{name: a, ${container}}]}}, ${spec}}`,
  );

export function describeSystemWorkloads(cluster: TestCluster): void {
  const restart = (stamp: number): Promise<readonly string[]> =>
    cluster.objects.restartSystemWorkloads(cluster.via, new Date(stamp));
  const publish = (ca: string): Promise<void> =>
    cluster.apply(doc('v1 ConfigMap kube-system/kube-root-ca.crt', `data: {ca.crt: ${JSON.stringify(ca)}}`));
  const generation = (path: string): Promise<unknown> => cluster.get(path, 'metadata.generation');

  test('renewal follows Talos, prunes what it dropped, and keeps what the tenant set', async () => {
    const [id, path] = ['Deployment kube-system/coredns', `${APPS}/deployments/coredns`];
    const [created] = objectsOf(workload(id, 'replicas: 2', 'image: old, args: [dropped]'));
    await cluster.server.admin.call('POST', `${APPS}/deployments?fieldManager=talos`, created?.body);
    await cluster.server.admin.call('PATCH', `${path}/scale?fieldManager=kubectl`, { spec: { replicas: 5 } });
    const newer = objectsOf(
      workload(id, 'replicas: 2', 'image: new') + workload('DaemonSet kube-system/deleted'),
    );
    const result = { kept: ['Deployment coredns spec.replicas (kubectl)'], failures: [] };
    expect(await cluster.objects.renew(cluster.via, newer)).toEqual(result);
    const spec = await cluster.get(path, 'spec');
    expect(spec).toMatchObject({ replicas: 5, template: { spec: { containers: [{ image: 'new' }] } } });
    expect(JSON.stringify(spec)).not.toContain('dropped');
    expect(await cluster.objects.renew(cluster.via, newer)).toEqual(result);
    expect(await generation(path)).toBe(3);
    expect(await cluster.get(`${APPS}/daemonsets/deleted`)).toBeUndefined();
  });

  test('renewal keeps the allocated address of a Service', async () => {
    const services = '/api/v1/namespaces/kube-system/services';
    const service = (port: number): string =>
      doc('v1 Service kube-system/dns', `spec: {ports: [{name: dns, port: ${port}}]}`);
    await cluster.server.admin.call(
      'POST',
      `${services}?fieldManager=talos`,
      objectsOf(service(53))[0]?.body,
    );
    const clusterIP = await cluster.get(`${services}/dns`, 'spec.clusterIP');
    expect(await cluster.objects.renew(cluster.via, objectsOf(service(54)))).toEqual({
      kept: [],
      failures: [],
    });
    expect(await cluster.get(`${services}/dns`, 'spec')).toMatchObject({ clusterIP, ports: [{ port: 54 }] });
  });

  test('a restart waits for the new CA, rolls once, and stays inside kube-system', async () => {
    const manifest =
      workload('DaemonSet kube-system/proxy') +
      workload('StatefulSet kube-system/manual', 'updateStrategy: {type: OnDelete}') +
      workload('Deployment default/web');
    await cluster.apply(manifest);
    await cluster.apply(konnectivityManifests('demo.test:8200', true)[0]?.content ?? '');
    await publish('the old CA');
    await expect(restart(0)).rejects.toThrow('has not published the new CA');
    expect(await generation(`${APPS}/daemonsets/proxy`)).toBe(1);
    await publish(cluster.server.secrets.certs.k8s.crt);
    expect(await restart(0)).toEqual(['StatefulSet manual']);
    await restart(0);
    await cluster.apply(manifest);
    expect(await generation(`${APPS}/daemonsets/proxy`)).toBe(2);
    expect(await generation('/apis/apps/v1/namespaces/default/deployments/web')).toBe(1);
    expect(await generation(`${APPS}/daemonsets/konnectivity-agent`)).toBe(1);
  });

  test('a denied restart does not hold back other workloads', async () => {
    const guarded = workload('DaemonSet kube-system/guarded');
    await cluster.apply(guarded + workload('Deployment kube-system/other'));
    await cluster.deny('guarded', 'daemonsets');
    await until('the policy applies', () =>
      cluster.apply(guarded).then(
        () => false,
        () => true,
      ),
    );
    await expect(restart(1)).rejects.toThrow('DaemonSet guarded');
    expect(await generation(`${APPS}/deployments/other`)).toBe(2);
  });
}
