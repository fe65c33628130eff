import { inspect } from 'node:util';
import type { ObjectError } from '../../../src/domain/manifest/object-error';
import { until } from '../../support/simulated-cloud';
import { CONTAINERS, doc, MODES, type TestCluster } from './test-cluster';

const PIN = '739184620';
const job = (name: string, container: string): string =>
  doc(
    `batch/v1 Job ${name}`,
    `spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a, ${container}}]}}}`,
  );
const secret = (body: string): string => doc('v1 Secret db', body);

/** What is wrong, the manifest, and what the message must name. */
const REFUSED: readonly (readonly [string, string, string])[] = [
  ['a misspelled field', job('a', 'comand: [a]'), 'comand'],
  ['a misspelled kind', doc('apps/v1 Deploymnet a'), 'no kind Deploymnet'],
  ['a removed API version', doc('extensions/v1beta1 Ingress a'), 'check kind and apiVersion'],
  ['an invalid name', doc('v1 ConfigMap My_Config'), 'metadata.name'],
  ['an invalid quantity', job('a', 'resources: {limits: {memory: 1GB}}'), 'quantities must match'],
  ['an unquoted yes', doc('v1 ConfigMap a', 'data: {debug: yes}'), 'quotes'],
  ['a number in env', job('a', `env: [{name: PIN, value: ${PIN}}]`), 'quotes'],
  ['a number in a Secret', secret(`stringData: {pin: ${PIN}}`), 'quotes'],
  ['several wrong types in a Secret', secret(`stringData: {a: [x${PIN}], b: {c: x${PIN}}}`), 'stringData'],
  ['a dotenv block in a Secret', secret(`stringData: |\n  A=${PIN}\n  B=${PIN}`), 'stringData'],
  ['a value in the key of a Secret', secret(`stringData: {pin=${PIN}}`), 'valid config key'],
  ['plain text in the data of a Secret', secret(`data: {pin: "${PIN}!"}`), 'base64'],
  ['a misspelled field in a Secret', secret(`stringdata: {pin: "${PIN}"}`), 'stringdata'],
  ['a missing key in a Secret', secret('type: kubernetes.io/tls'), 'data[tls.key]: Required value'],
];

export function describeManifestErrors(cluster: TestCluster): void {
  const errorOf = (...args: Parameters<TestCluster['apply']>): Promise<ObjectError | undefined> =>
    cluster.apply(...args).then(
      () => undefined,
      (error: unknown) => error as ObjectError,
    );

  describe.each(MODES)('%s', (mode) => {
    test.each(REFUSED)('refuses %s without quoting values', async (_, manifest, named) => {
      const error = await errorOf(manifest, mode);
      expect([error?.kind, error?.message]).toEqual(['refused', expect.stringContaining(named)]);
      expect(inspect(error)).not.toContain(PIN);
    });

    test.each([
      ['namespace', doc('v1 Secret absent/a')],
      ['service account', doc('v1 Pod a', `spec: {serviceAccountName: absent, ${CONTAINERS}}`)],
      [
        'priority class',
        doc('v1 ServiceAccount default') +
          doc('v1 Pod a', `spec: {priorityClassName: absent, ${CONTAINERS}}`),
      ],
    ])('waits for a missing %s', async (_, manifest) => {
      const error = await errorOf(manifest, mode);
      expect([error?.fault, error?.message]).toEqual(['dependency', expect.stringContaining('absent')]);
    });

    test('waits for a terminating namespace', async () => {
      await cluster.apply(doc('v1 Namespace leaving'));
      await cluster.server.admin.call('DELETE', '/api/v1/namespaces/leaving');
      const error = await until('admission notices', () =>
        errorOf(doc(`v1 Secret leaving/s${Date.now()}`), mode),
      );
      expect([error.fault, error.message]).toEqual([
        'dependency',
        expect.stringContaining('being terminated'),
      ]);
    });
  });

  test('a changed Job names the immutable field, not its content', async () => {
    await cluster.apply(job('migrate', 'args: [a]'));
    const error = await errorOf(job('migrate', `args: ['"}: ${PIN}']`));
    expect(error?.message).toBe('Job migrate: spec.template: Invalid value: field is immutable');
  });

  test('hides the message of a policy that quotes a Secret', async () => {
    await cluster.deny('quoted', 'secrets', 'string(object.data.pin)');
    const error = await until('the policy applies', () =>
      errorOf(doc('v1 Secret quoted', `stringData: {pin: "${PIN}"}`)),
    );
    expect(error.message).toBe(
      "Secret quoted: ValidatingAdmissionPolicy 'quoted' with binding 'quoted' denied request",
    );
  });
}
