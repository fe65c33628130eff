import { execFileSync } from 'node:child_process';
import { CONTAINERS, doc, MODES, objectsOf, type TestCluster } from './test-cluster';

const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

const crd = (group: string): string =>
  doc(
    `apiextensions.k8s.io/v1 CustomResourceDefinition widgets.${group}`,
    `spec:
  group: ${group}
  scope: Namespaced
  names: {plural: widgets, kind: Widget}
  versions: [{name: v1, served: yes, storage: yes, schema: {openAPIV3Schema: {type: object}}}]`,
  );

export function describeManifests(cluster: TestCluster): void {
  const remove = (manifest: string, kept = ''): Promise<void> =>
    cluster.objects.delete(cluster.via, objectsOf(manifest), objectsOf(kept));

  test.each(MODES)('%s: applies objects listed before their dependencies in one attempt', async (mode) => {
    const manifest = [
      doc(`${mode}.example.com/v1 Widget ${mode}/a`),
      doc(`v1 Pod ${mode}/a`, `spec: {serviceAccountName: app, priorityClassName: ${mode}, ${CONTAINERS}}`),
      doc(`v1 ServiceAccount ${mode}/app`),
      doc(`scheduling.k8s.io/v1 PriorityClass ${mode}`, 'value: 1'),
      crd(`${mode}.example.com`),
      doc(`v1 Namespace ${mode}`),
    ].join('');
    await cluster.apply(manifest, mode);
    expect(await cluster.get(`/apis/${mode}.example.com/v1/namespaces/${mode}/widgets/a`)).toBe('a');
    expect(await cluster.get(`/api/v1/namespaces/${mode}/pods/a`)).toBe('a');
    await remove(manifest);
    await remove(manifest);
    expect(await cluster.get(`/api/v1/namespaces/${mode}/pods/a`)).toBeUndefined();
  });

  test('a diff lists missing and changed objects, ignores defaults and normalized values, and changes nothing', async () => {
    const manifest = (release: string): string =>
      doc('v1 ConfigMap diffed', `data: {release: ${release}}`) +
      doc('v1 Secret diffed', 'stringData: {a: b}') +
      doc('v1 Service diffed', 'spec: {ports: [{port: 80}]}') +
      doc(
        'apps/v1 Deployment diffed',
        'spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a, resources: {limits: {cpu: 0.5}}}]}}}',
      );
    const diff = async (text: string): Promise<string[]> =>
      (await cluster.objects.diff(cluster.via, objectsOf(text))).map(({ kind, name }) => `${kind} ${name}`);
    await cluster.apply(manifest('v2'));
    expect(await diff(manifest('v2'))).toEqual([]);
    expect(await diff(manifest('v1') + doc('v1 ConfigMap absent'))).toEqual([
      'ConfigMap diffed',
      'ConfigMap absent',
    ]);
    expect([
      await cluster.get(`${CONFIG_MAPS}/diffed`, 'data.release'),
      await cluster.get(`${CONFIG_MAPS}/absent`),
    ]).toEqual(['v2', undefined]);
  });

  test('waits until a new CRD is served', async () => {
    for (const group of ['a', 'b', 'c', 'd', 'e'].map((name) => `${name}.example.com`)) {
      await expect(cluster.apply(crd(group) + doc(`${group}/v1 Widget a`))).resolves.toBeUndefined();
    }
  });

  test('an object that lacks its CRD does not hold back the operator after it', async () => {
    const operator = doc('v1 PodTemplate operator', `template: {spec: {${CONTAINERS}}}`);
    await expect(cluster.apply(doc('later.example.com/v1 Widget a') + operator)).rejects.toMatchObject({
      fault: 'dependency',
    });
    expect(await cluster.get('/api/v1/namespaces/default/podtemplates/operator')).toBe('operator');
  });

  test('one-time leaves an existing object alone; full takes it over and prunes its own fields', async () => {
    await cluster.server.admin.call('POST', CONFIG_MAPS, {
      metadata: { name: 'shared' },
      data: { a: 'theirs' },
    });
    const ours = doc('v1 ConfigMap shared', 'data: {a: ours, b: ours}');
    await cluster.apply(ours, 'one-time');
    expect(await cluster.get(`${CONFIG_MAPS}/shared`, 'data')).toEqual({ a: 'theirs' });
    await cluster.apply(ours);
    await cluster.apply(doc('v1 ConfigMap shared', 'data: {a: ours}'));
    expect(await cluster.get(`${CONFIG_MAPS}/shared`, 'data')).toEqual({ a: 'ours' });
  });

  test.each([
    ['port', 'type: NodePort, ports: [{port: 80, nodePort: 30080}]'],
    ['address', 'clusterIP: 10.96.0.80, ports: [{port: 80}]'],
  ])('one-time can be repeated for a Service with a fixed %s', async (name, spec) => {
    const create = (service: string): Promise<void> =>
      cluster.apply(doc(`v1 Service ${service}`, `spec: {${spec}}`), 'one-time');
    await create(name);
    await create(name);
    await expect(create(`${name}-clash`)).rejects.toThrow('already allocated');
  });

  test.each(MODES)('%s: an empty namespace means default', async (mode) => {
    const manifest = doc(`v1 ConfigMap /empty-${mode}`);
    await cluster.apply(manifest, mode);
    await remove(manifest, doc(`v1 ConfigMap default/empty-${mode}`));
    expect(await cluster.get(`${CONFIG_MAPS}/empty-${mode}`)).toBe(`empty-${mode}`);
  });

  test.each(MODES)('%s: accepts a typed list exported from an API server', async (mode) => {
    await cluster.apply(doc('v1 ConfigMap exported', 'data: {a: b}'));
    const exported = await cluster.text(`${CONFIG_MAPS}?fieldSelector=metadata.name=exported`);
    await remove(doc('v1 ConfigMap exported'));
    await cluster.apply(exported, mode);
    expect(await cluster.get(`${CONFIG_MAPS}/exported`, 'data')).toEqual({ a: 'b' });
  });

  test('reads unquoted values as kubectl does', () => {
    const words =
      'yes, No, ON, oFF, y, N, "yes", !!str on, ~, =, 1:30, 2001-01-01, 1.2.3, 100m, 1Gi, Infinity, .';
    const numbers =
      '0644, -0644, 0o17, 0x1F, -0x1f, 0X1f, 0b11, 1_000, _1, 1e3, 1e999, 08, .5, 1., +1, 1.10, 0';
    const input = doc('v1 ConfigMap a', `values: [${words}, ${numbers}]`, 'labels: {a: b}');
    const env = { PATH: process.env['PATH'] };
    const output = execFileSync(
      'kubectl',
      ['label', '--local', '--overwrite', '-f', '-', 'a=b', '-o', 'json'],
      { input, env },
    );
    expect(objectsOf(input)[0]?.body).toEqual(JSON.parse(output.toString()));
  });

  test.each(['default', 'kube-system', 'kube-public', 'kube-node-lease'])(
    'removing a manifest keeps the namespace %s',
    async (name) => {
      const manifest =
        doc(`v1 Namespace ${name}`, '', 'labels: {team: a}') + doc(`v1 ConfigMap ${name}/gone`);
      await cluster.apply(manifest);
      await remove(manifest);
      expect(await cluster.get(`/api/v1/namespaces/${name}`, 'status.phase')).toBe('Active');
      expect(await cluster.get(`/api/v1/namespaces/${name}/configmaps/gone`)).toBeUndefined();
    },
  );
}
