// Times requests with large bodies at their usual size, at ten times that, and at their limits.
import { progress, report } from '../measure.mjs';
import { expectStatus, ms, withStall } from './requests.mjs';

const SIZES = {
  usual: { pools: 3, patches: 15, objects: 170, keys: 10 },
  tenfold: { pools: 30, patches: 150, objects: 1_700, keys: 100 },
  limit: { pools: 100, patches: 100, objects: 17_000, keys: 150_000 },
  beyond: { pools: 100, patches: 500 },
};

const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));

/** JSON is YAML too. */
const templateOf = (name, cluster, others = []) =>
  [
    { kind: 'Cluster', name, kubernetes: { version: 'v1.36.3' }, talos: { version: 'v1.13.8' }, ...cluster },
    { kind: 'ControlPlane', managed: { enabled: true, size: 'xs', provider: 'default' } },
    ...others,
  ]
    .map((document) => JSON.stringify(document, undefined, 1))
    .join('\n---\n');

/** A managed control plane reserves sysctls, so each of these patches applies to every pool. */
const withPatches = (name, { pools, patches }) => ({
  template: templateOf(
    name,
    {
      patches: times(patches, (n) => ({
        name: `patch-${n}`,
        inline: { machine: { sysctls: { [`net.key${n}`]: '1' } } },
      })),
    },
    times(pools, (n) => ({ kind: 'Workers', name: `pool-${n}`, machineClass: { name: 'small', size: 0 } })),
  ),
});

const configMap = (n, value) =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: map-${n}\ndata:\n  value: ${value}\n${times(10, (key) => `  key${key}: ${'x'.repeat(40)}\n`).join('')}`;

const withManifest = (name, { objects }, value) => ({
  template: templateOf(name, {
    kubernetes: { version: 'v1.36.3', manifests: [{ name: 'maps', mode: 'full', file: 'maps.yaml' }] },
  }),
  files: { 'maps.yaml': times(objects, (n) => configMap(n, value)).join('---\n') },
});

function writesOf(label) {
  const size = SIZES[label];
  const patches = `${size.pools} pools with ${size.patches} patches for all workers`;
  const manifest = `a manifest of ${size.objects} objects`;
  const ofPatches = [
    `Syncing ${patches}`,
    'templates:sync',
    withPatches(`patches-${label}`, size),
    label === 'beyond' ? 422 : 202,
  ];
  if (size.objects === undefined) return [ofPatches];
  return [
    ofPatches,
    [`Syncing ${manifest}`, 'templates:sync', withManifest(`manifest-${label}`, size, 'old'), 202],
    [
      `Previewing a change of ${manifest}`,
      'templates:sync?dryRun=true',
      withManifest(`manifest-${label}`, size, 'new'),
      200,
    ],
    [
      `Refusing ${size.keys} unknown keys`,
      'tokens',
      Object.fromEntries(times(size.keys, (n) => [`k${n}`, 0])),
      422,
    ],
  ];
}

/** The neighbor writes, because the large tenant is beyond its quota. */
export async function timeWrites(url, { tenant, neighbor: writer }, labels) {
  progress('Timing writes');
  const figures = [];
  for (const [name, path, body, status] of labels.flatMap(writesOf)) {
    const text = JSON.stringify(body);
    const result = await withStall(url, tenant, () =>
      expectStatus(status, url, writer.token, `/tenants/${writer.name}/${path}`, text),
    );
    const answer = `status ${result.status} with ${Math.ceil(result.bytes / 1000)} KB`;
    figures.push(report(name, ms(result.ms), `${answer}; stall ${ms(result.stall)}, target <= 250 ms`));
  }
  return figures;
}
