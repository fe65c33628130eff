import { findRemovedApis } from './removed-apis';

const asked = (group: string, version: string, resource: string, removed: string, value = '1'): string =>
  `apiserver_requested_deprecated_apis{group="${group}",removed_release="${removed}",resource="${resource}",subresource="",version="${version}"} ${value}`;
const METRICS = [
  '# HELP apiserver_requested_deprecated_apis [STABLE] Gauge of deprecated APIs that have been requested',
  '# TYPE apiserver_requested_deprecated_apis gauge',
  asked('flowcontrol.apiserver.k8s.io', 'v1beta3', 'flowschemas', '1.32'),
  asked('policy', 'v1beta1', 'podsecuritypolicies', '1.25', '0'),
  asked('', 'v1', 'componentstatuses', ''),
  asked('', 'v1', 'endpoints', '1.40'),
  'apiserver_request_total{code="200"} 12',
].join('\n');

test.each([
  ['1.31.4', []],
  ['1.32.0', ['flowschemas.flowcontrol.apiserver.k8s.io/v1beta3']],
  ['1.36.3', ['flowschemas.flowcontrol.apiserver.k8s.io/v1beta3']],
  ['1.40.0', ['endpoints/v1', 'flowschemas.flowcontrol.apiserver.k8s.io/v1beta3']],
])('an upgrade to Kubernetes %s reports the removed APIs %j', (target, names) => {
  expect(findRemovedApis(METRICS, target)).toEqual(names);
});

test('an API server without metrics blocks nothing', () => {
  expect(findRemovedApis('{"kind": "Status", "code": 404}', '1.40.0')).toEqual([]);
});
