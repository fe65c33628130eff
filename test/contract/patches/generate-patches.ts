/** Generates patches from a seed: one or two samples, with a value replaced, removed, repeated or deleted. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { printYaml } from '../../../src/domain/yaml/print-yaml';
import { readYaml } from '../../../src/domain/yaml/read-yaml';
import { Report } from '../../../src/domain/yaml/report';
import { entryOf, type YamlList, type YamlNode } from '../../../src/domain/yaml/yaml-tree';

const listOf = (text: string): readonly YamlNode[] =>
  (readYaml({ text, file: '' }, new Report())[0] as YamlList).items;

const SAMPLES = listOf(readFileSync(path.join(__dirname, 'samples.yaml'), 'utf8'));
const VALUES =
  listOf(`[a, '', ~, two words, TRUE, false, 'true', yes, Off, 0, 1, -1, '5', 010, 1.10, 70000, 5s, 100GB, [], [a, b], {}, {a: b},
  {$patch: delete}, {$patch: delete}, 192.0.2.300, 192.0.2.7, 192.0.2.0/33, '2001:db8::/64', 'https://a.test/path']`);
const SELECTORS =
  listOf(`['disk.size > 10', 'disk.size > 10 * GB', disk.size, 'disk.nope == 1', 'disk.model ==', "disk.model.startsWith('a')",
  'disk.transport == nvme', "'a' in disk.symlinks", 'system_disk && disk.model', "link.driver == 'a'", 'link.type == 1', 'true']`);

type Pick = <T>(items: readonly T[]) => T;

export function generatePatches(seed: number): string[] {
  let draws = 0;
  const pick: Pick = (items) =>
    items[
      createHash('sha256')
        .update(`${seed} ${(draws += 1)}`)
        .digest()
        .readUInt32BE() % items.length
    ]!;
  const sample = SAMPLES[seed % SAMPLES.length]!;
  // The first round leaves each sample as it is.
  const last = seed < SAMPLES.length ? sample : pick(variantsOf(sample, pick));
  return [...pick([[], [], [sample], [pick(SAMPLES)]]), last].map(
    (patch) => `${entryOf(patch, 'kind') ? 'apiVersion: v1alpha1\n' : ''}${printYaml([patch])}`,
  );
}

function variantsOf(node: YamlNode, pick: Pick): YamlNode[] {
  if (node.kind === 'scalar') {
    return [pick(VALUES), pick(VALUES)];
  }
  if (node.kind === 'list') {
    const { items } = node;
    const changed = items.flatMap((item, i) =>
      variantsOf(item, pick).map((variant) => items.with(i, variant)),
    );
    return [[...items, ...items], ...changed].map((variant) => ({ ...node, items: variant }));
  }
  const { entries } = node;
  return entries
    .flatMap(({ key, value }, i) => {
      const isTop = ['machine', 'cluster'].includes(key.text);
      const values =
        key.text === 'match' ? SELECTORS : [...variantsOf(value, pick), ...(isTop ? [] : [pick(VALUES)])];
      return key.text === 'kind'
        ? []
        : [
            ...(isTop ? [] : [entries.toSpliced(i, 1)]),
            ...values.map((variant) => entries.with(i, { key, value: variant })),
          ];
    })
    .map((variant) => ({ ...node, entries: variant }));
}
