import { claimConsequences, manifestConsequences } from './manifest-consequences';
import type { ManifestSpec } from '../manifest/manifest-spec';

const doc = (apiVersion: string, kind: string, name: string, namespace?: string): string =>
  `---\n${JSON.stringify({ apiVersion, kind, metadata: { name, namespace } })}\n`;
const full = (content: string, name = 'm'): ManifestSpec => ({ name, mode: 'full', content });
const once = (content: string, name = 'm'): ManifestSpec => ({ name, mode: 'one-time', content });

const SPACE = doc('v1', 'Namespace', 'gitops');
const MAP = doc('v1', 'ConfigMap', 'a');
const role = (namespace?: string) => doc('rbac.authorization.k8s.io/v1', 'ClusterRole', 'r', namespace);

test.each<[string, ManifestSpec[], ManifestSpec[], (string | RegExp)[]]>([
  [
    'removing a full manifest names its objects',
    [full(SPACE + MAP)],
    [],
    ['! Namespace gitops deleted, with everything in it', '1 Kubernetes object deleted: ConfigMap default/a'],
  ],
  [
    'dropping a claim is destructive',
    [full(MAP + doc('v1', 'PersistentVolumeClaim', 'db', 'x'))],
    [full(MAP)],
    [/^! PersistentVolumeClaim x\/db deleted/],
  ],
  ['removing a one-time manifest deletes nothing', [once(SPACE)], [], []],
  ['moving an object to another manifest deletes nothing', [full(SPACE)], [once(SPACE, 'other')], []],
  [
    'dropping the namespace of a cluster-scoped object deletes nothing',
    [full(role('x'))],
    [full(role())],
    [],
  ],
  ['removing a system namespace deletes nothing', [full(doc('v1', 'Namespace', 'kube-system'))], [], []],
  ['emptying a file deletes nothing', [full(SPACE)], [full('\n')], []],
  [
    'switching to one-time hands the objects over',
    [full(SPACE)],
    [once(SPACE)],
    [/^manifest m: its objects become yours/],
  ],
  ['switching to full applies the manifest', [once(SPACE)], [full(SPACE)], [/^manifest m: applied now/]],
  [
    'editing a one-time manifest has no effect',
    [once(SPACE)],
    [once(MAP)],
    [/^manifest m: the new content has no effect/],
  ],
])('%s', (_title, before, after, expected) => {
  const said = manifestConsequences(before, after).objects.map(
    ({ what, destructive }) => `${destructive ? '! ' : ''}${what}`,
  );
  expect(said).toEqual(expected.map((one) => (typeof one === 'string' ? one : expect.stringMatching(one))));
});

test('a reduced preview names neither the claims nor their owner', () => {
  const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'queue', namespace: 'shop' };
  expect(claimConsequences([owner], [{ name: 'shop/data-queue-0', owners: [owner] }], true)).toEqual([
    { what: 'Deleted Kubernetes objects take claims and their data with them', destructive: true },
  ]);
});
