/** Properties of every strategic merge, and of printing a config and parsing it again. */
import fc from 'fast-check';
import { Report } from '../../yaml/report';
import { readYaml } from '../../yaml/read-yaml';
import { printYaml } from '../../yaml/print-yaml';
import type { YamlNode } from '../../yaml/yaml-tree';
import {
  NumberText,
  parseConfigDocuments,
  printConfigDocuments,
  type ConfigMap,
  type ConfigValue,
} from '../config-document';
import { mergeDocuments } from './strategic-merge';
import { toConfigValue } from '../to-config-value';
import { FUZZ } from '../../../../test/support/fuzz';

const text = fc.oneof(
  fc.constantFrom(
    '',
    'a',
    'off',
    'yes',
    '1.30',
    '0o644',
    '~',
    'null',
    '<<',
    '# a',
    'a: b',
    '- a',
    '*a',
    '&a',
    '{',
    "'",
    '\n',
    ' a\n\n',
    '0644',
    '=',
    '!a',
  ),
  fc.string({ maxLength: 12 }),
);
const scalar = fc.oneof(text, fc.boolean(), fc.integer(), fc.constant(null));
const texts = fc.dictionary(text, text, { maxKeys: 3 });
const list = fc.array(fc.string({ minLength: 1, maxLength: 3 }), { maxLength: 3 });
const flags = fc.dictionary(fc.constantFrom('a', 'b', 'c'), fc.constantFrom('1', '2', ''), { maxKeys: 3 });

/** Generates configs with a field for each merge rule, some of them absent. */
const config = fc.record(
  {
    machine: fc.record(
      {
        type: fc.constantFrom('', 'worker', 'controlplane'),
        nodeLabels: texts,
        certSANs: list,
        files: fc.array(fc.record({ path: text, content: text }), { maxLength: 2 }),
        features: fc.record(
          { hostDNS: fc.record({ enabled: fc.boolean() }, { requiredKeys: [] }) },
          { requiredKeys: [] },
        ),
      },
      { requiredKeys: [] },
    ),
    cluster: fc.record(
      {
        network: fc.record({ podSubnets: list, dnsDomain: text }, { requiredKeys: [] }),
        etcd: fc.record({ extraArgs: flags }, { requiredKeys: [] }),
        apiServer: fc.record(
          {
            admissionControl: fc.array(fc.record({ name: fc.constantFrom('a', 'b'), configuration: texts }), {
              maxLength: 2,
            }),
          },
          { requiredKeys: [] },
        ),
      },
      { requiredKeys: [] },
    ),
  },
  { requiredKeys: [] },
) as fc.Arbitrary<ConfigMap>;

const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value));
const merge = (left: ConfigMap, right: ConfigMap): ConfigMap => mergeDocuments([left], [right])[0] ?? {};
/** Removes duplicate names from lists: a merge by name would combine those elements, depending on the order of merges. */
const namedOnce = (value: ConfigMap): ConfigMap =>
  merge({ cluster: { apiServer: { admissionControl: [] } } }, value);

test('merging is associative', () => {
  fc.assert(
    fc.property(config, config, config, (a, b, c) => {
      const x = namedOnce(a);
      const y = namedOnce(b);
      const z = namedOnce(c);
      expect(plain(merge(merge(x, y), z))).toEqual(plain(merge(x, merge(y, z))));
    }),
    { seed: FUZZ.seed, numRuns: 100 },
  );
});

test('an empty patch, and the config itself without its lists, change nothing', () => {
  const withoutLists = (value: ConfigValue): ConfigValue =>
    Array.isArray(value) || value === null || typeof value !== 'object' || value instanceof NumberText
      ? value
      : Object.fromEntries(
          Object.entries(value)
            .filter(([, inner]) => !Array.isArray(inner))
            .map(([key, inner]) => [key, withoutLists(inner)]),
        );
  fc.assert(
    fc.property(config, (a) => {
      expect(plain(merge(a, {}))).toEqual(plain(a));
      expect(plain(merge(a, withoutLists(a) as ConfigMap))).toEqual(plain(a));
    }),
    { seed: FUZZ.seed, numRuns: 100 },
  );
});

test('merging modifies neither input', () => {
  fc.assert(
    fc.property(config, config, (a, b) => {
      const before = JSON.stringify([a, b]);
      merge(a, b);
      expect(JSON.stringify([a, b])).toBe(before);
    }),
    { seed: FUZZ.seed, numRuns: 100 },
  );
});

const anything = fc.letrec<{ value: ConfigValue }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    scalar,
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(text, tie('value'), { maxKeys: 3 }),
  ),
})).value;

function read(yaml: string): readonly YamlNode[] {
  const report = new Report();
  const documents = readYaml({ text: yaml, file: 'f' }, report);
  expect(report.violations).toEqual([]);
  return documents;
}

test('a printed config parses back to the same value with both parsers', () => {
  fc.assert(
    fc.property(fc.dictionary(text, anything, { maxKeys: 3 }), (document) => {
      const printed = printConfigDocuments([document]);
      expect(plain(parseConfigDocuments(printed))).toEqual(plain([document]));
      expect(plain(read(printed).map(toConfigValue))).toEqual(plain([document]));
    }),
    { seed: FUZZ.seed, numRuns: 100 },
  );
});

test('a printed syntax tree parses back as it was written', () => {
  const bare = (node: YamlNode): unknown =>
    JSON.parse(JSON.stringify(node, (key, value: unknown) => (key === 'at' ? undefined : value)));
  fc.assert(
    fc.property(fc.dictionary(text, anything, { maxKeys: 3 }), (document) => {
      const tree = read(printConfigDocuments([document]));
      expect(read(printYaml(tree)).map(toConfigValue)).toEqual(tree.map(toConfigValue));
      expect(read(printYaml(read(printYaml(tree)))).map(bare)).toEqual(read(printYaml(tree)).map(bare));
    }),
    { seed: FUZZ.seed, numRuns: 100 },
  );
});
