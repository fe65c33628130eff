import type { KubernetesObject } from './read-manifest';
import { RENEWING, renewObject } from './renew-object';

const CONTAINER = 'k:{"name":"coredns"}';
const PORT = 'k:{"containerPort":53,"protocol":"TCP"}';

const objectOf = (spec: object, more: object = {}): KubernetesObject => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  name: 'coredns',
  body: { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'coredns' }, spec, ...more },
});
const containers = (...items: object[]): object => ({ template: { spec: { containers: items } } });
const inContainers = (fields: object): object => ({
  'f:template': { 'f:spec': { 'f:containers': { [CONTAINER]: fields } } },
});

const owns = (manager: string, spec: object): object => ({
  manager,
  operation: 'Update',
  apiVersion: 'apps/v1',
  fieldsType: 'FieldsV1',
  time: 'then',
  fieldsV1: { 'f:spec': spec },
});
const live = (spec: object, ...managedFields: object[]): object => ({
  metadata: { name: 'coredns', resourceVersion: '7', managedFields },
  spec,
});

test.each<[string, object, object, object, object, string[]]>([
  [
    'applies a field that no other manager owns',
    { replicas: 2 },
    { replicas: 1 },
    { '.': {} },
    { replicas: 2 },
    [],
  ],
  [
    'omits and reports replicas that another manager changed',
    { replicas: 2, paused: false },
    { replicas: 5 },
    { 'f:replicas': {} },
    { paused: false },
    ['spec.replicas (kubectl)'],
  ],
  [
    'does not report a field of another manager that has the desired value',
    { replicas: 2 },
    { replicas: 2 },
    { 'f:replicas': {} },
    {},
    [],
  ],
  [
    "omits a list item's field that another manager owns, but keeps the item's key",
    containers({ name: 'coredns', image: 'new', args: ['a'] }, { name: 'other' }),
    containers({ name: 'mine' }, { name: 'coredns', image: 'old', args: ['b'] }),
    inContainers({ '.': {}, 'f:name': {}, 'f:args': {} }),
    containers({ name: 'coredns', image: 'new' }, { name: 'other' }),
    ['spec.template.spec.containers[coredns].args (kubectl)'],
  ],
  [
    'matches a port without a protocol as TCP',
    containers({ name: 'coredns', ports: [{ containerPort: 53, name: 'dns' }] }),
    containers({ name: 'coredns', ports: [{ containerPort: 53, protocol: 'TCP', name: 'mine' }] }),
    inContainers({ 'f:ports': { [PORT]: { 'f:name': {}, 'f:protocol': {} } } }),
    containers({ name: 'coredns', ports: [{ containerPort: 53 }] }),
    ['spec.template.spec.containers[coredns].ports[53,TCP].name (kubectl)'],
  ],
  [
    'ignores a field of another manager that Talos does not set',
    { replicas: 2 },
    { paused: true },
    { 'f:paused': {} },
    { replicas: 2 },
    [],
  ],
  [
    'applies a set whole even if another manager added an element',
    { list: ['a'] },
    { list: ['a', 'b'] },
    { 'f:list': { 'v:"b"': {} } },
    { list: ['a'] },
    [],
  ],
])('%s', (_what, made, current, theirs, applied, kept) => {
  const renewed = renewObject(live(current, owns('kubectl', theirs)), objectOf(made, { status: {} }));
  expect(renewed).toEqual({ body: objectOf(applied).body, kept });
});

test('reports each manager of overlapping fields', () => {
  const others = [owns('a', { 'f:strategy': {} }), owns('b', { 'f:strategy': { 'f:type': {} } })];
  const given = live({ strategy: { type: 'Recreate' } }, ...others);
  expect(renewObject(given, objectOf({ strategy: { type: 'RollingUpdate' } }))).toEqual({
    body: objectOf({}).body,
    kept: ['spec.strategy (a)', 'spec.strategy.type (b)'],
  });
});

test('takes over the managed fields of talos and talosctl once', () => {
  const theirs = owns('kubectl', { 'f:replicas': {} });
  const before = [
    owns('talos', inContainers({ '.': {}, 'f:image': {} })),
    theirs,
    owns('talosctl', inContainers({ 'f:env': {} })),
  ];
  const { takeover } = renewObject(live({ replicas: 3 }, ...before), objectOf({}));
  const ours = {
    manager: RENEWING,
    operation: 'Apply',
    apiVersion: 'apps/v1',
    fieldsType: 'FieldsV1',
    fieldsV1: { 'f:spec': inContainers({ '.': {}, 'f:image': {}, 'f:env': {} }) },
  };
  expect(takeover).toEqual({ metadata: { resourceVersion: '7', managedFields: [theirs, ours] } });
  expect(renewObject(live({ replicas: 3 }, theirs, ours), objectOf({})).takeover).toBeUndefined();
});

test('a response that is not an object leaves the applied body unchanged', () => {
  expect(renewObject('<html>', objectOf({ replicas: 2 }))).toEqual({
    body: objectOf({ replicas: 2 }).body,
    kept: [],
  });
});
