// Writes the table of config fields from Talos's published JSON Schemas. It keeps paths, types and allowed values only.
//   node tools/talos-fields.mjs DIR   DIR has the config.schema.json of each minor version, named like v1.13.9.json
import fs from 'node:fs';
import path from 'node:path';
import semver from 'semver';

const TARGET = path.resolve(import.meta.dirname, '../src/domain/machine-config/schema/talos-fields.ts');

/** The schemas name these kinds differently from Talos's parser. */
const KINDS = { KubeSpanEndpoints: 'KubeSpanEndpointsConfig', UnattendedInstall: 'UnattendedInstallConfig' };

/** The types that Talos's parser has where its schemas differ, by the end of `Kind:path`. The first match counts. */
const CORRECTIONS = [
  // Other rules check these values, with better messages.
  [
    /^:(version|machine\.type|cluster\.network\.cni\.name|machine\.logging\.destinations\[\]\.(endpoint|format))$/,
    'text',
  ],
  [/^:machine\.features\.nodeAddressSortAlgorithm$/, ['v1', 'v2']],
  [/:encryption\.provider$/, ['luks2', 'none']],
  [/(partitions\[\]\.size|provisioning\.m(in|ax)Size|minAllocationGroupSize)$/, 'size'],
  [/^RoutingRuleConfig:(src|dst)$/, 'subnet'],
  [/^RoutingRuleConfig:action$/, 'any'],
  [/^KubeSpanConfig:filters\.excludeAdvertisedNetworks\[\]$/, 'text'],
  [
    /(portSelector\.ports\[\]|\.cipher|^BondConfig:adLACPActive|^ExternalVolumeConfig:filesystemType)$/,
    'text',
  ],
];
/** Lists that the schemas describe as one item. */
const LISTS =
  /^:(machine|cluster)\.acceptedCAs$|(:encryption|systemDiskEncryption\.\w+)\.options$|^ContainerConfig:.*\.(options|networks)$/;

/** What the parser accepts and the schemas omit: deprecated fields, and one kind. */
const OMITTED = {
  ':persist': ['boolean'],
  ':machine.install.bootloader': ['boolean'],
  ':machine.network.interfaces[].cidr': ['text'],
  ':machine.network.interfaces[].vlans[].cidr': ['text'],
  ':machine.network.interfaces[].wireguard.peers[].presharedKey': ['text'],
  ':cluster.allowSchedulingOnMasters': ['boolean'],
  ':cluster.etcd.subnet': ['text'],
  ...Object.fromEntries(
    ['apiServer', 'controllerManager', 'scheduler'].flatMap((name) => [
      [`:cluster.${name}.resources`, ['fields']],
      ...['requests', 'limits'].map((key) => [`:cluster.${name}.resources.${key}{}`, ['any']]),
    ]),
  ),
  'ImageVerificationConfig:': ['any', 13],
};

function typeOf(node) {
  if (node.enum !== undefined) return node.enum.map(String);
  if (node.oneOf !== undefined) return 'flag';
  if (node.pattern?.includes('s|m|h')) return 'duration';
  if (node.pattern === '^[0-9a-f.:]+$') return 'address';
  if (node.pattern === '^[0-9a-f.:]+/\\d{1,3}$') return 'subnet';
  return { string: 'text', boolean: 'boolean', integer: 'integer' }[node.type] ?? 'any';
}

/** Yields `Kind:path` and the type of a field, and of all fields below it. */
function* fieldsOf(schema, written, at) {
  const node = written.$ref === undefined ? written : (schema.$defs[written.$ref.split('/').pop()] ?? {});
  const corrected = CORRECTIONS.find(([pattern]) => pattern.test(at))?.[1];
  const entries = Object.values(node.patternProperties ?? {})[0] ?? node.additionalProperties;
  if (corrected !== undefined) {
    yield [at, corrected];
  } else if (LISTS.test(at) && node.type !== 'array') {
    yield* fieldsOf(schema, node.enum === undefined ? node : { type: 'string' }, `${at}[]`);
  } else if (node.type === 'array') {
    yield* fieldsOf(schema, node.items ?? {}, `${at}[]`);
  } else if (node.properties !== undefined) {
    yield [at, 'fields'];
    for (const [key, inner] of Object.entries(node.properties)) {
      const isHeader = at.endsWith(':') && ['apiVersion', 'kind'].includes(key);
      if (!isHeader) yield* fieldsOf(schema, inner, `${at}${at.endsWith(':') ? '' : '.'}${key}`);
    }
  } else if (typeof entries === 'object') {
    yield* fieldsOf(schema, entries, `${at}{}`);
  } else {
    yield [at, typeOf(node)];
  }
}

const [dir] = process.argv.slice(2);
const versions = semver.sort(
  (dir === undefined ? [] : fs.readdirSync(dir))
    .map((name) => name.replace(/\.json$/, ''))
    .filter((name) => semver.valid(name)),
);
if (versions.length === 0) {
  console.error(
    'Usage: node tools/talos-fields.mjs DIR, where DIR has files such as v1.13.9.json. See CONTRIBUTING.md.',
  );
  process.exit(2);
}

const fields = new Map();
for (const version of versions) {
  const schema = JSON.parse(fs.readFileSync(path.join(dir, `${version}.json`), 'utf8'));
  for (const document of schema.oneOf) {
    const named = schema.$defs[document.$ref.split('/').pop()].properties.kind?.enum[0] ?? '';
    for (const [at, type] of fieldsOf(schema, document, `${KINDS[named] ?? named}:`)) {
      const known = fields.get(at);
      // A prerelease only adds fields: the allowed values of released versions are enforced.
      if (known === undefined || semver.prerelease(version) === null)
        fields.set(at, [type, known?.[1] ?? semver.minor(version)]);
    }
  }
}
const oldest = semver.minor(versions[0]);
for (const [at, [type, since = oldest]] of Object.entries(OMITTED)) fields.set(at, [type, since]);

const quoted = (value) => (Array.isArray(value) ? `[${value.map(quoted).join(', ')}]` : `'${value}'`);
const rows = [...fields.keys()]
  .sort()
  .map((at) => `  ['${at}', ${quoted(fields.get(at)[0])}, ${fields.get(at)[1]}],`);
fs.writeFileSync(
  TARGET,
  `// Written by tools/talos-fields.mjs from the schemas of Talos ${versions.join(', ')}: do not edit.
import type { FieldRow } from './field-shape';

// prettier-ignore
export const TALOS_FIELDS: readonly FieldRow[] = [
${rows.join('\n')}
];
`,
);
