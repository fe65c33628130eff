import type { ClusterSpec } from '../clusters/cluster-spec';
import { parseTemplate } from '../templates/parse-template';
import { checkImageFields } from './check-image-fields';

const KNOWN = ['siderolabs/iscsi-tools', 'siderolabs/zfs'];
const MANAGED = 'managed: {enabled: true}';
const OWN = 'machineClass: {name: a, size: 1}';

function spec(cluster: string, controlPlane = OWN): ClusterSpec {
  const head = 'kind: Cluster\nname: a\nkubernetes: {version: v1.36.3}\ntalos: {version: v1.13.9}\n';
  return parseTemplate({ text: `${head}${cluster}\n---\nkind: ControlPlane\n${controlPlane}\n` })
    .spec as ClusterSpec;
}

test.each<[string, ClusterSpec, readonly string[] | 'none' | 'unknown', string[], string[]]>([
  ['accepts a template without image fields', spec(''), 'none', [], []],
  ['accepts an empty extension list without an Image Factory', spec('systemExtensions: []'), 'none', [], []],
  ['accepts a known extension', spec('systemExtensions: [siderolabs/zfs]'), KNOWN, [], []],
  [
    'accepts a former name only if the factory lists the new one, with a warning',
    spec('systemExtensions: [siderolabs/nonfree-kmod-nvidia, siderolabs/i915-ucode]'),
    ['siderolabs/nonfree-kmod-nvidia-lts'],
    [expect.stringMatching(/^Cluster.systemExtensions\[1] EXTENSION_UNKNOWN/) as string],
    ['Cluster.systemExtensions[0] EXTENSION_RENAMED'],
  ],
  [
    'refuses a misspelled extension and suggests the name',
    spec('systemExtensions: [siderolabs/zfs, siderolabs/iscsi-tool]'),
    KNOWN,
    ['Cluster.systemExtensions[1] EXTENSION_UNKNOWN Did you mean siderolabs/iscsi-tools?'],
    [],
  ],
  [
    'refuses an extension without its vendor prefix and suggests the name',
    spec('systemExtensions: [zfs]'),
    KNOWN,
    ['Cluster.systemExtensions[0] EXTENSION_UNKNOWN Did you mean siderolabs/zfs?'],
    [],
  ],
  [
    'refuses extensions without an Image Factory',
    spec('', `${MANAGED}\n---\nkind: Workers\n${OWN}\nsystemExtensions: [siderolabs/zfs]`),
    'none',
    [
      'Workers[workers].systemExtensions FIELD_UNAVAILABLE Remove the field, or ask the platform operator to set IMAGE_FACTORY_URL.',
    ],
    [],
  ],
  [
    'warns when the Image Factory is unavailable',
    spec('systemExtensions: [siderolabs/anything]'),
    'unknown',
    [],
    ['Cluster.systemExtensions EXTENSIONS_UNCHECKED'],
  ],
  [
    'warns that the extensions of a managed cluster apply to workers only',
    spec('systemExtensions: [siderolabs/zfs]', MANAGED),
    KNOWN,
    [],
    ['Cluster.systemExtensions IMAGE_WORKERS_ONLY'],
  ],
])('%s', (_what, given, known, refused, told) => {
  const { violations, warnings } = checkImageFields(given, known);
  expect(violations.map(({ path, code, remedy }) => `${path} ${code} ${remedy}`)).toEqual(refused);
  expect(warnings.map(({ path, code }) => `${path} ${code}`)).toEqual(told);
});
