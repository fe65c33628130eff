import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { STARTER_FILES } from '../../../test/support/starter-files';
import type { ClusterSpec } from '../clusters/cluster-spec';
import { SHIPPED_RELEASES } from '../versions/shipped-releases';
import { checkCreate } from '../versions/check-versions';
import { DEFAULT_VERSION_POLICY } from '../versions/version-policy';
import { parseTemplate } from './parse-template';
import { printTemplate } from './print-template';
import { resolveVersions } from '../versions/resolve-versions';

const folder = join(__dirname, '../../../templates');
const shipped = STARTER_FILES;

function read(file: string): ClusterSpec {
  const text = readFileSync(join(folder, file), 'utf8');
  const { spec, violations, warnings } = parseTemplate({ text, fileName: file });
  expect([...violations, ...warnings]).toEqual([]);
  if (spec === undefined) {
    throw new Error(`${file} is not valid`);
  }
  return spec;
}

/** What each shipped template is meant to demonstrate. */
const SHOWS: Readonly<Record<string, (spec: ClusterSpec) => unknown>> = {
  'managed-xs.yaml': ({ controlPlane }) => controlPlane.source,
  'managed-ha.yaml': ({ controlPlane }) => controlPlane.source,
  'managed-workers.yaml': ({ controlPlane, workers }) => [controlPlane.source.kind, workers[0]?.source],
  'own-machines.yaml': ({ controlPlane, workers }) => [controlPlane.source, workers[0]?.source],
  'gpu-workers.yaml': ({ workers }) => workers[0]?.systemExtensions,
  'dual-stack.yaml': ({ patches }) => patches[0]?.content.match(/f[d0-9:]+\/\d+/g),
  'restore.yaml': ({ controlPlane }) => controlPlane.bootstrapSpec?.snapshot,
  'reference.yaml': ({ machines, workers }) => [machines.length, workers.length],
};

const EXPECTED: Readonly<Record<string, unknown>> = {
  'managed-xs.yaml': { kind: 'managed', provider: 'default', size: 'xs' },
  'managed-ha.yaml': { kind: 'managed', provider: 'default', size: 'm' },
  'managed-workers.yaml': ['managed', { kind: 'class', className: 'small', size: 2 }],
  'own-machines.yaml': [
    { kind: 'class', className: 'own', size: 3 },
    { kind: 'class', className: 'own', size: 3 },
  ],
  'gpu-workers.yaml': [
    'siderolabs/nvidia-open-gpu-kernel-modules-lts',
    'siderolabs/nvidia-container-toolkit-lts',
  ],
  'dual-stack.yaml': ['fd00:10:244::/56', 'fd00:10:96::/112'],
  'restore.yaml': '01930b6e-7c00-7000-8000-000000000001',
  'reference.yaml': [1, 1],
};

test('this spec covers every shipped template', () => {
  expect(shipped.sort()).toEqual(Object.keys(SHOWS).sort());
});

describe.each(shipped)('templates/%s', (file) => {
  test('parses without warnings and has the feature that it demonstrates', () => {
    expect(SHOWS[file]?.(read(file))).toEqual(EXPECTED[file]);
  });

  test('follows minor versions, whose newest releases are allowed and have no known issue', () => {
    const spec = read(file);
    const managed = spec.controlPlane.source.kind === 'managed';
    const now = new Date('2027-03-01T00:00:00Z');
    const context = { catalogue: SHIPPED_RELEASES, policy: DEFAULT_VERSION_POLICY, managed, now };
    const { versions } = resolveVersions({ written: spec }, context);
    expect(versions.follows).toEqual(['talosVersion', 'kubernetesVersion']);
    const { violations, warnings } = checkCreate({ ...spec, ...versions }, context);
    expect([...violations, ...warnings]).toEqual([]);
  });

  test('has a "First:" comment with a command exactly if it has prerequisites', () => {
    const { controlPlane, workers } = read(file);
    const needs = [controlPlane, ...workers].some(({ source }) => source.kind !== 'managed');
    const text = readFileSync(join(folder, file), 'utf8');
    expect(/^# First: [^(]+ \(quorate .+\)/m.test(text)).toBe(
      needs || controlPlane.bootstrapSpec !== undefined,
    );
  });

  test('starts with a comment and survives an export round trip', () => {
    expect(readFileSync(join(folder, file), 'utf8')).toMatch(/^# [A-Z]/);
    const spec = read(file);
    const { template, files } = printTemplate(spec);
    expect(parseTemplate({ text: template, files }).spec).toEqual(spec);
  });
});
