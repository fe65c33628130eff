import { createHash } from 'node:crypto';
import { aCluster, T0, type SnapshotBuilder } from '../../../test/support/a-cluster';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { readManifest } from '../manifest/read-manifest';
import { planManifests } from '../planner/manifests/plan-manifests';
import { planCluster } from '../planner/plan-cluster';
import { previewConfigs } from '../preview/preview-configs';
import { parseTemplate } from '../templates/parse-template';
import { printTemplate } from '../templates/print-template';
import { AGENTS_MANIFEST, konnectivityManifests } from './agent-manifests';
import { withImages, EARLIER_IMAGES, KONNECTIVITY_IMAGES } from './konnectivity';
import { konnectivityPatch, withVerifyingKeys } from './server-patch';
import { ENDPOINTS_MANIFEST } from './service-endpoints';
import { reviewerConfig } from './token-reviewer';

const parse = (
  konnectivity?: boolean,
  source = 'managed: {enabled: true}',
): ReturnType<typeof parseTemplate> =>
  parseTemplate({
    text: `kind: Cluster
name: demo
kubernetes: {version: v1.34.3}
talos: {version: v1.13.9}
features: ${JSON.stringify({ konnectivity })}
---
kind: ControlPlane
${source}
---
kind: Workers
machines: [22222222-2222-2222-2222-222222222222]
`,
  });
const spec = (konnectivity?: boolean): ClusterSpec => parse(konnectivity).spec as ClusterSpec;

test.each([true, false, undefined])('an exported template keeps konnectivity: %s', (value) => {
  expect(parseTemplate({ text: printTemplate(spec(value)).template }).spec?.features.konnectivity).toBe(
    value,
  );
});

test('an unmanaged cluster cannot turn it on', () => {
  expect(parse(true, 'machines: [11111111-1111-1111-1111-111111111111]').violations).toMatchObject([
    { code: 'KONNECTIVITY_UNMANAGED', path: 'Cluster.features.konnectivity' },
  ]);
});

test.each([
  [false, true, 'reboot'],
  [false, false, 'none'],
  [true, true, 'none'],
  [true, false, 'reboot'],
])(
  'with default %s, setting it to %s has the effect %s on the control plane',
  (konnectivityDefault, value, effect) => {
    const change = { before: spec(), after: spec(value), contractVersion: '1.13.9', konnectivityDefault };
    expect(previewConfigs(change).map((group) => group.effect)).toEqual([effect, 'none']);
  },
);

test.each([
  [true, ['konnectivity-agent']],
  [false, ['konnectivity-agent', 'konnectivity-agent-control-plane']],
])('with hidden nodes %s, the DaemonSets are %j', (hidden, names) => {
  const read = konnectivityManifests({ agents: 'gateway.test:8443', serverName: 'demo.test' }, hidden).map(
    ({ content }) => readManifest(content),
  );
  expect(read.flatMap(({ faults }) => faults)).toEqual([]);
  const daemonSets = read.flatMap(({ objects }) => objects).filter(({ kind }) => kind === 'DaemonSet');
  expect(daemonSets).toMatchObject(names.map((name) => ({ name })));
});

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex');

test.each([
  [{ agents: 'gateway.test:8443', serverName: 'demo.test' }, 'd65534ef98b38a68'],
  [{ agents: 'demo.test:20000', pods: 'demo.test:20000' }, 'a1cccd48d0516579'],
])('without direct routes, the agents for %j are those of release 0.5.0', (gateway, hash) => {
  const [agents] = konnectivityManifests(gateway, false, false).map((one) =>
    withImages(one, EARLIER_IMAGES.upToRevision3),
  );
  expect(digestOf(agents?.content ?? '')).toMatch(hash);
});

test.each([
  ['apiServerReview', false, '796fcad82ba0'],
  ['apiServerReview', true, '1b8bc80d59ba'],
  ['earlierLocalReview', false, '4223b0adb9c6'],
  ['earlierLocalReview', true, '08b9bc14818c'],
] as const)('the server with %s (chain: %s) is that of release 0.6.0', (earlier, servesChain, hash) => {
  expect(digestOf(konnectivityPatch({ servesChain }, earlier).content)).toMatch(hash);
});

test.each([
  [false, '7532003b14820a32'],
  [true, 'bc4c8144c2a41710'],
])('the server of revision 4 (chain: %s) is that of release 0.7.0, on any machine', (servesChain, hash) => {
  expect(digestOf(konnectivityPatch({ servesChain }, 'unlimited', 2 ** 33).content)).toMatch(hash);
});

test.each([
  [{ agents: 'gateway.test:8443', serverName: 'demo.test' }, true, 'b97446572d02fade'],
  [{ agents: 'demo.test:20000', pods: 'demo.test:20000' }, false, '0c3b8c3c9b578ee2'],
])('the agents of revision 4 for %j are those of release 0.7.0', (gateway, hiddenNodes, hash) => {
  const [agents] = konnectivityManifests(gateway, hiddenNodes, true);
  expect(digestOf(withImages(agents!, EARLIER_IMAGES.revision4).content)).toMatch(hash);
});

test.each([
  [undefined, '400Mi', '300MiB'],
  [2 ** 31, '409Mi', '306MiB'],
  [2 ** 33, '1638Mi', '1228MiB'],
])('on a machine with %s bytes, the server is limited to %s, and its heap to %s', (bytes, memory, value) => {
  const [server] = JSON.parse(konnectivityPatch({}, undefined, bytes).content).machine.pods[0].spec
    .containers;
  expect(server).toMatchObject({
    image: KONNECTIVITY_IMAGES.server,
    env: [{ name: 'GOMEMLIMIT', value }],
    resources: { limits: { memory } },
  });
});

test.each([
  '{machine: {pods: {$patch: delete}}}',
  '{machine: {files: [{path: /var/lib/konnectivity/egress.json, op: create, content: x}]}}',
  '{cluster: {apiServer: {$patch: delete}}}',
  '{cluster: {apiServer: {extraArgs: {egress-selector-config-file: /x}}}}',
  '{cluster: {apiServer: {extraArgs: {endpoint-reconciler-type: lease}}}}',
  '{cluster: {apiServer: {extraVolumes: [{hostPath: /x, mountPath: /var/lib/konnectivity}]}}}',
])('a tenant cannot patch the control plane with %s', (inline) => {
  const { violations } = parse(true, `managed: {enabled: true}\npatches: [{name: p, inline: ${inline}}]`);
  expect(violations).toMatchObject([{ code: expect.stringContaining('RESERVED') }]);
});

const ready = (): SnapshotBuilder =>
  aCluster(1).with({ bootstrappedAt: T0, wasReady: true, konnectivity: true }).machine('a', 'ready');

test.each([
  ['application', [AGENTS_MANIFEST]],
  ['removal', []],
] as const)('during the control-plane rollout, %s is limited to %j', (need, early) => {
  const both = [AGENTS_MANIFEST, ENDPOINTS_MANIFEST];
  const cluster = ready().applies(...both.map((name) => ({ name, mode: 'full' as const, need })));
  expect(planManifests(cluster.build()).steps).toMatchObject(both.map((name) => ({ name })));
  cluster.marked('a', { desiredConfigHash: 'next' });
  expect(planManifests(cluster.build()).steps).toMatchObject(early.map((name) => ({ name })));
});

test.each([
  [{ konnectivityAgents: 1 }, 'True', 0],
  [{ konnectivityAgents: 0 }, 'False', 1],
  [{}, 'Unknown', 0],
])('with one worker and the facts %j, KonnectivityReady is %s', (facts, status, explained) => {
  const cluster = ready()
    .set({ id: 'w', name: 'workers', role: 'worker', replicas: 1 })
    .machine('b', 'ready', { setId: 'w' });
  const { conditions, explain, state } = planCluster(cluster.seen('a', facts).build());
  expect(conditions.find(({ type }) => type === 'KonnectivityReady')?.status).toBe(status);
  expect(explain.waiting.filter(({ on }) => on === 'konnectivity')).toHaveLength(explained);
  expect(state).toBe('Ready');
});

test("while the signing key is replaced, the server's pod writes both public keys for its reviewer", () => {
  const keys = { old: 'OLD\nKEY\n', new: 'NEW\nKEY\n' };
  const [patch] = withVerifyingKeys([konnectivityPatch({ reviewsBothKeys: true })], keys);
  const script: string = JSON.parse(patch?.content ?? '').machine.pods[0].spec.initContainers[0].command[2];
  const written = [...script.matchAll(/^cat > (\S+) <<'END'\n(.*?)^END$/gms)].map(([, file, text]) => [
    file,
    text,
  ]);
  expect(Object.fromEntries(written)).toMatchObject({
    '/credentials/old.pub': keys.old,
    '/credentials/new.pub': keys.new,
    '/credentials/reviewer.cfg': `${reviewerConfig(['/credentials/old.pub', '/credentials/new.pub'])}\n`,
  });
  // A change of that file would restart the server at the switch.
  expect(script).not.toContain('service-account.pub');
});
