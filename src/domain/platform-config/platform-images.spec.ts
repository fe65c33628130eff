import { runInNewContext } from 'node:vm';
import { A_SPEC } from '../../../test/support/a-cluster';
import { autoscalerManifest } from '../autoscaling/autoscaler-manifest';
import { konnectivityManifests } from '../konnectivity/agent-manifests';
import { parseConfigDocuments, valueAt } from '../machine-config/config-document';
import { withRegistryMirrors } from '../machine-config/render/registry-mirrors';
import { METRICS_SERVER_MANIFEST } from '../metrics-server/metrics-server-manifest';
import { checkOperatorPatch, operatorPatch, readOperatorPatch } from './operator-patch';
import { warnOfPinnedImages, withImageOverrides } from './platform-images';
import { platformPatches } from './platform-patches';

const IMAGES = `kind: PlatformImages
overrides:
  haproxy: registry.example.com:5000/haproxy:3.2.9
  konnectivityServer: registry.example.com/server
  konnectivityAgent: registry.example.com/agent
  autoscaler: registry.example.com/autoscaler
  metricsServer: registry.example.com/metrics@sha256:${'a'.repeat(64)}
workerMirrors:
  docker.io: https://mirror.example.com/v2/hub
`;
const TIME = 'machine:\n  time:\n    servers: [ntp.example.com]\n';
const read = (text: string) => readOperatorPatch(operatorPatch(text));

test("overrides replace every image of Quorate's pods, and keep its tag if they have none", () => {
  const { images } = read(IMAGES);
  const manifests = [
    ...konnectivityManifests({ agents: 'a:1' }, false),
    autoscalerManifest('1.34.3', false),
    METRICS_SERVER_MANIFEST,
  ];
  const autoscaler = { kubernetesVersion: '1.34.3', hiddenNodes: true, address: 'a:1', secretsRevision: 0 };
  const owned = [
    ...manifests.map((manifest) => withImageOverrides(manifest, images)),
    ...platformPatches({
      spec: A_SPEC,
      role: 'control-plane',
      managed: true,
      contractVersion: '1.13.9',
      konnectivityDefault: true,
      images,
      autoscaler,
    }),
  ];
  const found = owned.flatMap(({ content }) =>
    [...content.matchAll(/\bimage"?: ?"?([^"\s]+)/g)].map(([, image]) => image),
  );
  expect([...new Set(found)].sort()).toEqual([
    'registry.example.com/agent:v0.37.3',
    'registry.example.com/autoscaler:v1.34.6',
    `registry.example.com/metrics@sha256:${'a'.repeat(64)}`,
    'registry.example.com/server:v0.37.3',
    'registry.example.com:5000/haproxy:3.2.9',
  ]);
});

test.each([
  ['alone', `# Images\n---\n${IMAGES}`, undefined],
  ['first', `${IMAGES}---\n${TIME}`, parseConfigDocuments(TIME)],
  ['last', `${TIME}---\n${IMAGES}`, parseConfigDocuments(TIME)],
])('the document is valid %s, and Talos does not get it', (_, text, expected) => {
  const { operatorPatch: patch } = read(text);
  expect([checkOperatorPatch(operatorPatch(text)), patch && parseConfigDocuments(patch.content)]).toEqual([
    [],
    expected,
  ]);
});

test('a patch without the document keeps its text, and so its hash', () => {
  expect(read(TIME)).toEqual({ operatorPatch: operatorPatch(TIME) });
});

test.each([
  ['overrides: { haproxi: a/b }', /^line 6.*Did you mean "haproxy"/],
  ['overrides: { haproxy: "a/b\\",\\"c" }', /^line 6.*not an image/],
  ['overrides: { autoscaler: a/b:v1 }', /Remove the tag/],
  ['workerMirrors: { docker.io: "https://ann:hunter2@mirror.example.com" }', /without credentials/],
  ['workerMirrors: [docker.io]', /Expected a mapping/],
  ['---\nkind: PlatformImages', /two PlatformImages/],
])('%j is refused', (line, problem) => {
  expect(checkOperatorPatch(operatorPatch(`${TIME}---\nkind: PlatformImages\n${line}`))).toEqual([
    expect.stringMatching(problem),
  ]);
});

test.each([
  ['no mirror', 'machine: {}', { 'docker.io': { endpoints: ['https://ours'] } }],
  [
    'its own mirror',
    'machine: { registries: { mirrors: { docker.io: { endpoints: [own] } } } }',
    { 'docker.io': { endpoints: ['own'] } },
  ],
  ['a document for all registries', 'machine: {}\n---\nkind: RegistryMirrorConfig\nname: "*"', undefined],
])("a worker with %s gets the operator's mirror only where it has none", (_, config, expected) => {
  const [main = {}] = withRegistryMirrors(parseConfigDocuments(config), { 'docker.io': 'https://ours' });
  expect(valueAt(main, 'machine.registries.mirrors')).toEqual(expected);
});

test.each([IMAGES.replace(/^(?=.)/gm, '  '), `apiVersion: v1alpha1\n${IMAGES}`])(
  'the document %j is read like the plain one',
  (text) => {
    expect(checkOperatorPatch(operatorPatch(`${TIME}---\n${text}`))).toEqual([]);
    expect(read(`${TIME}---\n${text}`).images).toEqual(read(IMAGES).images);
  },
);

test('a patch with the kind platformimages is refused with the spelling PlatformImages', () => {
  expect(checkOperatorPatch(operatorPatch(IMAGES.replace('PlatformImages', 'platformimages')))).toEqual([
    expect.stringContaining('Write kind: PlatformImages.'),
  ]);
});

// A quadratic search takes many minutes, and Jest's timeout cannot interrupt it.
test('an image with a million colons is left unchanged in linear time', () => {
  const owned = { content: JSON.stringify({ image: `${':'.repeat(1_000_000)}/a` }) };
  const override = (): unknown => withImageOverrides(owned, read(IMAGES).images);
  expect(runInNewContext('override()', { override }, { timeout: 60_000 })).toEqual(owned);
});

test.each([
  ['registry.test:5000/haproxy', undefined],
  ['registry.test/haproxy:3.2.31-alpine', undefined],
  ['registry.test/haproxy:3.2.100', undefined],
  ['registry.test:5000/haproxy:3.2.4-alpine', 'pins HAProxy 3.2.4,'],
  ['registry.test/haproxy:3.2-alpine', 'of unknown version'],
  [`registry.test/haproxy@sha256:${'a'.repeat(64)}`, 'of unknown version'],
])('the override %s gets the warning: %s', (image, warning) => {
  const { images } = read(`kind: PlatformImages\noverrides: {haproxy: '${image}'}`);
  expect(warnOfPinnedImages(images)).toEqual(warning && expect.stringContaining(warning));
});

test.each([
  ['v0.36.0', 'pins konnectivity 0.36.0,'],
  ['v0.37.3', undefined],
])('an override of the konnectivity server with the tag %s gets the warning: %s', (tag, warning) => {
  const { images } = read(
    `kind: PlatformImages\noverrides: {konnectivityServer: 'registry.test/server:${tag}'}`,
  );
  expect(warnOfPinnedImages(images)).toEqual(warning && expect.stringContaining(warning));
});
