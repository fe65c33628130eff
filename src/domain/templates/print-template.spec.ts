import * as fc from 'fast-check';
import { lacksBackupChoice } from '../clusters/backup-interval';
import type { ClusterSpec, MachineSetSpec, MachineSource } from '../clusters/cluster-spec';
import { parseTemplate } from './parse-template';
import { printTemplate } from './print-template';
import { FUZZ } from '../../../test/support/fuzz';

const plain = (spec: unknown): unknown => JSON.parse(JSON.stringify(spec));

function readBack(spec: ClusterSpec): unknown {
  const { template, files } = printTemplate(spec);
  const parsed = parseTemplate({ text: template, files });
  return parsed.spec === undefined ? parsed.violations : plain(parsed.spec);
}

const name = fc.stringMatching(/^[a-z][a-z0-9-]{0,20}$/);
/** Generates ordinary strings, and strings that YAML would read as another type. */
const text = fc.oneof(
  fc.constantFrom(
    'true',
    'null',
    '~',
    '1.30',
    '0x1f',
    'yes',
    '- a',
    'a: b',
    '#x',
    "'",
    '"',
    '{{ .x }}',
    '=',
    '',
  ),
  fc.string({ maxLength: 40 }).map((s) => s.trim()),
);
const texts = fc.dictionary(name, text, { maxKeys: 4 });
const metadata = { labels: texts, annotations: texts };
const words = fc.array(name, { maxLength: 3 });
const maybe = <T>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(arbitrary, { nil: undefined });

const patchContent = text.map(
  (value) =>
    `# ${JSON.stringify(value)}\nmachine:\n  nodeAnnotations:\n    net.core.somaxconn: ${JSON.stringify(value)}\n`,
);
const patches = fc
  .uniqueArray(fc.record({ name, idOverride: maybe(name), content: patchContent }), {
    selector: (patch) => patch.name,
    maxLength: 3,
  })
  .map((list) => list.map(({ idOverride, ...patch }) => ({ ...patch, ...(idOverride && { idOverride }) })));
const strategy = maybe(fc.record({ maxParallelism: fc.integer({ min: 1, max: 1000 }) }));

const content = fc.oneof(
  text,
  fc.string({ unit: 'grapheme', maxLength: 200 }),
  fc.constant('  a\n\n\tb \n\n\n'),
);
const manifests = fc.uniqueArray(
  fc.record({ name, mode: fc.constantFrom('full' as const, 'one-time' as const), content }),
  { selector: (manifest) => manifest.name, maxLength: 3 },
);
const healthChecks = fc.uniqueArray(
  fc.record({ name, content, intervalSeconds: fc.integer({ min: 5, max: 24 * 3600 }) }),
  { selector: (check) => check.name, maxLength: 2 },
);

const classSource = fc.record({
  kind: fc.constant('class' as const),
  className: name,
  size: fc.oneof(fc.integer({ min: 1, max: 9 }), fc.constant('unlimited' as const)),
});
const machinesSource = fc
  .uniqueArray(fc.uuid(), { maxLength: 3 })
  .map((machineIds) => ({ kind: 'machines' as const, machineIds }));
const managedSource = fc.record({
  kind: fc.constant('managed' as const),
  provider: name,
  size: fc.constantFrom('xs', 's', 'm', 'l', 'xl'),
});

const set = (
  role: MachineSetSpec['role'],
  setName: fc.Arbitrary<string>,
  source: fc.Arbitrary<MachineSource>,
): fc.Arbitrary<MachineSetSpec> =>
  fc
    .record({
      name: setName,
      source,
      ...metadata,
      patches,
      upgradeStrategy: strategy,
      updateStrategy: strategy,
      drainTimeoutSeconds: fc.constantFrom(undefined, 30, 90, 1200, 5400, 21_600),
    })
    .map(({ updateStrategy, upgradeStrategy, drainTimeoutSeconds, ...rest }) => ({
      ...rest,
      role,
      ...(upgradeStrategy && rest.source.kind !== 'managed' && { upgradeStrategy }),
      ...(updateStrategy && role === 'worker' && { updateStrategy }),
      ...(drainTimeoutSeconds && role === 'worker' && { drainTimeoutSeconds }),
    }));

const cluster: fc.Arbitrary<ClusterSpec> = fc
  .record({
    name,
    ...metadata,
    talosVersion: fc.constantFrom('1.8.1', '1.13.9', '1.14.0'),
    kubernetesVersion: fc.constantFrom('1.31.0', '1.36.2', '1.37.0-rc.1'),
    features: fc
      .record({
        diskEncryption: fc.boolean(),
        enableWorkloadProxy: fc.boolean(),
        useEmbeddedDiscoveryService: fc.boolean(),
        disablePublicDiscoveryService: maybe(fc.boolean()),
        enableNodeAuditSkip: fc.boolean(),
        backupIntervalSeconds: fc.constantFrom(0, 300, 450, 3600, 5400, 24 * 3600),
      })
      .map(({ disablePublicDiscoveryService: off, ...rest }) => ({
        ...rest,
        ...(off !== undefined && { disablePublicDiscoveryService: off }),
      })),
    patches,
    manifests,
    healthChecks,
    systemExtensions: maybe(words),
    controlPlane: set(
      'control-plane',
      fc.constant('control-planes'),
      fc.oneof(classSource, machinesSource, managedSource),
    ),
    workers: fc.uniqueArray(set('worker', name, fc.oneof(classSource, machinesSource)), {
      selector: (workers) => workers.name,
      maxLength: 3,
    }),
    install: maybe(fc.constantFrom('/dev/sda')),
    locked: fc.boolean(),
  })
  .map(({ install, locked, systemExtensions, ...spec }) => ({
    ...spec,
    ...(systemExtensions && { systemExtensions }),
    ...(lacksBackupChoice(spec) && { explicitBackupInterval: true as const }),
    machines: spec.workers
      .flatMap(({ source }) => (source.kind === 'machines' ? source.machineIds.slice(0, 1) : []))
      .map((machineId) => ({
        machineId,
        locked,
        labels: {},
        annotations: {},
        patches: [],
        ...(install && { installDisk: install }),
      })),
  }));

test('a printed template parses back to the same spec', () => {
  fc.assert(
    fc.property(cluster, (spec) => {
      expect(readBack(spec)).toEqual(plain(spec));
    }),
    { seed: FUZZ.seed, numRuns: 150 },
  );
});

const managed = (over: Partial<ClusterSpec> = {}): ClusterSpec => {
  const text =
    'kind: Cluster\nname: demo\nkubernetes: {version: v1.36.2}\ntalos: {version: v1.13.9}\n' +
    '---\nkind: ControlPlane\nmanaged: {enabled: true}\n';
  const { spec } = parseTemplate({ text });
  if (spec === undefined) {
    throw new Error('the fixture is not valid');
  }
  return { ...spec, ...over };
};

test('prints a managed cluster as block YAML with inline patches', () => {
  const patch = { name: 'limits', content: 'machine:\n  nodeAnnotations:\n    a: "1"\n' };
  expect(printTemplate(managed({ patches: [patch] }))).toEqual({
    files: {},
    template: `kind: Cluster
name: demo
kubernetes:
  version: v1.36.2
talos:
  version: v1.13.9
patches:
  - name: limits
    inline: |
      machine:
        nodeAnnotations:
          a: "1"
---
kind: ControlPlane
managed:
  enabled: true
  provider: default
  size: xs
`,
  });
});

test('patches too large for a template are written to files with safe names', () => {
  const content = `machine:\n  nodeAnnotations:\n${'    # padding that nobody reads\n'.repeat(6000)}    a: "1"\n`;
  const spec = managed({
    patches: [
      { name: '../../etc/passwd', content },
      { name: 'b', content },
    ],
  });
  const { template, files } = printTemplate(spec);
  expect(Object.keys(files)).toEqual(['patches/001--etc-passwd.yaml', 'patches/002-b.yaml']);
  expect(template).toContain('file: patches/001--etc-passwd.yaml');
  expect(readBack(spec)).toEqual(plain(spec));
});
