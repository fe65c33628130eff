import { blockedBy, type Webhook } from './blocking-webhooks';

const NAME = 'kubernetes.io/metadata.name';
const rule = (resources: string[], operations = ['CREATE', 'UPDATE'], apiGroups = ['*']): Webhook => ({
  rules: [{ operations, apiGroups, resources }],
});
const CERTIFICATES = 'certificate requests';
const ALL = rule(['*']);
const except = (key: string, operator: string, ...values: string[]): Webhook => ({
  ...ALL,
  namespaceSelector: { matchExpressions: [{ key, operator, values }] },
});

test.each<[string, Webhook, string[]]>([
  ['all resources', ALL, ['system pods', 'leases', 'drains', CERTIFICATES]],
  ['all resources outside kube-system', except(NAME, 'NotIn', 'kube-system'), ['drains', CERTIFICATES]],
  [
    'all resources outside its own namespace',
    except(NAME, 'NotIn', 'policy'),
    ['system pods', 'leases', 'drains', CERTIFICATES],
  ],
  ['namespaces that lack a label of kube-system', except('ignore', 'DoesNotExist'), ['drains', CERTIFICATES]],
  ['namespaces that opt in', { ...rule(['pods']), namespaceSelector: { matchLabels: { mesh: 'on' } } }, []],
  ['pods', rule(['pods'], ['CREATE'], ['']), ['system pods']],
  ['pods of another group', rule(['pods'], ['CREATE'], ['metrics.k8s.io']), []],
  ['the subresources of pods', rule(['pods/*'], ['CREATE']), ['system pods', 'drains']],
  ['tokens', rule(['*/token']), ['system pods']],
  ['deletions', rule(['*/*'], ['DELETE']), []],
  [
    'namespaced resources',
    { rules: [{ ...ALL.rules![0]!, scope: 'Namespaced' }] },
    ['system pods', 'leases'],
  ],
  ['all resources, failing open', { ...ALL, failurePolicy: 'Ignore' }, []],
  ['labelled objects', { ...ALL, objectSelector: { matchLabels: { inject: 'true' } } }, []],
  ['what a condition selects', { ...ALL, matchConditions: [{}] }, [CERTIFICATES]],
  ['approvals', rule(['*/approval'], ['UPDATE']), [CERTIFICATES]],
])('a webhook for %s blocks what it can stop', (_, webhook, blocked) => {
  expect(blockedBy(webhook, { [NAME]: 'kube-system', ignore: 'true' })).toEqual(blocked);
});
