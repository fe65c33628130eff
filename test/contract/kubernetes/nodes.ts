import { freePort } from '../../support/free-port';
import { until } from '../../support/simulated-cloud';
import { CONTAINERS, doc, type TestCluster } from './test-cluster';

/** A Node and a namespace of the same name. */
const nodeWithNamespace = (name: string): string =>
  doc(`v1 Node ${name}`) + doc(`v1 Namespace ${name}`) + doc(`v1 ServiceAccount ${name}/default`);

/** With no grace period, an evicted pod disappears without a kubelet. */
const pod = (node: string, name: string, metadata = '', graceSeconds = 0): string =>
  doc(
    `v1 Pod ${node}/${name}`,
    `spec: {nodeName: ${node}, terminationGracePeriodSeconds: ${graceSeconds}, ${CONTAINERS}}`,
    metadata,
  );

const READY = { conditions: [{ type: 'Ready', status: 'True' }] };

export function describeNodes(cluster: TestCluster): void {
  const { nodes } = cluster;
  const soon = (): Date => new Date(Date.now() + 60_000);

  test('an empty Node list and a missing Node cause no error', async () => {
    expect(await nodes.listOlder(cluster.via, soon())).toEqual([]);
    expect(await nodes.drain(cluster.via, 'missing')).toEqual({ left: [], budgets: [] });
    await nodes.uncordon(cluster.via, 'missing');
    await nodes.delete(cluster.via, 'missing');
  });

  test('reports the readiness and age of a Node, and deletes it', async () => {
    await cluster.apply(doc('v1 Node fresh'));
    expect(await nodes.isReady(cluster.via, 'fresh')).toBe(false);
    await cluster.server.admin.call('PATCH', '/api/v1/nodes/fresh/status', { status: READY });
    expect(await nodes.isReady(cluster.via, 'fresh')).toBe(true);
    expect(await nodes.listOlder(cluster.via, new Date(0))).toEqual([]);
    expect(await nodes.listOlder(cluster.via, soon())).toEqual(['fresh']);
    await nodes.delete(cluster.via, 'fresh');
    expect(await nodes.isReady(cluster.via, 'fresh')).toBeUndefined();
  });

  test.each([
    [false, undefined],
    [true, true],
  ])('drains an empty Node and lifts only its own cordon (cordoned before: %s)', async (before, after) => {
    await cluster.apply(doc('v1 Node empty', `spec: {unschedulable: ${before}}`));
    expect(await nodes.drain(cluster.via, 'empty')).toEqual({ left: [], budgets: [] });
    expect(await cluster.get('/api/v1/nodes/empty', 'spec.unschedulable')).toBe(true);
    expect(await nodes.listCordoned(cluster.via)).toEqual(before ? [] : ['empty']);
    await nodes.uncordon(cluster.via, 'empty');
    expect(await cluster.get('/api/v1/nodes/empty', 'spec.unschedulable')).toBe(after);
  });

  test('a cordon and a deletion that a dead webhook blocks fail with its name, and without its address', async () => {
    const path = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/dead';
    const webhook = `webhooks:
  - name: nodes.example.com
    admissionReviewVersions: [v1]
    sideEffects: None
    objectSelector: {matchLabels: {guarded: 'true'}}
    clientConfig: {url: 'https://127.0.0.1:${await freePort()}/'}
    rules: [{apiGroups: [''], apiVersions: [v1], resources: [nodes], operations: [UPDATE, DELETE]}]`;
    await cluster.apply(
      doc('v1 Node guarded', '', "labels: {guarded: 'true'}") +
        doc('admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration dead', webhook),
    );
    const messageOf = (call: Promise<unknown>) =>
      call.then(
        () => undefined,
        (error: unknown) => (error as Error).message,
      );
    const cordon = await until('the webhook is called', async () => {
      return (
        (await messageOf(nodes.drain(cluster.via, 'guarded'))) ??
        messageOf(nodes.uncordon(cluster.via, 'guarded'))
      );
    });
    for (const message of [cordon, await messageOf(nodes.delete(cluster.via, 'guarded'))]) {
      expect(message).toContain('failed calling webhook "nodes.example.com"');
      expect(message).not.toContain('127.0.0.1');
    }
    await cluster.server.admin.call('DELETE', path);
    await until(
      'the deletion succeeds',
      async () => (await messageOf(nodes.delete(cluster.via, 'guarded'))) === undefined,
    );
  });

  test('pods under one or two budgets stay, and do not stop the eviction of several pages of others', async () => {
    const budget = (name: string, app: string): string =>
      doc(
        `policy/v1 PodDisruptionBudget busy/${name}`,
        `spec: {minAvailable: 1, selector: {matchLabels: {app: ${app}}}}`,
      );
    await cluster.apply(
      [
        nodeWithNamespace('busy'),
        budget('a', 'one') + budget('b', 'two') + budget('c', 'two'),
        pod('busy', 'one', 'labels: {app: one}') + pod('busy', 'two', 'labels: {app: two}'),
        pod('busy', 'slow', '', 30),
        pod('busy', 'mirror', 'annotations: {kubernetes.io/config.mirror: a}'),
        pod('busy', 'daemon', 'ownerReferences: [{apiVersion: apps/v1, kind: DaemonSet, name: a, uid: a}]'),
        ...Array.from({ length: 60 }, (_, index) => pod('busy', `web-${index}`)),
      ].join(''),
    );
    for (const name of ['one', 'two']) {
      await cluster.server.admin.call('PATCH', `/api/v1/namespaces/busy/pods/${name}/status`, {
        status: { phase: 'Running', ...READY },
      });
    }
    expect(await nodes.drain(cluster.via, 'busy')).toMatchObject({
      left: ['busy/one', 'busy/slow', 'busy/two'],
      budgets: ['busy/a', 'of pod busy/two'],
    });
    expect(await cluster.get('/api/v1/namespaces/busy/pods', 'items')).toHaveLength(5);
  });

  test('a pod that returns to a cordoned Node is not evicted, and holds the drain only under a budget', async () => {
    const path = '/api/v1/namespaces/back/pods/agent';
    await cluster.apply(nodeWithNamespace('back'));
    await nodes.drain(cluster.via, 'back');
    await cluster.apply(pod('back', 'agent', 'labels: {app: agent}'));
    await cluster.server.admin.call('PATCH', `${path}/status`, { status: { phase: 'Running', ...READY } });
    const again = () => nodes.drain(cluster.via, 'back', false, '2000-01-01T00:00:00Z');
    expect(await again()).toMatchObject({ left: [], budgets: [] });
    expect(await cluster.get(path, 'status.conditions')).toMatchObject(READY.conditions);
    await cluster.apply(
      doc(
        'policy/v1 PodDisruptionBudget back/a',
        'spec: {minAvailable: 1, selector: {matchLabels: {app: agent}}}',
      ),
    );
    expect(await again()).toMatchObject({ left: ['back/agent'], budgets: ['back/a'] });
  });

  test("an uncordon lifts the autoscaler's cordon and taint, and keeps other taints", async () => {
    const taints =
      '[{key: ToBeDeletedByClusterAutoscaler, effect: NoSchedule}, {key: mine, effect: NoSchedule}]';
    await cluster.apply(doc('v1 Node unneeded', `spec: {unschedulable: true, taints: ${taints}}`));
    await nodes.uncordon(cluster.via, 'unneeded');
    const spec = JSON.stringify(await cluster.get('/api/v1/nodes/unneeded', 'spec'));
    expect(spec).toContain('mine');
    expect(spec).not.toMatch(/ToBeDeleted|"unschedulable"/);
  });

  test('a pod in a terminating namespace is waited for', async () => {
    await cluster.apply(nodeWithNamespace('closing') + pod('closing', 'web', '', 30));
    await cluster.server.admin.call('DELETE', '/api/v1/namespaces/closing');
    expect(await nodes.drain(cluster.via, 'closing')).toMatchObject({ left: ['closing/web'], budgets: [] });
  });

  test('lists more metadata than fits in one response', async () => {
    const metadata = { generateName: 'large-', annotations: { padding: 'x'.repeat(250_000) } };
    for (let count = 0; count < 70; count += 1) {
      await cluster.server.admin.call('POST', '/api/v1/nodes', { metadata });
    }
    const names = await nodes.listOlder(cluster.via, soon());
    expect(names.filter((name) => name.startsWith('large-'))).toHaveLength(70);
  });
}
