import { readBlockingWebhooks } from '../../../src/infrastructure/kubernetes/read-blocking-webhooks';
import { CONTAINERS, doc, objectsOf, type TestCluster } from './test-cluster';

const SAFE = 'kube-system, guard';
const SELECTOR = 'selector: {matchLabels: {app: guard}}';
const BUDGET = `minAvailable: 1, ${SELECTOR}`;

interface Setup {
  readonly excluded?: string;
  readonly nodes?: readonly string[];
  readonly budget?: string;
  readonly fields?: string;
  readonly namespace?: string;
}

/** The version that it intercepts does not exist, so that it blocks nothing in the shared API server. */
function manifestOf({
  excluded = SAFE,
  nodes = ['a', 'b'],
  budget,
  fields = '',
  namespace = 'guard',
}: Setup) {
  const webhook = `{name: guard.example.test, admissionReviewVersions: [v1], sideEffects: None, ${fields}
    rules: [{operations: [CREATE, UPDATE], apiGroups: ['*'], apiVersions: [v0], resources: [pods, nodes]}],
    namespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: NotIn, values: [${excluded}]}]},
    clientConfig: {service: {namespace: ${namespace}, name: guard}}}`;
  const endpoints = nodes.map(
    (node, index) =>
      `{addresses: [192.0.2.${index + 1}], nodeName: ${node}, targetRef: {kind: Pod, name: guard-${index}}}`,
  );
  return (
    doc('admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration guard', `webhooks: [${webhook}]`) +
    doc(
      'discovery.k8s.io/v1 EndpointSlice guard/guard',
      `addressType: IPv4\nendpoints: [${endpoints.join(', ')}]`,
      'labels: {kubernetes.io/service-name: guard}',
    ) +
    (budget === undefined ? '' : doc('policy/v1 PodDisruptionBudget guard/guard', `spec: {${budget}}`))
  );
}

export function describeWebhooks(cluster: TestCluster): void {
  beforeAll(() =>
    cluster.apply(
      doc('v1 Namespace guard') +
        doc('v1 ServiceAccount guard/default') +
        doc('v1 Pod guard/guard-0', `spec: {${CONTAINERS}}`, 'labels: {app: guard}'),
    ),
  );

  test.each<[string, Setup, string[]]>([
    ['two Nodes and a budget', { budget: BUDGET }, []],
    ['a budget of half its pods', { budget: `maxUnavailable: 50%, ${SELECTOR}` }, []],
    ['a budget for the whole namespace', { budget: 'minAvailable: 1%, selector: {}' }, []],
    ['no budget', {}, ['drains']],
    ['one Node', { budget: BUDGET, nodes: ['a', 'a'] }, ['drains']],
    ['a budget of other pods', { budget: 'minAvailable: 1, selector: {matchLabels: {app: x}}' }, ['drains']],
    ['a budget without a selector', { budget: 'minAvailable: 1' }, ['drains']],
    ['a budget that keeps no pod', { budget: `minAvailable: 0, ${SELECTOR}` }, ['drains']],
    ['a budget that lets both pods go', { budget: `maxUnavailable: 51%, ${SELECTOR}` }, ['drains']],
    ['its own namespace included', { budget: BUDGET, excluded: 'kube-system' }, ['its own pods']],
    [
      'its own pods excluded by their label',
      {
        budget: BUDGET,
        excluded: 'kube-system',
        fields: 'objectSelector: {matchExpressions: [{key: app, operator: NotIn, values: [guard]}]},',
      },
      [],
    ],
    ['kube-system included', { budget: BUDGET, excluded: 'guard' }, ['system pods']],
    ['a deleted namespace', { namespace: 'deleted' }, ['drains', 'its own pods']],
  ])('a webhook with %s blocks what it can stop', async (_, setup, blocks) => {
    const manifest = manifestOf(setup);
    await cluster.apply(manifest);
    const found = await readBlockingWebhooks(await cluster.target(), Date.now() + 30_000);
    await cluster.objects.delete(cluster.via, objectsOf(manifest), []);
    const configuration = 'validatingwebhookconfiguration/guard';
    expect(found?.find((one) => one.configuration === configuration)?.blocks ?? []).toEqual(blocks);
    expect(found).toBeDefined();
  });
}
